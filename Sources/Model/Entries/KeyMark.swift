/// Stands for a key of a slot where there is no room for the key itself: in the cursor of a SCAN. Clients keep that in a
/// floating-point number, of which 53 bits are exact, and 14 of them name the slot.
package struct KeyMark: Hashable, Sendable {
    package static let bits: UInt64 = 39

    /// Never 0: that is no mark.
    package let rawValue: UInt64

    package init?(rawValue: UInt64) {
        guard rawValue > 0, rawValue >> Self.bits == 0 else { return nil }
        self.rawValue = rawValue
    }

    /// - Parameter hash: of the key, 64 bits.
    package init(hash: UInt64) { rawValue = max(hash >> (64 - Self.bits), 1) }
    package init(of key: [UInt8]) { self.init(hash: XXH3.hash(key)) }
    package init(of key: UnsafeRawBufferPointer) { self.init(hash: XXH3.hash(key)) }
}

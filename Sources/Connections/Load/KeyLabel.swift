import TorcModel

/// A key or a prefix as the dashboard shows it. A long name is truncated, which bounds the memory of any list of them.
package struct KeyLabel: Hashable, Sendable {
    package static let bytesMax: Int = 256

    package let database: UInt8
    package let name: [UInt8]
    /// True if the keys that it stands for only start with `name`.
    package let isPartial: Bool

    package init(_ name: some Collection<UInt8>, database: UInt8, isPartial: Bool = false) {
        self.database = database
        self.name = Array(name.prefix(Self.bytesMax))
        self.isPartial = isPartial || name.count > Self.bytesMax
    }

    /// - Parameter name: an entry's name in its slot.
    /// - Returns: nil for the ring's internal entries.
    package init?(entry name: UnsafeRawBufferPointer, in slot: Slot) {
        guard let database = Database(of: name, in: slot) else { return nil }
        self.init(name.dropFirst(database == .zero ? 0 : Space.prefixBytes), database: database.number)
    }
}

/// How recently and how often a key was used.
package struct KeyUse: Equatable, Sendable {
    package let idleMilliseconds: UInt64
    /// Redis's logarithmic LFU counter. It is 5 for a new key.
    package let frequency: UInt8

    package init(idleMilliseconds: UInt64, frequency: UInt8) {
        self.idleMilliseconds = idleMilliseconds
        self.frequency = frequency
    }
}

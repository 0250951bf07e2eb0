/// How recently and how often a key was used.
package struct KeyUse: Equatable, Sendable {
    package static let newKeyFrequency: UInt8 = 5

    package let idleMilliseconds: UInt64
    /// Redis's logarithmic LFU counter.
    package let frequency: UInt8

    package init(idleMilliseconds: UInt64, frequency: UInt8) {
        self.idleMilliseconds = idleMilliseconds
        self.frequency = frequency
    }
}

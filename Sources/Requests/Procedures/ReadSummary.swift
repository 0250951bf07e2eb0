import TorcModel

/// What a procedure that only reads tells its coordinator besides the replies.
package struct ReadSummary: Equatable, Sendable {
    /// The replies show the slot as it was at this version.
    package let version: Version
    /// Keys that were looked up, and how many of them were missing.
    package let lookups: UInt32
    package let misses: UInt32

    package init(version: Version, lookups: UInt32, misses: UInt32) {
        self.version = version
        self.lookups = lookups
        self.misses = misses
    }
}

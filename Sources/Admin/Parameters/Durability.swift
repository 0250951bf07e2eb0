/// When the leader of a database answers a write.
package enum Durability: UInt8, CaseIterable, Sendable {
    // The numbers are on disk and on the wire: do not change them.
    /// Once a majority has it durably.
    case quorum = 0
    /// At once. The sync and the replication follow.
    case async = 1

    package var name: String { self == .quorum ? "quorum" : "async" }
}

import TorcBase
import TorcModel
import TorcStore

/// What a node keeps for `RingNode+Users`.
struct KnownUsers {
    /// Nil: it has heard of none.
    var latest: RingUsers?
    /// They are to be synced with the end of this turn.
    var areUnsaved = false
    /// The batch that has them, until it is durable.
    var saving: Ticket?
    /// The numbers that other nodes have said that they keep.
    var numbers = NodeTable<UInt64>()
    /// Changes that are written, and are answered when the nodes in reach keep them.
    var waiting: [(number: UInt64, until: Instant, take: (RingNode.UsersEnd) -> Void)] = []
    /// Of the entry that this node has read as its primary, and found to be `latest`.
    var seenVersion: Version?
    var nextCheck = Instant.zero
    var isMending = false
    /// Nodes of an earlier release that came while the first users were written. They would let everybody in, and are not listened to.
    var outdated: [NodeID] = []
}

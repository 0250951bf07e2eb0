import TorcBase
import TorcEngine
import TorcModel

/// The limits of serving. The defaults are those of `torc-node`; the simulator shrinks them.
package struct ServingSettings: Sendable {
    /// SCRIPT KILL spares scripts that have only just begun.
    package static let killableAfter: Duration = .milliseconds(100)

    /// For simulated rings: the one async database.
    package var alwaysAsync: Database?
    /// A shorter value is logged whole.
    package var patchBytesMin: Int = 256
    /// A longer string gets pages at its first partial write.
    package var plainStringBytesMax: Int = Limits.largeValueBytes
    /// What the snapshots for running backups may take of memory.
    package var snapshotBytesMax: Int = 256 * 1024 * 1024
    /// What the entries for followers may take of memory, and up to how much those of the last seconds may.
    package var feedBytesMax: Int = Limits.backlogBytesMax
    package var feedBurstBytesMax: Int = Limits.backlogBytesMax
    /// How long entries beyond `feedBytesMax` stay for a follower that needs them.
    package var feedBurstSpan: Duration = .seconds(10)
    /// How long the ring keeps entries after a follower's last request.
    package var feedLease: Duration = .seconds(900)
    /// Pages of one collection that one write removes.
    package var garbagePagesMax: Int = 256
    /// Flushed keys that one write removes.
    package var flushedKeysPerWriteMax: Int = 512
    /// The records that one step of a walk visits (`WalkBudget`).
    package var walkEntriesMax: Int = 1_024
    /// Long replies that one slot keeps for their coordinators; then it is busy.
    package var keptReplyBytesMax: Int = Limits.keptReplyBytesPerSlotMax
    /// Changes of a long command that one log entry stages or applies. Requests for other slots wait for that.
    package var stagedChangesMax: Int = 512
    /// The changes or commands in one vote, unless a single slot has more. A shard gets several votes for a larger transaction.
    package var voteChangesMax: Int = 8_192
    /// How long the loop waits for a long command in one turn, and how long after that it may do so again.
    package var slice: Gate.Slice = .time(.microseconds(400))
    package var slicePause: Duration = .zero
    /// How long requests wait for a script before they get `BUSY`, as in Redis.
    package var busyAfter: Duration = .seconds(5)

    package init() {}
}

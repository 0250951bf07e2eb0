import TorcBase
import TorcModel

/// What a leader keeps in memory about the locks and decisions of its shards. The next one finds all of it again in their entries.
struct Locks: ~Copyable {
    /// Shards that may have one of these.
    var shards = ShardSet()
    /// Those whose lock is not open any more.
    private var ending = ShardSet()
    /// Nil: there are none of those.
    private(set) var nextStepAt: Instant?
    /// True if requests wait for a shard that has become free.
    private var isAnyFreed: Bool = false
    /// When each was first seen here, or its driver last heard.
    var heardAt: [SlotLock.ID: Instant] = [:]

    mutating func noteEnding(_ shard: ShardID, now: Instant) {
        ending.insert(shard)
        nextStepAt = nextStepAt ?? now + .milliseconds(1)
    }

    mutating func noteFreed(now: Instant) { (isAnyFreed, nextStepAt) = (true, now) }

    mutating func takeEnding() -> (shards: ShardSet, isAnyFreed: Bool) {
        defer { (ending, isAnyFreed, nextStepAt) = (ShardSet(), false, nil) }
        return (ending, isAnyFreed)
    }
}

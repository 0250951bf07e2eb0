import TorcBase
import TorcModel

/// Writes that were answered early and have been neither synced nor sent. They leave together, so one client's writes do not cost a
/// sync and two messages each.
struct UnsentWrites {
    /// This many writes are worth a batch of their own.
    private static let countMax: Int = 256
    private static let bytesMax: Int = 256 << 10

    private var shards: ShardSet = ShardSet()
    private var count: Int = 0
    private var bytes: Int = 0
    /// Nil if there are none.
    private(set) var dueAt: Instant?

    mutating func add(bytes size: Int, of shard: ShardID, now: Instant, delay: Duration) {
        shards.insert(shard)
        (count, bytes) = (count + 1, bytes + size)
        dueAt = count >= Self.countMax || bytes >= Self.bytesMax ? now : dueAt ?? now + delay
    }

    /// A request waits for the commit of the shard's pending writes.
    mutating func hurry(_ shard: ShardID, now: Instant) { if shards.contains(shard) { dueAt = now } }

    /// - Returns: the shards that had some.
    mutating func take() -> ShardSet {
        (count, bytes, dueAt) = (0, 0, nil)
        return shards.take()
    }
}

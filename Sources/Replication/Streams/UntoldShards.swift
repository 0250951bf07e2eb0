import TorcModel

/// Shards that this node leads and whose members have yet to hear something: new log entries, or how far the log is committed.
struct UntoldShards {
    /// To be told at the end of the turn.
    private var now = ShardSet()
    /// Shards with a commit that members hear of later: with the next write, when all complete members have what is committed, or
    /// in the next tick, whatever comes first.
    private var later = ShardSet()

    /// Whether members are to hear something in this turn.
    var isAnyDue: Bool { !now.isEmpty }
    mutating func insert(_ shard: ShardID) { now.insert(shard) }
    mutating func takeDue() -> ShardSet { now.take() }

    mutating func insertCommit(of shard: ShardID) { later.insert(shard) }
    func hasCommit(of shard: ShardID) -> Bool { later.contains(shard) }
    mutating func removeCommit(of shard: ShardID) { later.remove(shard) }
    mutating func hurryCommits() { if !later.isEmpty { now.formUnion(later) } }
}

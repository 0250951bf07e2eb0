import TorcModel

/// The shards whose members have yet to get new entries or a commit position from this leader.
struct StreamAgenda {
    /// Due at the end of the turn.
    private var now = ShardSet()
    /// The shards whose commit notice can wait: for the next write, for all complete members to have the entries, or for the next
    /// tick, whichever comes first.
    private var later = ShardSet()

    /// Whether anything must be sent in this turn.
    var isAnyDue: Bool { !now.isEmpty }
    mutating func insert(_ shard: ShardID) { now.insert(shard) }
    mutating func takeDue() -> ShardSet { now.take() }

    mutating func insertCommit(of shard: ShardID) { later.insert(shard) }
    func hasCommit(of shard: ShardID) -> Bool { later.contains(shard) }
    mutating func removeCommit(of shard: ShardID) { later.remove(shard) }
    mutating func hurryCommits() { if !later.isEmpty { now.formUnion(later) } }
}

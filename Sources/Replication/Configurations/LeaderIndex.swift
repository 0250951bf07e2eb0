import TorcModel

/// The shards of each leader, so that a failover need not scan all shards.
///
/// Invariant: a shard is under at most one leader, that of the latest configuration known here.
package struct LeaderIndex {
    private var shardsByLeader: [Member: ShardSet] = [:]
    /// Sorted, to keep decisions deterministic.
    private(set) var leaders: [Member] = []

    package func shards(of leader: Member) -> ShardSet { shardsByLeader[leader] ?? ShardSet() }

    mutating func move(_ shard: ShardID, from old: Member?, to new: Member) {
        guard old != new else { return }
        if let old { remove(shard, from: old) }
        if shardsByLeader[new] == nil {
            leaders.append(new)
            leaders.sort()
        }
        shardsByLeader[new, default: ShardSet()].insert(shard)
    }

    mutating func remove(_ shard: ShardID, from leader: Member) {
        shardsByLeader[leader]?.remove(shard)
        guard shardsByLeader[leader]?.isEmpty == true else { return }
        shardsByLeader[leader] = nil
        leaders.removeAll { $0 == leader }
    }
}

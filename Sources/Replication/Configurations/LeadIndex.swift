import TorcModel

/// The shards of each leader, so that a failover need not scan all shards.
///
/// Invariant: a shard is under at most one leader, that of the latest configuration known here.
package struct LeadIndex {
    private var shardsByPrimary: [Member: ShardSet] = [:]
    /// Sorted, to keep decisions deterministic.
    private(set) var primaries: [Member] = []

    package func shards(of primary: Member) -> ShardSet { shardsByPrimary[primary] ?? ShardSet() }

    mutating func move(_ shard: ShardID, from old: Member?, to new: Member) {
        guard old != new else { return }
        if let old { remove(shard, from: old) }
        if shardsByPrimary[new] == nil {
            primaries.append(new)
            primaries.sort()
        }
        shardsByPrimary[new, default: ShardSet()].insert(shard)
    }

    private mutating func remove(_ shard: ShardID, from primary: Member) {
        shardsByPrimary[primary]?.remove(shard)
        guard shardsByPrimary[primary]?.isEmpty == true else { return }
        shardsByPrimary[primary] = nil
        primaries.removeAll { $0 == primary }
    }
}

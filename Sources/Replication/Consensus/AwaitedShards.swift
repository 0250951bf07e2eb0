import TorcModel

/// Shards for whose leader somebody waits: they are taken over before all others.
struct AwaitedShards {
    private(set) var shards = ShardSet()
    /// Those of which another node is to hear: it would take them over.
    private var untold: [NodeID: [ShardID]] = [:]

    var isEmpty: Bool { shards.isEmpty }
    func contains(_ shard: ShardID) -> Bool { shards.contains(shard) }
    mutating func insert(_ shard: ShardID) { shards.insert(shard) }
    mutating func remove(_ shard: ShardID) { shards.remove(shard) }

    mutating func tell(_ node: NodeID, of shard: ShardID) { untold[node, default: []].append(shard) }
    var isAnyUntold: Bool { !untold.isEmpty }

    /// Takes what others are to hear, in a fixed order.
    mutating func takeUntold() -> [(node: NodeID, shards: [ShardID])] {
        guard isAnyUntold else { return [] }
        defer { untold.removeAll() }
        return untold.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}

import TorcModel

/// Shards that wait, those with the fewest copies first.
struct RiskQueue {
    private var shards: [ShardSet] = []

    /// Called in every turn. A key path into the generic set would be interpreted at run time.
    var isEmpty: Bool { shards.allSatisfy { $0.isEmpty } }
    var count: Int { shards.reduce(0) { $0 + $1.count } }

    /// Adds `shard` to the queue, or changes its priority.
    /// - Parameter copies: how many living nodes hold it.
    mutating func insert(_ shard: ShardID, copies: Int) {
        for index in shards.indices where index != copies { shards[index].remove(shard) }
        while shards.count <= copies { shards.append(ShardSet()) }
        shards[copies].insert(shard)
    }

    mutating func removeFirst() -> ShardID? {
        for index in shards.indices { if let shard = shards[index].removeFirst() { return shard } }
        return nil
    }
}

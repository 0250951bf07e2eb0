import TorcModel

/// Shards that this node leads, and of which members have acknowledged something in this turn: each once, in the order in which
/// that was heard first.
struct AcknowledgedShards {

    private var items: [ShardID] = []
    private var shards = ShardSet()

    var isEmpty: Bool { items.isEmpty }

    mutating func insert(_ shard: ShardID) {
        guard !shards.contains(shard) else { return }
        shards.insert(shard)
        items.append(shard)
    }

    mutating func take() -> [ShardID] {
        for item in items { shards.remove(item) }
        return exchange(&items, with: [])
    }
}

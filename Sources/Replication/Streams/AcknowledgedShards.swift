import TorcModel

/// Shards that this node leads, and of which members have acknowledged something in this turn: each once, in the order in which
/// that was heard first.
struct AcknowledgedShards {
    struct Item: ShardMessage { let shard: ShardID }

    private var items: [Item] = []
    private var shards = ShardSet()

    var isEmpty: Bool { items.isEmpty }

    mutating func insert(_ shard: ShardID) {
        guard !shards.contains(shard) else { return }
        shards.insert(shard)
        items.append(Item(shard: shard))
    }

    mutating func take() -> [Item] {
        for item in items { shards.remove(item.shard) }
        return exchange(&items, with: [])
    }
}

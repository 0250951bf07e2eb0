import TorcModel

/// The shards for which this leader has received acknowledgements in this turn, in order of arrival and without duplicates.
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

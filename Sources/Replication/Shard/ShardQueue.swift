import TorcModel

/// A FIFO queue of shards without duplicates.
struct ShardQueue {
    private var shards: [ShardID] = []
    /// The index of the head in `shards`.
    private var begin = 0
    private var members = ShardSet()

    var count: Int { members.count }
    var first: ShardID? { begin < shards.count ? shards[begin] : nil }

    mutating func append(_ shard: ShardID) {
        guard !members.contains(shard) else { return }
        members.insert(shard)
        shards.append(shard)
    }

    mutating func removeFirst() {
        guard let shard = first else { return }
        members.remove(shard)
        begin += 1
        guard begin * 2 >= shards.count else { return }
        shards.removeFirst(begin)
        begin = 0
    }
}

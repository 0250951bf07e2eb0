import TorcModel

/// Cycles through all shards or slots, a few at a time.
package struct ShardCursor {
    /// The index of the last shard visited.
    private var cursor = 0

    package init() {}

    /// Advances by `count` shards, and returns those of them that are in `shards`.
    package mutating func next<ID: SmallID>(_ count: Int, of shards: IDSet<ID>) -> [ID] {
        var found: [ID] = []
        var position: Int = cursor + 1
        while position <= cursor + count {
            let index: Int = position % Slot.count
            let rest: UInt64 = shards.words[index >> 6] >> UInt64(index & 63)
            if rest & 1 != 0, let shard = ID(index) { found.append(shard) }
            position += rest >> 1 == 0 ? 64 - (index & 63) : 1 + (rest >> 1).trailingZeroBitCount
        }
        cursor = (cursor + count) % Slot.count
        return found
    }
}

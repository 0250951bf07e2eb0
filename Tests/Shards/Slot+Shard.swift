import TorcModel

extension Slot {
    /// The shard that has only this slot.
    package var shard: ShardID { ShardID(startingAt: self) }
}

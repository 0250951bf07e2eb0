import TorcModel

extension Slot {
    /// The shard that has only this slot.
    package var shard: ShardID { ShardID(startingAt: self) }
}

extension Configuration {
    /// For tests in which the shard's slots do not matter.
    package init(epoch: Epoch, members: [Member], base: Version, repair: Repair? = nil) {
        self.init(epoch: epoch, members: members, base: base, repair: repair, slots: SlotSet([Slot(key: [])]))
    }
}

import TorcModel

/// Which shards have a configuration that is known here, who leads each of them, and which have changed.
///
/// Invariant: a shard is led by the leader of the latest configuration that is known.
package struct ConfigurationIndex {
    private static let firstShards: [ShardID] = Slot.all.map(ShardID.init(startingAt:))

    /// The shards whose configuration is known. Soon after a start, that is all of them.
    package private(set) var shards = ShardSet()
    /// The slots of those shards.
    package private(set) var slots: SlotSet = SlotSet()
    /// By slot. One whose shard is unknown stands for itself.
    private var shardsBySlot: [ShardID] = firstShards
    package private(set) var led = LeaderIndex()
    /// By shard. A walk over these touches far less memory than one over the replicas.
    private var epochs: [Epoch] = [Epoch](repeating: 0, count: ShardID.count)
    package private(set) var highestEpoch: Epoch = 0
    /// Nil if an epoch has changed since it was computed.
    private var knownDigest: UInt64?
    /// The last result of `slots(ledBy:)`, until a configuration changes. Every tick needs it.
    private var knownLedSlots: (leader: Member, slots: SlotSet)?
    /// The number of slots that have each list of members.
    package private(set) var slotCounts: [[Member]: Int] = [:]
    /// The shards that were reconfigured in this turn, for the coordinator.
    private(set) var changed = ShardSet()

    mutating func set(_ configuration: Configuration, of replica: Replica) {
        let former = shards.contains(replica.shard) ? replica.primary : nil
        led.move(replica.shard, from: former, to: configuration.primary)
        if former != nil, let members = replica.configuration?.members, let count = slotCounts[members] {
            slotCounts[members] = count > replica.slotCount ? count - replica.slotCount : nil
        }
        slotCounts[configuration.members, default: 0] += configuration.slots.count
        if former == nil { add(configuration.slots, of: replica.shard) }
        shards.insert(replica.shard)
        epochs[replica.shard.index] = configuration.epoch
        highestEpoch = max(highestEpoch, configuration.epoch)
        (knownDigest, knownLedSlots) = (nil, nil)
        replica.configuration = configuration
    }

    private mutating func add(_ new: SlotSet, of shard: ShardID) {
        for slot in new {
            slots.insert(slot)
            shardsBySlot[slot.index] = shard
        }
    }

    /// Forgets shards whose slots are about to belong to others.
    mutating func remove(_ replicas: [Replica]) {
        for replica in replicas {
            guard shards.contains(replica.shard), let configuration = replica.configuration else { continue }
            led.remove(replica.shard, from: configuration.primary)
            let count: Int = (slotCounts[configuration.members] ?? 0) - replica.slotCount
            slotCounts[configuration.members] = count > 0 ? count : nil
            shards.remove(replica.shard)
            changed.remove(replica.shard)
            replica.forEachSlot { slots.remove($0) }
        }
        (knownDigest, knownLedSlots) = (nil, nil)
    }

    @inline(__always)
    func shard(of slot: Slot) -> ShardID { shardsBySlot[slot.index] }

    package func slots(of shards: ShardSet) -> SlotSet {
        self.shards.isSubset(of: shards) ? slots : SlotSet(slots.lazy.filter { shards.contains(shard(of: $0)) })
    }

    mutating func slots(ledBy leader: Member) -> SlotSet {
        if let knownLedSlots, knownLedSlots.leader == leader { return knownLedSlots.slots }
        let found: SlotSet = slots(of: led.shards(of: leader))
        knownLedSlots = (leader, found)
        return found
    }

    /// FNV-1a over the shards and their epochs. Barring collisions, nodes with equal digests know the same configurations.
    mutating func digest() -> UInt64 {
        if let knownDigest { return knownDigest }
        let digest: UInt64 = shards.reduce(0) { digest, shard in
            let word: UInt64 = UInt64(shard.index) << 32 | UInt64(epochs[shard.index])
            return (digest ^ word) &* 0x100_0000_01B3 &+ 1
        }
        knownDigest = digest
        return digest
    }

    mutating func noteChange(of shard: ShardID) { changed.insert(shard) }
    mutating func forgetChanges() { changed = ShardSet() }
}

import TorcModel

/// Which shards have a configuration that is known here, who leads each of them, and which have changed.
///
/// Invariants: a shard is led by the leader of the latest configuration that is known; shards with the same members share the
/// list.
package struct ConfigurationIndex {
    static let groupSize: Int = 256

    private var lists = MemberLists()
    /// The shards whose configuration is known. Soon after a start, that is all of them.
    package private(set) var shards = ShardSet()
    /// The slots of those shards.
    package private(set) var slots: SlotSet = SlotSet()
    /// The slots of each wide shard.
    package private(set) var wideShards: [(shard: ShardID, slots: SlotSet)] = []
    /// By slot; empty while every shard has one slot.
    private var shardsBySlot: [ShardID] = []
    package private(set) var led = LeaderIndex()
    /// By shard. A walk over these touches far less memory than one over the replicas.
    private var epochs: [Epoch] = [Epoch](repeating: 0, count: ShardID.count)
    package private(set) var highestEpoch: Epoch = 0
    /// Nil if an epoch has changed since they were computed.
    private var knownDigests: [UInt64]?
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
        slotCounts[configuration.members, default: 0] += configuration.slots?.count ?? 1
        if former == nil { add(configuration.slots, of: replica.shard) }
        shards.insert(replica.shard)
        epochs[replica.shard.index] = configuration.epoch
        highestEpoch = max(highestEpoch, configuration.epoch)
        (knownDigests, knownLedSlots) = (nil, nil)
        replica.configuration = lists.shared(configuration)
    }

    private mutating func add(_ several: SlotSet?, of shard: ShardID) {
        guard let several else { return slots.insert(shard.firstSlot) }
        slots.formUnion(several)
        wideShards.append((shard, several))
        if shardsBySlot.isEmpty { shardsBySlot = Slot.all.map(ShardID.init(startingAt:)) }
        for slot in several { shardsBySlot[slot.index] = shard }
    }

    /// Forgets shards whose slots are about to belong to others.
    mutating func remove(_ replicas: [Replica]) {
        var gone: SlotSet = SlotSet()
        for replica in replicas {
            guard shards.contains(replica.shard), let configuration = replica.configuration else { continue }
            led.remove(replica.shard, from: configuration.primary)
            let count: Int = (slotCounts[configuration.members] ?? 0) - replica.slotCount
            slotCounts[configuration.members] = count > 0 ? count : nil
            shards.remove(replica.shard)
            changed.remove(replica.shard)
            gone.formUnion(replica.slots)
        }
        wideShards.removeAll { gone.contains($0.shard.firstSlot) }
        slots = slots.intersection(gone.complement)
        (knownDigests, knownLedSlots) = (nil, nil)
    }

    @inline(__always)
    func shard(of slot: Slot) -> ShardID { shardsBySlot.isEmpty ? ShardID(startingAt: slot) : shardsBySlot[slot.index] }

    package func slots(of shards: ShardSet) -> SlotSet {
        wideShards.reduce(into: shards.firstSlots) { if shards.contains($1.shard) { $0.formUnion($1.slots) } }
    }

    mutating func slots(ledBy leader: Member) -> SlotSet {
        if let knownLedSlots, knownLedSlots.leader == leader { return knownLedSlots.slots }
        let found: SlotSet = slots(of: led.shards(of: leader))
        knownLedSlots = (leader, found)
        return found
    }

    /// A digest of the epochs of each group of `groupSize` shards. It is on the wire: do not change it.
    mutating func digests() -> [UInt64] {
        if let knownDigests { return knownDigests }
        var digests: [UInt64] = [UInt64](repeating: 0, count: ShardID.count / Self.groupSize)
        for shard in shards {
            let group: Int = shard.index / Self.groupSize
            // FNV-1a over shards and epochs. Barring collisions, equal digests mean equal epochs.
            let word: UInt64 = UInt64(shard.index) << 32 | UInt64(epochs[shard.index])
            digests[group] = (digests[group] ^ word) &* 0x100_0000_01B3 &+ 1
        }
        knownDigests = digests
        return digests
    }

    mutating func shared(_ members: [Member]) -> [Member] { lists.shared(members) }

    mutating func noteChange(of shard: ShardID) { changed.insert(shard) }
    mutating func forgetChanges() { changed = ShardSet() }
}

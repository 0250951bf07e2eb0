import TorcModel

/// Which slots have a configuration that is known here, who leads each of them, and which have changed.
///
/// Invariants: a slot is led by the primary of the latest configuration that is known; slots with the same members share the
/// list.
package struct ConfigurationIndex {
    static let groupSize: Int = 256

    private var lists = MemberLists()
    /// Those of which one is known: all, soon after the start.
    package private(set) var slots = SlotSet()
    package private(set) var led = LeadIndex()
    /// By slot. A walk over these touches far less memory than one over the replicas.
    private var epochs: [Epoch] = [Epoch](repeating: 0, count: Slot.count)
    package private(set) var highestEpoch: Epoch = 0
    /// Nil if an epoch has changed since they were computed.
    private var knownDigests: [UInt64]?
    /// The number of slots that have each list of members.
    package private(set) var slotCounts: [[Member]: Int] = [:]
    /// Those that changed in this turn, for the coordinator.
    private(set) var changed = SlotSet()

    /// The slot has this configuration now.
    mutating func set(_ configuration: Configuration, of replica: Replica) {
        let former = slots.contains(replica.slot) ? replica.primary : nil
        led.move(replica.slot, from: former, to: configuration.primary)
        if former != nil, let members = replica.configuration?.members, let count = slotCounts[members] {
            slotCounts[members] = count > 1 ? count - 1 : nil
        }
        slotCounts[configuration.members, default: 0] += 1
        slots.insert(replica.slot)
        epochs[replica.slot.index] = configuration.epoch
        highestEpoch = max(highestEpoch, configuration.epoch)
        knownDigests = nil
        replica.configuration = lists.shared(configuration)
    }

    /// A digest of the epochs of each group of `groupSize` slots. It is on the wire: do not change it.
    mutating func digests() -> [UInt64] {
        if let knownDigests { return knownDigests }
        var digests: [UInt64] = [UInt64](repeating: 0, count: Slot.count / Self.groupSize)
        for slot in slots {
            let group: Int = slot.index / Self.groupSize
            // FNV-1a over slots and epochs: equal exactly when, but for chance, all epochs are equal.
            let word: UInt64 = UInt64(slot.rawValue) << 32 | UInt64(epochs[slot.index])
            digests[group] = (digests[group] ^ word) &* 0x100_0000_01B3 &+ 1
        }
        knownDigests = digests
        return digests
    }

    mutating func shared(_ members: [Member]) -> [Member] { lists.shared(members) }

    mutating func noteChange(of slot: Slot) { changed.insert(slot) }
    mutating func forgetChanges() { changed = SlotSet() }
}

import TorcInterface
import TorcModel
import TorcStore

/// Totals over a node's shards, and the sets of shards in certain states. Every change updates them, so no query has to scan
/// 16,384 shards.
///
/// Invariants, which the simulator checks by recounting:
/// - `counts` are the sums over all replicas of the node;
/// - a shard that is not in `unsettled` is at rest (`StatusReporter.isAtRest`), unless its leader has fallen silent;
/// - a shard in `steady` is led steadily (`Admission.isLedSteadily`).
package final class SlotCensus {
    package private(set) var counts = SlotCounts()
    /// Shards that have changed since they were last seen at rest: there may be something to do, or to wait for.
    package private(set) var unsettled = ShardSet()
    /// Shards that were seen to be led steadily and have not changed since (`Admission.isLedSteadily`).
    package var steady = ShardSet()

    /// The memory that shards used when this node began to lead them, summed since its start.
    package private(set) var bytesTakenOver: UInt64 = 0

    package internal(set) var expiries = SlotExpiries()
    let tallies: SlotTallies.Table = SlotTallies.Table()
    /// How many slots the ring has.
    var ringSlotCount: Int = Slot.count
    /// The mutant `count-below-zero`.
    var countsBelowZero: Bool = false
    unowned(unsafe) var delegate: (any ReplicationDelegate)?

    func unsettle(_ shard: ShardID) {
        unsettled.insert(shard)
        steady.remove(shard)
    }

    func onNewTargets(for shards: ShardSet) { unsettled.formUnion(shards) }
    func settle(_ shard: ShardID) { unsettled.remove(shard) }

    /// A shard has gained slots.
    func replace(_ old: SlotCounts, by new: SlotCounts) {
        counts.held += new.held - old.held
        counts.led += new.led - old.led
        counts.open += new.open - old.open
        counts.toReopen += new.toReopen - old.toReopen
    }

    func note(_ old: Tally, _ new: Tally, isLed: Bool) {
        let keys = new.keys &- old.keys
        counts.keys &+= keys
        let bytes: UInt64 = new.bytes &- old.bytes
        counts.bytes &+= bytes
        if isLed { (counts.keysLed, counts.bytesLed) = (counts.keysLed &+ keys, counts.bytesLed &+ bytes) }
    }

    func note(_ old: Replica.Holding, _ new: Replica.Holding, slots: Int) {
        counts.held += (new == .nothing ? 0 : slots) - (old == .nothing ? 0 : slots)
    }

    /// `keys` and `bytes` are those of the shard.
    func note(_ old: Leadership?, _ new: Leadership?, slots: Int, keys: UInt64, bytes: UInt64) {
        if old == nil, new != nil { bytesTakenOver &+= bytes &+ keys &* Tally.bytesPerKey }
        if let old {
            counts.led -= slots
            counts.open -= old.phase == .open ? slots : 0
            counts.keysLed &-= keys
            counts.bytesLed &-= bytes
        }
        if let new {
            counts.led += slots
            counts.open += new.phase == .open ? slots : 0
            counts.keysLed &+= keys
            counts.bytesLed &+= bytes
        }
    }

    func noteReopening(_ old: Bool, _ new: Bool, slots: Int) { counts.toReopen += (new ? slots : 0) - (old ? slots : 0) }

    func note(_ old: Leadership.Phase, _ new: Leadership.Phase, slots: Int) {
        counts.open += (new == .open ? slots : 0) - (old == .open ? slots : 0)
    }

    package func cacheExpiryCount(_ count: Int, of slot: Slot) { expiries[slot] = count }
    package func setSoonestExpiry(_ time: Timestamp, in slot: Slot) { expiries.setSoonest(time, in: slot) }
}

extension Replica {
    /// This shard's contribution to the census.
    var census: SlotCounts {
        var counts: SlotCounts = SlotCounts()
        (counts.keys, counts.bytes) = (tally.keys, tally.bytes)
        if holding != .nothing { counts.held = slotCount }
        if leadership != nil { (counts.led, counts.keysLed, counts.bytesLed) = (slotCount, counts.keys, counts.bytes) }
        if leadership?.phase == .open { counts.open = slotCount }
        if mustReopen { counts.toReopen = slotCount }
        return counts
    }
}

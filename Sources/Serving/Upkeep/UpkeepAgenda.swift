import TorcKeyspace
import TorcModel
import TorcReplication

/// Knows which slots need background work, for the parts that must make room for it.
final class UpkeepAgenda: ReplicatorAccess {
    /// Expiry may lag this much before long commands pause for it.
    private static let expiryLagMilliseconds: UInt64 = 500

    /// The slots whose tally `needsUpkeep`.
    var needingUpkeep: SlotSet = SlotSet()

    let replicator: Replicator
    private let keyspace: Keyspace
    private let collector: GarbageCollector

    init(_ replicator: Replicator, _ keyspace: Keyspace, _ collector: GarbageCollector) {
        (self.replicator, self.keyspace, self.collector) = (replicator, keyspace, collector)
    }

    func hasOverdueUpkeep(in slot: Slot) -> Bool {
        census.expiries.soonest(in: slot).milliseconds < wallTime.milliseconds.less(Self.expiryLagMilliseconds)
            || collector.hasWork(in: slot) || keyspace.flushing.contains(slot)
    }
}

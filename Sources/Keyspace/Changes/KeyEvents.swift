import TorcBase
import TorcModel
import TorcReplication

/// Reports what writes did to keys: as keyspace events (`onKeyEvent`), and to the caches of clients (`changes`).
///
/// Invariant: only the leader that computed a write publishes its events, at most once, in log order, and after the commit. Those of
/// a parallel commit are published by its coordinator instead.
package final class KeyEvents: ReplicatorAccess {
    /// The events of a write in the log.
    private struct PendingEvents {
        let replica: Replica
        let version: Version
        var events: ArraySlice<NameEvent>
    }

    /// Receives the keyspace events of committed writes in the slots that this node leads. Nil if events are off.
    package var onKeyEvent: ((KeyEvent) -> Void)? { didSet { notesEvents = onKeyEvent != nil } }
    package private(set) var notesEvents = false
    /// Called at every node after a failover while events are on. The old leader may not have published its last ones.
    package var onEventsLost: () -> Void = {}
    /// Nil while no client in the ring tracks keys.
    package var changes: (any ChangeListener)? { didSet { replicator.reportsChanges = changes != nil } }
    /// True if anybody hears of changes, by events or by invalidations.
    package var areReported: Bool { notesEvents || changes != nil }
    private var pendingEvents: [PendingEvents] = []
    /// True if committed events are left for the next turn.
    package private(set) var hasUnpublishedEvents: Bool = false
    package var areAnyPending: Bool { !pendingEvents.isEmpty }

    /// The limit for one write. Its other events, and the shard's later ones, follow in the next turns.
    private static let eventsPerTurnMax: Int = 1_024

    package let replicator: Replicator
    package let keyspace: Keyspace
    package let watchHistory: WatchHistory

    package init(_ replicator: Replicator, _ keyspace: Keyspace, _ watchHistory: WatchHistory) {
        (self.replicator, self.keyspace, self.watchHistory) = (replicator, keyspace, watchHistory)
    }

    package func note(_ events: [NameEvent]?, _ version: Version, in replica: Replica) {
        guard let events, !events.isEmpty else { return }
        pendingEvents.append(PendingEvents(replica: replica, version: version, events: events[...]))
    }

    /// The events of a plain SET that is about to run.
    package func eventsOfSet(_ key: UnsafeRawBufferPointer, in slot: Slot) -> [NameEvent] {
        let name: [UInt8] = Array(key)
        let old: Entry? = keyspace.latestEntryOrExpired(name, in: slot).flatMap {
            keyspace.isHiddenInLog(name, $0, in: slot) ? nil : $0
        }
        let kinds: [KeyEvent.Kind] =
            old == nil ? [.new, .set] : old?.isExpired(at: wallTime) == true ? [.expired, .new, .set] : [.set]
        return kinds.map { NameEvent(kind: $0, name: name, slot: slot) }
    }

    package func publish() {
        let all = pendingEvents
        var cutShort: ShardSet = ShardSet()
        pendingEvents = []
        defer { hasUnpublishedEvents = !cutShort.isEmpty }
        for var item in all {
            let replica = item.replica
            guard !cutShort.contains(replica.shard) else {
                pendingEvents.append(item)
                continue
            }
            let hasEpochEnded = replica.epoch > item.version.epoch
            guard item.version <= (hasEpochEnded ? replica.bases[item.version.epoch + 1] ?? .zero : replica.log.commit) else {
                if !hasEpochEnded { pendingEvents.append(item) }
                continue
            }
            for event in item.events.prefix(Self.eventsPerTurnMax) { publish(event, in: replica.firstSlot) }
            guard item.events.count > Self.eventsPerTurnMax else { continue }
            item.events.removeFirst(Self.eventsPerTurnMax)
            pendingEvents.append(item)
            cutShort.insert(replica.shard)
        }
    }

    /// - Parameter slot: where the event is from, unless it names its slot. Nil stands for a key of the sharded database 0.
    package func publish(_ event: NameEvent, in slot: Slot? = nil) {
        guard let database = Database(of: event.name, in: event.slot ?? slot ?? Slot(key: event.name)) else { return }
        onKeyEvent?(KeyEvent(event.kind, database: database, key: database.key(of: event.name)))
    }

    package func discardEvents(of replica: Replica) {
        pendingEvents.removeAll { $0.replica === replica && $0.version > replica.log.position }
    }
}

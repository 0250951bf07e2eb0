import TorcBase
import TorcModel
import TorcReplication

/// Reports what writes did to keys: as keyspace events (`onKeyEvent`), and to the caches of clients (`changes`).
///
/// Invariant: only the leader that computed a write publishes its events, at most once, in log order, and after the commit.
package final class KeyEvents: ServingPart {
    /// The events of a write in the log.
    private struct PendingEvents {
        let replica: Replica
        let version: Version
        var events: ArraySlice<NameEvent>
    }

    /// Receives the keyspace events of committed writes in the slots that this node leads. Nil if events are off.
    package var onKeyEvent: ((KeyEvent) -> Void)? { didSet { notesEvents = onKeyEvent != nil } }
    package private(set) var notesEvents = false
    /// Nil while no client in the ring tracks keys.
    package var changes: (any ChangeListener)? { didSet { replicator.reportsChanges = changes != nil } }
    private var pendingEvents: [PendingEvents] = []
    /// True if committed events are left for the next turn.
    private(set) var hasUnpublishedEvents: Bool = false
    var areAnyPending: Bool { !pendingEvents.isEmpty }

    /// The limit for one write. Its other events, and the slot's later ones, follow in the next turns.
    private static let eventsPerTurnMax: Int = 1_024

    func note(_ events: [NameEvent]?, _ version: Version, in replica: Replica) {
        guard let events, !events.isEmpty else { return }
        pendingEvents.append(PendingEvents(replica: replica, version: version, events: events[...]))
    }

    /// The events of a plain SET that is about to run.
    func eventsOfSet(_ key: UnsafeRawBufferPointer, in replica: Replica) -> [NameEvent] {
        let set: NameEvent = NameEvent(kind: .set, name: Array(key))
        let new: NameEvent = NameEvent(kind: .new, name: set.name)
        guard let old = keyspace.latestEntryOrExpired(set.name, of: replica),
            keyspace.latestFlush(of: replica)?.hides(set.name, old, in: replica.slot) != true
        else { return [new, set] }
        return old.isExpired(at: wallTime) ? [NameEvent(kind: .expired, name: set.name), new, set] : [set]
    }

    func publish() {
        let all = pendingEvents
        var cutShort: SlotSet = SlotSet()
        pendingEvents = []
        defer { hasUnpublishedEvents = !cutShort.isEmpty }
        for var item in all {
            let replica = item.replica
            guard !cutShort.contains(replica.slot) else {
                pendingEvents.append(item)
                continue
            }
            let hasEpochEnded = replica.epoch > item.version.epoch
            guard item.version <= (hasEpochEnded ? replica.bases[item.version.epoch + 1] ?? .zero : replica.log.commit) else {
                if !hasEpochEnded { pendingEvents.append(item) }
                continue
            }
            for event in item.events.prefix(Self.eventsPerTurnMax) {
                guard let database = Database(of: event.name, in: replica.slot) else { continue }
                onKeyEvent?(KeyEvent(event.kind, database: database, key: database.key(of: event.name)))
            }
            guard item.events.count > Self.eventsPerTurnMax else { continue }
            item.events.removeFirst(Self.eventsPerTurnMax)
            pendingEvents.append(item)
            cutShort.insert(replica.slot)
        }
    }

    func discardEvents(of replica: Replica) {
        pendingEvents.removeAll { $0.replica === replica && $0.version > replica.log.position }
    }
}

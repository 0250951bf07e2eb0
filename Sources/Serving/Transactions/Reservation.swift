import TorcBase
import TorcModel

/// What one cross-slot transaction holds in one slot: some keys in a wide shard, and otherwise the whole slot. It is in memory only,
/// and costs no write.
///
///     reserved ── prepare ──▶ prepared, under a `SlotLock` ── commit or abort ──▶ (gone)
///        └── validate, release, decide; an older transaction, silence, a new leader ──▶ (gone)
///
/// Invariant: a ticket that is lost never returns. So a step that finds its ticket knows that nothing has changed of what was fetched.
final class Reservation {
    let slot: Slot
    let ticket: Version
    let owner: TransactionID
    let coordinator: NodeID
    let since: Instant
    private(set) var heardAt: Instant
    private(set) var isPrepared: Bool = false
    private(set) var isBrief: Bool = false
    /// True if others may read its keys.
    private(set) var isShared: Bool = false
    /// Nil stands for all keys of the slot.
    private var keys: Set<[UInt8]>? = []
    /// Published when the lock is committed. They are lost if the leader changes.
    private(set) var events: [NameEvent] = []

    init(_ ticket: Version, in slot: Slot, for owner: TransactionID, at coordinator: NodeID, now: Instant) {
        (self.ticket, self.slot, self.owner, self.coordinator, since, heardAt) = (ticket, slot, owner, coordinator, now, now)
    }

    func holds(_ name: [UInt8]) -> Bool { keys?.contains(name) ?? true }
    var holdsAnyKey: Bool { keys?.isEmpty != true }

    /// - Parameter names: nil for all keys of the slot.
    func lock(_ names: [[UInt8]]?, isShared: Bool) {
        if let names { keys?.formUnion(names) } else { keys = nil }
        self.isShared = isShared
    }

    func renew(at now: Instant) { heardAt = now }
    func onFetch(isBrief: Bool, at now: Instant) { (self.isBrief, heardAt) = (isBrief, now) }
    func onPrepared() { isPrepared = true }

    func add(_ newEvents: [NameEvent], at now: Instant) {
        events += newEvents
        heardAt = now
    }
}

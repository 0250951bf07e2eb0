import TorcBase
import TorcModel

/// The leader's exclusive hold on a slot for one cross-slot transaction. It is in memory only, and costs no write.
///
///     reserved ── prepare ──▶ prepared, under a `SlotLock` ── commit or abort ──▶ (gone)
///        └── validate, release, decide; an older transaction, silence, a new leader ──▶ (gone)
///
/// Invariant: a ticket that is lost never returns. So a step that finds its ticket knows that the slot has not changed since the first fetch.
final class Reservation {
    let ticket: Version
    let owner: TransactionID
    let coordinator: NodeID
    let since: Instant
    private(set) var heardAt: Instant
    private(set) var isPrepared: Bool = false
    private(set) var isBrief: Bool = false
    /// Published when the lock is committed. They are lost if the leader changes.
    private(set) var events: [NameEvent] = []

    init(_ ticket: Version, for owner: TransactionID, at coordinator: NodeID, now: Instant) {
        (self.ticket, self.owner, self.coordinator, since, heardAt) = (ticket, owner, coordinator, now, now)
    }

    func renew(at now: Instant) { heardAt = now }
    func onFetch(isBrief: Bool, at now: Instant) { (self.isBrief, heardAt) = (isBrief, now) }
    func onPrepared() { isPrepared = true }

    func add(_ newEvents: [NameEvent], at now: Instant) {
        events += newEvents
        heardAt = now
    }
}

import TorcBase
import TorcEngine
import TorcModel

/// A slot that its leader keeps still for one cross-slot transaction. It is in memory only, and costs no write.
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
    var heardAt: Instant
    var isPrepared: Bool = false
    var isBrief: Bool = false
    /// Told when the lock is committed. A new leader does not know them.
    var events: [NameEvent] = []

    init(_ ticket: Version, for owner: TransactionID, at coordinator: NodeID, now: Instant) {
        (self.ticket, self.owner, self.coordinator, since, heardAt) = (ticket, owner, coordinator, now, now)
    }
}

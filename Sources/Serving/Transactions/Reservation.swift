import TorcBase
import TorcModel
import TorcRequests

/// What one cross-slot transaction holds in one slot: some of its keys, or all. A part of a parallel
/// commit has one reservation for all its slots, and so has a span. It is in memory only, and costs no write.
///
///     reserved ── prepare ──▶ prepared, with a `Vote` ── commit or abort ──▶ (gone)
///        └── validate, release; an older transaction, silence, a new leader ──▶ (gone)
///
/// Invariant: a ticket that is lost never returns. So a step that finds its ticket knows that nothing has changed of what was fetched.
final class Reservation {
    let slot: Slot
    /// Nil unless it belongs to a parallel commit or a span. They may repeat.
    let otherSlots: [Slot]?
    let ticket: Version
    let owner: TransactionID
    let coordinator: NodeID
    var since: Instant
    private(set) var heardAt: Instant
    private(set) var isPrepared: Bool = false
    /// True once its coordinator has said that the transaction has much work to do. Its votes are then left alone while it is active.
    private(set) var isLong: Bool = false
    /// True for a span that holds its shard while a backup opens its cut.
    var isBrief: Bool = false
    private(set) var runsScript: Bool = false
    /// True if others may read its keys.
    private(set) var isShared: Bool = false
    /// Their hashes: keys that collide only wait for each other needlessly. Nil stands for all keys of the slot.
    private var keys: Set<UInt64>? = []
    /// Published when the vote is committed. They are lost if the leader changes.
    private(set) var events: [NameEvent] = []

    init(
        _ ticket: Version, in slot: Slot, and otherSlots: [Slot]? = nil, for owner: TransactionID, at coordinator: NodeID,
        now: Instant
    ) {
        self.otherSlots = otherSlots
        (self.ticket, self.slot, self.owner, self.coordinator, since, heardAt) = (ticket, slot, owner, coordinator, now, now)
    }

    func forEachSlot(_ body: (Slot) -> Void) {
        body(slot)
        otherSlots?.forEach(body)
    }

    func holds(_ name: [UInt8]) -> Bool { keys?.contains(XXH3.hash(name)) ?? true }
    var holdsAnyKey: Bool { keys?.isEmpty != true }

    /// - Parameter names: nil for all keys of the slot.
    func lock(_ names: [[UInt8]]?, isShared: Bool) {
        if let names { keys?.formUnion(names.lazy.map { XXH3.hash($0) }) } else { keys = nil }
        self.isShared = isShared
    }

    func lock(hashes: [UInt64], isShared: Bool) { (keys, self.isShared) = (Set(hashes), isShared) }
    func lock(hash: UInt64) { keys?.insert(hash) }

    func renew(isLong: Bool, at now: Instant) { (self.isLong, heardAt) = (isLong, now) }
    func onFetch(runsScript: Bool, at now: Instant) { (self.runsScript, heardAt) = (runsScript, now) }
    func onPrepared() { isPrepared = true }

    func add(_ newEvents: [NameEvent], at now: Instant) {
        events += newEvents
        heardAt = now
    }
}

import TorcBase
import TorcModel
import TorcReplication
import TorcRequests

/// Grants and ends the reservations of cross-slot transactions (docs/design/cross-slot.md).
///
/// Conflicts are settled by wound-wait (Rosenkrantz, Stearns, Lewis, 1978): an older transaction takes a younger one's
/// reservation, and a younger one waits. All wait for a prepared one, whose transaction needs no further lock. So there is no
/// deadlock, and the oldest transaction always makes progress.
package final class Reservations: ReplicatorAccess {
    /// Slots that may have a reservation.
    private var slots: SlotSet = SlotSet()
    private(set) var ticketCount: UInt64 = 0
    /// Transactions that have renewed their reservations since the last tick, and whether they are long.
    private var renewed: [TransactionID: Bool] = [:]
    /// When reservations began to keep expiry or garbage collection out of each slot.
    private var starvedSince: [Slot: Instant] = [:]
    package private(set) var contention: Contention = Contention()

    /// After this long without expiry and garbage collection, a slot grants no reservation for up to a fifth of it.
    private static let starvationMax: Duration = .seconds(1)

    package let replicator: Replicator
    private let lockTable: LockTable
    private let upkeep: UpkeepAgenda
    private let slotLocks: SlotLocks

    init(_ replicator: Replicator, _ lockTable: LockTable, _ upkeep: UpkeepAgenda, _ slotLocks: SlotLocks) {
        (self.replicator, self.lockTable, self.upkeep, self.slotLocks) = (replicator, lockTable, upkeep, slotLocks)
    }

    /// The reservation with that ticket, unless it is lost or prepared.
    func reservation(_ ticket: Version, in slot: Slot) -> Reservation? {
        holder(ticket, in: slot).flatMap { $0.isPrepared ? nil : $0 }
    }

    /// The same, even if it is prepared.
    func holder(_ ticket: Version, in slot: Slot) -> Reservation? {
        lockTable.reservations(in: slot).first { $0.ticket == ticket }
    }

    /// Whether reservations have kept upkeep out of the slot for so long that no new one is granted.
    func mustPause(in slot: Slot) -> Bool { starvedSince[slot].map { now.since($0) > Self.starvationMax } == true }

    func renew(_ owner: TransactionID, isLong: Bool) { renewed[owner] = isLong }
    func noteWait(in slot: Slot) { contention.noteWait(in: slot) }
    /// Lets the simulator start where a node would be after months of load.
    package func skipTickets(_ count: UInt64) { ticketCount += count }

    /// A version that no entry and no other ticket of the shard has.
    func issueTicket(in replica: Replica) -> Version {
        ticketCount += 1
        return .ticket(ticketCount, in: replica.epoch)
    }

    /// - Precondition: the gate has let the fetch pass.
    func reserve(_ slot: Slot, of replica: Replica, for fetch: SlotFetch, from origin: Origin) -> Reservation {
        for known in lockTable.reservations(in: slot) where fetch.span == nil {
            if known.owner == fetch.owner, !known.isPrepared, known.otherSlots == nil { return known }
        }
        replicator.check(lockTable.longCommand(at: slot) == nil, "no reservation begins under a long command")
        let others: [Slot]? = fetch.span.map { span in replica.slots.filter { span.indices.contains($0.index) && $0 != slot } }
        return add(
            Reservation(issueTicket(in: replica), in: slot, and: others, for: fetch.owner, at: node(of: origin), now: now),
            replica)
    }

    /// Locks the keys of a part of a parallel commit.
    /// - Precondition: no other reservation conflicts with them.
    func reserve(_ intent: Vote.Intent, in anchor: Slot, for owner: TransactionID, from origin: Origin, isShared: Bool)
        -> Reservation
    {
        let replica: Replica = replica(anchor)
        let ticket: Version = intent.stagedUnder ?? issueTicket(in: replica)
        let held: Reservation = Reservation(
            ticket, in: intent.slots.first ?? anchor, and: Array(intent.slots.dropFirst()), for: owner,
            at: node(of: origin), now: now)
        if intent.flush == nil { held.lock(hashes: intent.keys, isShared: isShared) } else { held.lock(nil, isShared: false) }
        return add(held, replica)
    }

    /// Locks the keys of an intent (`StoredCommits`).
    func restore(_ id: SlotLock.ID, locking names: [[UInt8]], _ replica: Replica) {
        let owner: TransactionID = TransactionID(startedAt: wallTime, request: RequestID(own: id.version))
        let held: Reservation = add(Reservation(id.version, in: id.slot, for: owner, at: me.node, now: now), replica)
        held.lock(names, isShared: false)
        held.onPrepared()
    }

    private func node(of origin: Origin) -> NodeID { replicator.peers[origin]?.member?.node ?? me.node }

    private func add(_ new: Reservation, _ replica: Replica) -> Reservation {
        lockTable.add(new, replica)
        new.forEachSlot { slots.insert($0) }
        return new
    }

    /// Ends the reservation unless it is prepared.
    func release(_ ticket: Version, in slot: Slot, _ replica: Replica) {
        if let held = reservation(ticket, in: slot) { end(held, replica) }
    }

    /// Ends the reservation even if it is prepared, for when its lock has ended.
    func end(_ held: Reservation?, _ replica: Replica) {
        guard let held else { return }
        lockTable.remove(held, replica)
        let (lockTable, slotLocks): (LockTable, SlotLocks) = (lockTable, slotLocks)
        held.forEachSlot { slot in
            if lockTable.reservations(in: slot).isEmpty { slots.remove(slot) }
            slotLocks.noteUnlocked(slot, replica)
        }
        // The effects that were staged under it are decided now.
        slotLocks.noticeLock(in: held.slot)
        // The parts of parallel commits wait there.
        slotLocks.noteUnlocked(replica.firstSlot, replica)
    }

    /// The reservations in all slots of the shard.
    func all(in replica: Replica) -> [Reservation] {
        lockTable.heldSlots(of: replica).flatMap { slot in lockTable.reservations(in: slot).filter { $0.slot == slot } }
    }

    /// True if its coordinator was heard from recently.
    func isActive(_ held: Reservation) -> Bool {
        now.since(held.heardAt) < settings.failoverAfter * 3 / 4 + replicator.sizeAllowance.span
    }

    /// The link to a coordinator has closed.
    func endAll(of node: NodeID) {
        for held in slots.flatMap(lockTable.reservations) where held.coordinator == node && !held.isPrepared {
            end(held, replica(held.slot))
        }
    }

    /// Expires the reservations of silent coordinators, and tracks starved upkeep.
    func onTick() {
        guard !slots.isEmpty || !starvedSince.isEmpty else { return renewed = [:] }
        starvedSince = starvedSince.filter { slot, since in
            now.since(since) < Self.starvationMax * 6 / 5 && upkeep.hasOverdueUpkeep(in: slot)
        }
        var renewedCount: Int = 0
        for slot in slots {
            guard case let all = lockTable.reservations(in: slot), !all.isEmpty else {
                slots.remove(slot)
                continue
            }
            for held in all {
                if let isLong = renewed[held.owner] {
                    held.renew(isLong: isLong, at: now)
                    renewedCount += 1
                }
                if !isActive(held), !held.isPrepared { end(held, replica(slot)) }
            }
            if starvedSince[slot] == nil, upkeep.hasOverdueUpkeep(in: slot) { starvedSince[slot] = now }
        }
        replicator.onTransaction(over: renewedCount)
        renewed = [:]
    }
}

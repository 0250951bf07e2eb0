import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication

/// Commits, aborts and reports on a stored lock, as the steps of its transaction ask (docs/design/cross-slot.md).
///
/// Invariant: a lock leaves `open` once, and a step acts only through the open lock that it names.
final class LockSteps: ReplicatorAccess {
    let replicator: Replicator
    private let responder: Responder
    private let keyspace: Keyspace
    private let slotLocks: SlotLocks
    private let reservations: Reservations
    private let writeSets: WriteSets

    init(
        _ replicator: Replicator, _ responder: Responder, _ keyspace: Keyspace, _ slotLocks: SlotLocks,
        _ reservations: Reservations, _ writeSets: WriteSets
    ) {
        (self.replicator, self.responder, self.keyspace, self.slotLocks) = (replicator, responder, keyspace, slotLocks)
        (self.reservations, self.writeSets) = (reservations, writeSets)
    }

    func compute(_ step: LockStep, in slot: Slot, _ version: Version, _ replica: Replica) -> Computation {
        let draft = writeSets.begin(version, in: slot, of: replica).draft
        defer { draft.end() }
        let answer = apply(step, replica, draft) ?? .refused(.interrupted)
        writeSets.finish(of: replica)
        return Computation(change: draft.change, answer: answer)
    }

    /// - Returns: nil if the slot's lock is not the one that the step expects.
    private func apply(_ step: LockStep, _ replica: Replica, _ draft: Draft) -> WriteAnswer? {
        let slot: Slot = draft.slot
        func id(_ version: Version) -> SlotLock.ID { SlotLock.ID(slot: slot, version: version) }
        switch step {
        case .ask: return nil
        case .commit(let version):
            guard let lock = slotLocks.openLock(id(version), replica) else { return nil }
            end(lock, as: .committed, replica, draft)
        case .abort(let version):
            reservations.release(version, in: slot, replica)
            guard let lock = slotLocks.openLock(id(version), replica) else { return nil }
            end(lock, as: .aborted, replica, draft)
        case .forget(let version): draft.remove(draft.entry(id(version).nameOfDecision))
        }
        return .written()
    }

    /// Commits or aborts an open lock. An intent goes with this write, and staged effects are resolved by later ones.
    func end(_ lock: SlotLock, as state: SlotLock.State, _ replica: Replica, _ draft: Draft) {
        var lock: SlotLock = lock
        lock.state = state
        let slot: Slot = lock.id.slot
        let held: Reservation? = reservations.holder(lock.id.version, in: slot)
        if state == .committed { draft.events? += held?.events ?? [] }
        reservations.end(held, replica)
        guard case .changes(let changes) = lock.intent else {
            draft.put(SlotLock.name(in: slot)) { $0.write(lock) }
            return slotLocks.noteEnding(in: slot)
        }
        if state == .committed { for change in changes { draft.make(change) } }
        // An intent from a data format before 18 may hold the whole slot.
        let holdsSlot: Bool = slotLocks.lock(at: slot)?.id == lock.id
        draft.make(LogEntry.KeyedChange(key: holdsSlot ? SlotLock.name(in: slot) : lock.id.nameOfIntent, change: .delete))
        slotLocks.noteUnlocked(slot, replica)
    }

    /// Says how the lock stands. Reads the table only, since pending writes may never commit.
    func answer(about id: SlotLock.ID, isDriver: Bool, _ replica: Replica) -> Outcome {
        if isDriver { slotLocks.watch.renew(id, at: now) }
        let standing: LockStep.Standing = standing(of: id, replica)
        guard !integrity.hasCorruptEntry(replica) else { return integrity.corruption(in: replica) }
        return failure == nil ? .answer(.count(standing.rawValue)) : .unavailable(responder.failureReason)
    }

    private func standing(of id: SlotLock.ID, _ replica: Replica) -> LockStep.Standing {
        // A reservation may still be decided, and its decision may have entered the log since the question came.
        if id.version.isTicket, !has(.hideReservations),
            reservations.holder(id.version, in: id.slot) != nil
                || replica.lastPending(of: id.nameOfDecision, in: id.slot) != nil
        {
            return .locked
        }
        let entry = keyspace.tableEntry(SlotLock.name(in: id.slot), in: id.slot)
        if let entry,
            slotLocks.decodeLock(entry, tableName: SlotLock.name(in: id.slot), withChanges: false, in: id.slot)?.id == id
        {
            return .locked
        }
        return keyspace.tableEntry(id.nameOfDecision, in: id.slot) == nil ? .gone : .decided
    }
}

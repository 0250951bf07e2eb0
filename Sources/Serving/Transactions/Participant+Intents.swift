import TorcEngine
import TorcModel
import TorcReplication

/// The steps of a cross-slot transaction that write, at a slot's leader.
///
/// Invariants: a slot is prepared, and a home decides, only under the reservation that the transaction has read it under. A home that
/// has lost its reservation can therefore never decide, and may tell the other slots so without a record of its own.
extension Participant {
    /// True if the step names a reservation that is lost. It need not be logged, since the reservation never returns.
    func isStale(_ step: CrossSlotStep, _ replica: Replica) -> Bool {
        switch step {
        case .prepare(let ticket, _, let effects): !effects.isStaged && !holds(ticket, replica, unless: .prepareUnreserved)
        case .decide(let ticket, let effects, _, _): !effects.isStaged && !holds(ticket, replica, unless: .decideUnreserved)
        case .fetch, .renew, .validate, .release: false
        }
    }

    private func holds(_ ticket: Version, _ replica: Replica, unless defect: Defect) -> Bool {
        reservations.reservation(ticket, of: replica) != nil
            || has(defect) && !lockTable.hasStoredLock(at: replica.onlySlot, replica)
    }

    /// - Precondition: the step is not stale.
    func compute(_ step: CrossSlotStep, as request: RequestID?, _ version: Version, _ replica: Replica) -> Computation {
        let draft: Draft = writeSets.begin(version, in: replica.onlySlot, of: replica).draft
        defer { draft.end() }
        var answer: WriteAnswer = .refused(.interrupted)
        switch step {
        case .prepare(let ticket, let home, let effects):
            if prepare(effects, under: SlotLock.ID(slot: replica.onlySlot, version: ticket), home: home, replica, draft) {
                backupCuts.raise(CutMark(number: effects.cut), in: draft)
                answer = .written()
            }
        case .decide(let ticket, let effects, let others, let reply):
            guard decide(effects, under: SlotLock.ID(slot: replica.onlySlot, version: ticket), others, replica, draft) else {
                break
            }
            backupCuts.raise(CutMark(number: effects.cut), in: draft)
            answer = .written(reply.map { .reply($0) } ?? .none)
            if let request, let reply { executor.keepIfLong(reply, to: request) }
        case .fetch, .renew, .validate, .release: break
        }
        writeSets.finish(of: replica)
        return Computation(change: draft.change, answer: answer)
    }

    private func prepare(_ effects: SlotEffects, under id: SlotLock.ID, home: SlotLock.ID, _ replica: Replica, _ draft: Draft)
        -> Bool
    {
        if !effects.isStaged || reservations.reservation(id.version, of: replica) != nil {
            var lock: SlotLock = SlotLock(id, home: home, for: nil)
            lock.intent = effects.isStaged ? .staged : .changes(effects.changes)
            slotLocks.put(lock, in: draft, of: replica)
            lockTable.reservation(in: replica)?.onPrepared()
        } else if slotLocks.openLock(id.version, of: replica)?.intent != .staged {
            return false
        }
        if effects.isStaged {
            for change in StagedEffect.staging(effects.changes, in: id.slot, at: draft.version) { draft.make(change) }
        }
        lockTable.reservation(in: replica)?.add(effects.events, at: now)
        return true
    }

    private func decide(
        _ effects: SlotEffects, under id: SlotLock.ID, _ others: [SlotLock.ID], _ replica: Replica, _ draft: Draft
    )
        -> Bool
    {
        if effects.isStaged {
            guard let lock = slotLocks.openLock(id.version, of: replica) else { return false }
            _ = slotLocks.end(lock, as: .committed, replica, draft)
        } else {
            for change in effects.changes { draft.make(change) }
            draft.events? += effects.events
            reservations.end(id.version, of: replica)
        }
        slotLocks.recordDecision(of: id, others: others, in: draft)
        return true
    }

    /// Commits or aborts the lock of a transaction.
    /// - Returns: true if this write removes the lock. Staged effects are resolved later, like those of a long command.
    func end(_ intent: SlotLock.Intent, of lock: SlotLock, _ replica: Replica, _ draft: Draft) -> Bool {
        if lock.state == .committed { draft.events? += lockTable.reservation(in: replica)?.events ?? [] }
        reservations.end(lock.id.version, of: replica)
        guard case .changes(let changes) = intent else {
            draft.put(SlotLock.name(in: replica.onlySlot)) { $0.write(lock) }
            slotLocks.noteEnding(in: replica.onlySlot)
            return false
        }
        if lock.state == .committed { for change in changes { draft.make(change) } }
        draft.make(LogEntry.KeyedChange(key: SlotLock.name(in: replica.onlySlot), change: .delete))
        lockTable.noteUnlock(at: draft.version, in: replica)
        slotLocks.noteUnlocked(replica)
        return true
    }
}

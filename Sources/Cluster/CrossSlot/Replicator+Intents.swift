import TorcEngine
import TorcModel

/// The steps of a cross-slot transaction that write, at a slot's leader.
///
/// Invariants: a slot is prepared, and a home decides, only under the reservation that the transaction has read it under. A home that
/// has lost its reservation can therefore never decide, and may tell the other slots so without a record of its own.
extension Replicator {
    /// True if the step names a reservation that is lost. It need not be logged, since the reservation never returns.
    func isStale(_ step: CrossSlotStep, _ replica: Replica) -> Bool {
        switch step {
        case .prepare(let ticket, _, let effects): !effects.isStaged && !holds(ticket, replica, unless: .prepareUnreserved)
        case .decide(let ticket, let effects, _, _): !effects.isStaged && !holds(ticket, replica, unless: .decideUnreserved)
        case .fetch, .renew, .validate, .release: false
        }
    }

    private func holds(_ ticket: Version, _ replica: Replica, unless defect: Defect) -> Bool {
        reservation(ticket, of: replica) != nil || has(defect) && !hasLock(replica)
    }

    /// - Precondition: the step is not stale.
    func compute(_ step: CrossSlotStep, as request: RequestID?, _ version: Version, _ replica: Replica) -> Computation {
        let draft: Draft = beginDraft(version, of: replica).draft
        defer { draft.end() }
        var answer: WriteAnswer = .refused(.interrupted)
        switch step {
        case .prepare(let ticket, let home, let effects):
            if prepare(effects, under: SlotLock.ID(slot: replica.slot, version: ticket), home: home, replica, draft) {
                raise(CutMark(number: effects.cut), in: draft)
                answer = .written()
            }
        case .decide(let ticket, let effects, let others, let reply):
            guard decide(effects, under: SlotLock.ID(slot: replica.slot, version: ticket), others, replica, draft) else { break }
            raise(CutMark(number: effects.cut), in: draft)
            answer = .written(reply.map { .reply($0) } ?? .none)
            if let request, let reply { keepIfLong(reply, to: request) }
        case .fetch, .renew, .validate, .release: break
        }
        finishDraft(of: replica)
        return Computation(change: draft.change, answer: answer)
    }

    private func prepare(_ effects: SlotEffects, under id: SlotLock.ID, home: SlotLock.ID, _ replica: Replica, _ draft: Draft)
        -> Bool
    {
        if !effects.isStaged || reservation(id.version, of: replica) != nil {
            var lock: SlotLock = SlotLock(id, home: home, for: nil)
            lock.intent = effects.isStaged ? .staged : .changes(effects.changes)
            put(lock, in: draft, of: replica)
            replica.leadership?.reservation?.isPrepared = true
        } else if openLock(id.version, of: replica)?.intent != .staged {
            return false
        }
        if effects.isStaged {
            for change in StagedEffect.staging(effects.changes, in: id.slot, at: draft.version) { draft.make(change) }
        }
        replica.leadership?.reservation?.events += effects.events
        replica.leadership?.reservation?.heardAt = now
        return true
    }

    private func decide(
        _ effects: SlotEffects, under id: SlotLock.ID, _ others: [SlotLock.ID], _ replica: Replica, _ draft: Draft
    )
        -> Bool
    {
        if effects.isStaged {
            guard let lock = openLock(id.version, of: replica) else { return false }
            _ = end(lock, as: .committed, replica, draft)
        } else {
            for change in effects.changes { draft.make(change) }
            draft.events? += effects.events
            endReservation(id.version, of: replica)
        }
        recordDecision(of: id, others: others, in: draft)
        return true
    }

    /// Commits or aborts the lock of a transaction.
    /// - Returns: whether the lock goes with this write. Staged effects are worked off as those of a long command are.
    func end(_ intent: SlotLock.Intent, of lock: SlotLock, _ replica: Replica, _ draft: Draft) -> Bool {
        if lock.state == .committed { draft.events? += replica.leadership?.reservation?.events ?? [] }
        endReservation(lock.id.version, of: replica)
        guard case .changes(let changes) = intent else {
            draft.put(SlotLock.name(in: replica.slot)) { $0.write(lock) }
            locks.noteEnding(replica.slot, now: now)
            return false
        }
        if lock.state == .committed { for change in changes { draft.make(change) } }
        draft.make(LogEntry.KeyedChange(key: SlotLock.name(in: replica.slot), change: .delete))
        replica.leadership?.unlockedAt = draft.version
        noteUnlocked(replica)
        return true
    }
}

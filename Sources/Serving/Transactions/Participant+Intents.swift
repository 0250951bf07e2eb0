import TorcDefects
import TorcEngine
import TorcModel
import TorcReplication

/// The steps of a cross-slot transaction that write, at a slot's leader.
///
/// Invariants: a slot is prepared, and a home decides, only under the reservation that the transaction has read it under. A home that
/// has lost its reservation can therefore never decide, and may tell the other slots so without a record of its own.
extension Participant {
    /// True if the step can never succeed, for example because its reservation is lost. It need not be logged then.
    func isStale(_ step: CrossSlotStep, in slot: Slot, _ replica: Replica) -> Bool {
        switch step {
        case .prepare(let ticket, _, let effects):
            effects.isStaged
                ? isTooLate(effects, replica) || !mayStage(ticket, in: slot, replica)
                : isTooLate(effects, replica) || !holds(ticket, in: slot, replica, unless: .prepareUnreserved)
        case .decide(let ticket, let effects, _, _):
            !effects.isStaged && (isTooLate(effects, replica) || !holds(ticket, in: slot, replica, unless: .decideUnreserved))
        case .markCut(let ticket, _): reservations.reservation(ticket, in: slot) == nil
        case .fetch, .renew, .validate, .release, .bundle: false
        }
    }

    private func isTooLate(_ effects: SlotEffects, _ replica: Replica) -> Bool { backupCuts.hasPassed(cut: effects.cut, replica) }

    private func holds(_ ticket: Version, in slot: Slot, _ replica: Replica, unless defect: Defect) -> Bool {
        reservations.reservation(ticket, in: slot) != nil || has(defect) && !lockTable.hasStoredLock(at: slot, replica)
    }

    /// Staged effects need the slot's one `SlotLock`. In a ring of one shard that would stand for a database.
    private func mayStage(_ ticket: Version, in slot: Slot, _ replica: Replica) -> Bool {
        reservations.reservation(ticket, in: slot) == nil
            || !replica.spansRing && !lockTable.isLocked(at: slot, replica)
    }

    /// - Precondition: the step is not stale.
    func compute(_ step: CrossSlotStep, as request: RequestID?, in slot: Slot, _ version: Version, _ replica: Replica)
        -> Computation
    {
        let draft: Draft = writeSets.begin(version, in: slot, of: replica).draft
        defer { draft.end() }
        var answer: WriteAnswer = .refused(.interrupted)
        switch step {
        case .prepare(let ticket, let home, let effects):
            if prepare(effects, under: SlotLock.ID(slot: slot, version: ticket), home: home, replica, draft) {
                answer = .written()
            }
        case .decide(let ticket, let effects, let others, let reply):
            guard decide(effects, under: SlotLock.ID(slot: slot, version: ticket), others, replica, draft) else { break }
            answer = .written(reply.map { .reply($0) } ?? .none)
            if let request, let reply { executor.keepIfLong(reply, to: request) }
        case .markCut(let ticket, let number):
            backupCuts.note(Cut(number: number))
            backupCuts.raise(CutMark(number: number), in: draft, replica)
            // A cold mark makes the step run again.
            if !cold.hasMissed { reservations.release(ticket, in: slot, replica) }
            answer = .written()
        case .fetch, .renew, .validate, .release, .bundle: break
        }
        writeSets.finish(of: replica)
        return Computation(change: draft.change, answer: answer)
    }

    private func prepare(_ effects: SlotEffects, under id: SlotLock.ID, home: SlotLock.ID, _ replica: Replica, _ draft: Draft)
        -> Bool
    {
        let isFirst: Bool = !effects.isStaged || reservations.reservation(id.version, in: id.slot) != nil
        guard isFirst || slotLocks.openLock(id, replica)?.intent == .staged else { return false }
        backupCuts.raise(CutMark(number: effects.cut), in: draft, replica)
        let held: Reservation? = reservations.holder(id.version, in: id.slot)
        if isFirst {
            var lock: SlotLock = SlotLock(id, home: home)
            lock.intent = effects.isStaged ? .staged : .changes(effects.changes)
            slotLocks.put(lock, in: draft, of: replica)
            held?.onPrepared()
        }
        if effects.isStaged {
            for change in StagedEffect.staging(effects.changes, in: id.slot, at: draft.version) { draft.make(change) }
        }
        held?.add(events(of: effects, in: id.slot), at: now)
        return true
    }

    private func decide(
        _ effects: SlotEffects, under id: SlotLock.ID, _ others: [SlotLock.ID], _ replica: Replica, _ draft: Draft
    ) -> Bool {
        if effects.isStaged {
            guard let lock = slotLocks.openLock(id, replica) else { return false }
            lockSteps.end(lock, as: .committed, replica, draft)
        } else {
            for change in effects.changes { draft.make(change) }
            draft.events? += events(of: effects, in: id.slot)
            reservations.end(reservations.holder(id.version, in: id.slot), replica)
        }
        backupCuts.raise(CutMark(number: effects.cut), in: draft, replica)
        slotLocks.recordDecision(of: id, others: others, in: draft)
        return true
    }

    private func events(of effects: SlotEffects, in slot: Slot) -> [NameEvent] {
        effects.events.map { NameEvent(kind: $0.kind, name: $0.name, slot: slot) }
    }

}

import TorcEngine
import TorcModel
import TorcReplication
import TorcRequests

/// The steps that write under a reservation, without ending a transaction: staging its effects, and marking a cut.
///
/// Invariant: effects are staged only while their reservation lasts. `LongCommands.settled` discards them once that has ended, unless a
/// vote has taken it over.
extension Participant {
    /// True if the step can never succeed, for example because its reservation is lost. It need not be logged then.
    func isStale(_ step: CrossSlotStep, in slot: Slot, _ replica: Replica) -> Bool {
        switch step {
        case .stage(let ticket, _): reservations.reservation(ticket, in: slot) == nil || !mayStage(ticket, in: slot, replica)
        case .markCut(let ticket, _): reservations.reservation(ticket, in: slot) == nil
        case .fetch, .renew, .validate, .release, .bundle: false
        }
    }

    /// Staged effects need the slot's one `SlotLock`. In a ring of one shard that would stand for a database.
    private func mayStage(_ ticket: Version, in slot: Slot, _ replica: Replica) -> Bool {
        replica.isPartial && (!lockTable.isLocked(at: slot, replica) || slotLocks.lock(at: slot)?.id.version == ticket)
    }

    /// - Precondition: the step is not stale.
    func compute(_ step: CrossSlotStep, in slot: Slot, _ version: Version, _ replica: Replica) -> Computation {
        let draft: Draft = writeSets.begin(version, in: slot, of: replica).draft
        defer { draft.end() }
        switch step {
        case .stage(let ticket, let effects):
            if !lockTable.hasStoredLock(at: slot, replica) {
                let id: SlotLock.ID = SlotLock.ID(slot: slot, version: ticket)
                draft.make(SlotLock(id, home: id).change)
            }
            // The pieces are resolved from the table, so that must wait for this one.
            lockTable.noteLock(version, at: slot, replica)
            for change in StagedEffect.staging(effects.changes, in: slot, at: version) { draft.make(change) }
        case .markCut(let ticket, let number):
            backupCuts.note(Cut(number: number))
            backupCuts.raise(CutMark(number: number), in: draft, replica)
            // A cold mark makes the step run again.
            if !cold.hasMissed { reservations.release(ticket, in: slot, replica) }
        case .fetch, .renew, .validate, .release, .bundle: break
        }
        writeSets.finish(of: replica)
        return Computation(change: draft.change, answer: .written())
    }
}

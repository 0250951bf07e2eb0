import TorcEngine
import TorcModel

/// A lock that is committed or aborted needs no other slot any more: its primary works it off, a piece with each write.
///
/// Invariants: how far that has come stands in the lock, so the next primary goes on; each key goes from its old value to its new one
/// in one write, so a read at `one` finds either.
extension Replicator {
    /// - Returns: whether the lock goes with this write.
    func end(_ lock: SlotLock, as state: SlotLock.State, _ replica: Replica, _ draft: Draft) -> Bool {
        var (lock, budget) = (lock, WalkBudget(settings))
        lock.state = state
        if let intent = lock.intent { return end(intent, of: lock, replica, draft) }
        if state == .committed { markRelocation(in: draft, isCommit: true) }
        locks.noteEnding(replica.slot, now: now)
        return workOff(lock, replica, draft, &budget)
    }

    /// What waits for the slot goes on at the end of the turn.
    func noteUnlocked(_ replica: Replica) {
        if procedures.waiters.areAny(in: replica.slot) { procedures.waiters.hurry() }
        if replica.leadership?.held.isEmpty == false { locks.noteFreed(now: now) }
    }

    func workOffLocks() {
        let ending: (slots: SlotSet, isAnyFreed: Bool) = locks.takeEnding()
        var (budget, isAnyFree) = (WalkBudget(settings), ending.isAnyFreed)
        for replica in ending.slots.map(replica) where replica.leadership != nil {
            if !hasLock(replica) {
                isAnyFree = true
                continue
            }
            if !budget.isSpent, replica.log.pendingCount < Self.stagedEntriesMax {
                // Where it is not this primary's to do now, `LockWatch` brings it up again.
                guard replica.leadership?.phase == .open, replica.isTrusted, !replica.isSealed, !replica.isDisputed else {
                    continue
                }
                if let lock = lock(of: replica).map({ settled($0, in: replica) }), lock.state != .open {
                    if lock.relocation == nil {
                        workOffEffects(under: lock, replica)
                    } else {
                        workOffRelocation(lock, replica, &budget)
                    }
                    guard failure == nil else { return }
                } else if replica.log.pendingCount == 0 {
                    continue
                }
            }
            locks.noteEnding(replica.slot, now: now)
        }
        if isAnyFree { takeUpProcedures() }
    }

    private func workOffRelocation(_ lock: SlotLock, _ replica: Replica, _ budget: inout WalkBudget) {
        guard replica.log.pendingCount == 0, let version = replica.log.position.next(in: replica.epoch) else { return }
        let draft = beginDraft(version, of: replica).draft
        _ = workOff(lock, replica, draft, &budget)
        finishDraft(of: replica)
        let change = draft.change
        draft.end()
        if failure == nil, !integrity.stopIfCorrupt(replica) { enterOwn(change, version, in: replica) }
    }

    /// - Returns: whether that was all.
    private func workOff(_ lock: SlotLock, _ replica: Replica, _ draft: Draft, _ budget: inout WalkBudget) -> Bool {
        var lock = lock
        while let range = lock.ranges.dropFirst(Int(lock.rangesDone)).first {
            // A walk does not see what is pending.
            guard !budget.isSpent, replica.log.pendingCount == 0 else {
                draft.put(SlotLock.name(in: replica.slot)) { $0.write(lock) }
                return false
            }
            var names: [[UInt8]] = []
            lock.after = walk(range, after: lock.after, of: replica, &budget) { names.append(Array($0.key)) }
            if lock.after == nil { lock.rangesDone += 1 }
            for name in names {
                if range == .space(.staged) { draft.unstage(name, by: lock) } else { draft.vacate(name, by: lock) }
            }
        }
        draft.remove(draft.entry(SlotLock.name(in: replica.slot)))
        return true
    }
}

extension Draft {
    /// A key that has gone elsewhere, unless another is about to take its place.
    fileprivate func vacate(_ name: [UInt8], by lock: SlotLock) {
        guard let database = Database(of: name, in: slot),
            !entry(Relocation.Place(database.key(of: name), in: database).stagedName).isThere
        else { return }
        remove(entry(name))
        if case .move = lock.relocation { note(.moveFrom, of: entry(name)) }
    }

    fileprivate func unstage(_ name: [UInt8], by lock: SlotLock) {
        let staged = copy(of: entry(name))
        remove(entry(name))
        guard lock.state == .committed,
            let place = Relocation.Place(stagedAs: name, in: slot, layout: lock.relocation?.layout ?? .sharded)
        else { return }
        let target = place.name.withUnsafeBytes(unread)
        // It has expired on its way.
        guard let staged else { return remove(target) }
        put(staged.content, expiry: staged.expiry, at: target)
        if case .swap = lock.relocation { return }
        note(.new, of: target)
        if case .move = lock.relocation { note(.moveTo, of: target) } else { note(.copyTo, of: target) }
    }
}

import TorcEngine
import TorcModel
import TorcReplication

/// Resolves a committed or aborted lock, one piece with each write. The leader needs no other slot for this.
///
/// Invariants: the lock records the progress, so the next leader can resume. Each key goes from its old value to its new one in a
/// single write, so a read at `one` finds one or the other.
extension SlotLocks {
    /// - Returns: true if this write removes the lock.
    func end(_ lock: SlotLock, as state: SlotLock.State, _ replica: Replica, _ draft: Draft) -> Bool {
        var (lock, budget) = (lock, WalkBudget(service.settings))
        lock.state = state
        if let intent = lock.intent { return participant.end(intent, of: lock, replica, draft) }
        if state == .committed { backupCuts.markRelocation(in: draft, replica, isCommit: true) }
        noteEnding(in: lock.id.slot)
        return resolve(lock, replica, draft, &budget)
    }

    func resolveRelocation(_ lock: SlotLock, _ replica: Replica, _ budget: inout WalkBudget) {
        guard isSettled(lock.id.slot, replica), let version = replica.nextVersion else { return }
        let draft = writeSets.begin(version, in: lock.id.slot, of: replica).draft
        _ = resolve(lock, replica, draft, &budget)
        propose(draft, in: replica)
    }

    /// - Returns: true if the lock is fully resolved.
    private func resolve(_ lock: SlotLock, _ replica: Replica, _ draft: Draft, _ budget: inout WalkBudget) -> Bool {
        var lock = lock
        defer { noteWrite(draft, replica) }
        while let range = lock.ranges.dropFirst(Int(lock.rangesDone)).first {
            // A walk does not see pending writes.
            guard !budget.isSpent, isSettled(lock.id.slot, replica) else {
                draft.put(SlotLock.name(in: lock.id.slot)) { $0.write(lock) }
                return false
            }
            var names: [[UInt8]] = []
            lock.after = keyspace.walk(range, after: lock.after, in: lock.id.slot, &budget) { names.append(Array($0.key)) }
            if lock.after == nil { lock.rangesDone += 1 }
            for name in names {
                if range == .space(.staged) { draft.unstage(name, by: lock) } else { draft.vacate(name, by: lock) }
            }
        }
        draft.remove(draft.entry(SlotLock.name(in: lock.id.slot)))
        return true
    }
}

extension Draft {
    /// Removes a key that has moved away, unless a staged key is about to replace it.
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
            let location = Relocation.Place(stagedAs: name, in: slot, layout: lock.relocation?.layout ?? .sharded)
        else { return }
        let target = location.name.withUnsafeBytes(unread)
        // The key expired in transit.
        guard let staged else { return remove(target) }
        put(staged.content, expiry: staged.expiry, at: target)
        if case .swap = lock.relocation { return }
        note(.new, of: target)
        if case .move = lock.relocation { note(.moveTo, of: target) } else { note(.copyTo, of: target) }
    }
}

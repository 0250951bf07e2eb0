import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcStore

/// Takes, decides and removes the stored locks of transactions and long commands (docs/design/cross-slot.md).
///
/// Invariants: from a lock's append to the commit of its removal, the leader admits only steps to its slot and does no upkeep there.
/// The exception is a transaction's *intent*, which holds only its keys (`KeyLocks`). A lock leaves `open` once,
/// and a step acts only through the open lock that it names. A corrupt lock or decision is never acted on, because the home may have
/// committed: the slot stays locked until the record is repaired.
package final class SlotLocks: ServingPart {
    /// Slots that may have a lock or a decision. A new leader rebuilds this state from the stored records.
    private var watch: LockWatch = LockWatch()
    /// Slots whose lock is committed or aborted, but not resolved yet.
    private var ending: SlotSet = SlotSet()
    /// True if requests wait for a shard that has become free.
    private(set) var isAnyFreed: Bool = false
    /// When `resolveLocks` is due; nil if it has no work.
    private(set) var nextStepAt: Instant?
    private lazy var relocations: StoredRelocations = attached(StoredRelocations(replicator))

    /// The lock after all writes in the log. Also nil if it is corrupt (`hasCorruptEntry`).
    /// - Parameter withChanges: whether to decode a transaction's changes. Only its commit needs them, and decoding is costly.
    func lock(at slot: Slot, withChanges: Bool = false) -> SlotLock? {
        lockTable.hasStoredLock(at: slot, replica(slot))
            ? lock(named: SlotLock.name(in: slot), in: slot, withChanges: withChanges) : nil
    }

    private func lock(named name: [UInt8], in slot: Slot, withChanges: Bool) -> SlotLock? {
        guard let entry = keyspace.latestEntry(name, in: slot) else { return nil }
        return decodeLock(
            entry, tableName: keyspace.lastPending(of: name, in: slot) == nil ? name : nil, withChanges: withChanges, in: slot)
    }

    /// - Parameter tableName: nil if the entry is pending.
    private func decodeLock(_ entry: Entry, tableName: [UInt8]?, withChanges: Bool, in slot: Slot) -> SlotLock? {
        var reader: ByteReader = ByteReader(entry.value)
        let isIntact: Bool = tableName?.withUnsafeBytes { store.isCorrupt($0, in: slot) } != true
        if isIntact, let lock = try? SlotLock(from: &reader, withChanges: withChanges), lock.id.slot == slot { return lock }
        if has(.abortCorruptLocks) {
            let id = SlotLock.ID(slot: slot, version: entry.version)
            return SlotLock(id, home: id)
        }
        integrity.noteCorruptEntry(in: replica(slot))
        return nil
    }

    /// The open lock or intent with that id.
    func openLock(_ id: SlotLock.ID, _ replica: Replica) -> SlotLock? {
        let intent: SlotLock? =
            id.version.isTicket ? lock(named: id.nameOfIntent, in: id.slot, withChanges: true) : nil
        return (intent ?? lock(at: id.slot, withChanges: true)).flatMap { $0.id == id && $0.state == .open ? $0 : nil }
    }

    /// False if the write that prepared the reservation was discarded.
    func isStored(_ held: Reservation) -> Bool {
        let name: [UInt8] = SlotLock.ID(slot: held.slot, version: held.ticket).nameOfIntent
        return lockTable.hasStoredLock(at: held.slot, replica(held.slot)) || keyspace.latestEntry(name, in: held.slot) != nil
    }

    /// Enters the stored locks and intents of the shard into the `LockTable`. Call this before the shard serves or resumes.
    func restoreLocks(of replica: Replica) {
        guard replica.leadership != nil, replica.isTrusted else { return }
        replica.forEachSlot { slot in
            let spaces: Tally.Spaces = replica.tally(of: slot).spaces
            if spaces.locks > 0 { lockTable.noteLocked(slot, replica) }
            if spaces.decisions > 0 { service.votes.restore(in: slot, of: replica) }
            guard spaces.decisions > 0, !has(.forgetIntents) else { return }
            for id in storedIntents(in: slot) where reservations.holder(id.version, in: slot) == nil {
                guard case .changes(let changes) = lock(named: id.nameOfIntent, in: slot, withChanges: true)?.intent else {
                    continue
                }
                reservations.restore(id, locking: changes.map(\.key), replica)
            }
            noticeLock(in: slot)
        }
        integrity.stopIfCorrupt(replica)
    }

    private func storedIntents(in slot: Slot) -> [SlotLock.ID] {
        var (found, after): ([SlotLock.ID], [UInt8]?) = ([], nil)
        repeat {
            var budget: WalkBudget = WalkBudget(service.settings)
            after = keyspace.walk(.space(.intents), after: after, in: slot, &budget) {
                found.append(Self.id(named: $0.key, in: slot))
            }
        } while after != nil
        return found
    }

    private static func id(named name: UnsafeRawBufferPointer, in slot: Slot) -> SlotLock.ID {
        SlotLock.ID(slot: slot, version: Version(rawValue: name.dropFirst(Space.prefixBytes).reduce(0) { $0 << 8 | UInt64($1) }))
    }

    /// Called for each slot once a second, and whenever a request has to wait for the slot.
    func noticeLock(in slot: Slot) {
        guard case let replica = replica(slot), replica.leadership != nil else { return }
        if lockTable.hasStoredLock(at: slot, replica) || replica.tally(of: slot).spaces.decisions > 0
            || lockTable.reservations(in: slot).contains(where: \.isPrepared)
        {
            watch.notice(slot)
        }
    }

    package var hasLocks: Bool { !watch.isEmpty }

    /// Reports the decisions and open locks in the slots led here whose coordinator has been silent for `failoverAfter`. Of many
    /// locks that wait for their homes, each call reports only some (`LockWatch`).
    package func findAbandoned(decision: (_ home: SlotLock.ID, _ others: [SlotLock.ID]) -> Void, lock onLock: (SlotLock) -> Void)
    {
        for slot in watch.takeSlotsToCheck() {
            let (replica, previous): (Replica, [Version: Instant]) = (replica(slot), watch.takeTimes(in: slot))
            noticeLock(in: slot)
            guard admission.isClear(replica, .forLockRecovery) else { continue }
            var isHome: Bool = false
            defer { if !isHome { watch.rest(slot) } }
            // A transaction takes milliseconds, and neither asking its home nor announcing its decision can do harm.
            func isAbandoned(_ id: SlotLock.ID, isAborted: Bool = false) -> Bool {
                let heardAt: Instant = previous[id.version] ?? now
                watch.set(id, heardAt: heardAt)
                let timeout: Duration = settings.failoverAfter + (id.version.isTicket ? replicator.sizeAllowance.span : .zero)
                return now.since(heardAt) >= (id.version.isTicket && !isAborted ? timeout / 8 : timeout)
            }
            for (home, others) in decisions(in: slot, replica) {
                isHome = true
                if isAbandoned(home) { decision(home, others) }
            }
            for held in lockTable.reservations(in: slot) where held.isPrepared {
                let name: [UInt8] = SlotLock.ID(slot: slot, version: held.ticket).nameOfIntent
                if let intent = lock(named: name, in: slot, withChanges: false), isAbandoned(intent.id) { onLock(intent) }
            }
            guard let lock = lock(at: slot).flatMap(longCommands.settled) else { continue }
            if lock.home == lock.id { isHome = true }
            if lock.state != .open {
                noteEnding(in: slot)
            } else if !lock.isOfLongCommand, isAbandoned(lock.id, isAborted: lock.home == lock.id) {
                onLock(lock)
            }
        }
    }

    /// Has the next `findAbandoned` check every slot, since a home has ended that may have more locks here.
    package func checkAllSoon() { watch.wakeAll() }

    // MARK: Resolving

    /// Schedules the resolution of a lock that is committed or aborted.
    func noteEnding(in slot: Slot) {
        ending.insert(slot)
        nextStepAt = nextStepAt ?? now + .milliseconds(1)
    }

    /// Resumes the slot's waiting requests at the end of the turn.
    func noteUnlocked(_ slot: Slot, _ replica: Replica) {
        if blockedClients.areAny(in: slot) { blockedClients.retryDeferred() }
        if admission.hasWaiting(for: slot, in: replica) { (isAnyFreed, nextStepAt) = (true, now) }
        if lockDrain.isUnderWay(in: replica) { replicator.attend(replica) }
    }

    func resolveLocks() {
        nextStepAt = nil
        var (budget, isAnyFree) = (WalkBudget(service.settings), exchange(&isAnyFreed, with: false))
        for slot in ending.take() {
            guard case let replica = replica(slot), replica.leadership != nil else { continue }
            if !lockTable.hasStoredLock(at: slot, replica) {
                isAnyFree = true
                continue
            }
            if !budget.isSpent, longCommands.hasRoomForPiece(at: slot, replica) {
                // If the leader cannot resolve the lock now, `LockRecovery` will schedule it again.
                guard admission.isClear(replica, .forUnlocking) else {
                    continue
                }
                guard let lock = lock(at: slot).flatMap(longCommands.settled), lock.state != .open else { continue }
                if lock.relocation == nil {
                    longCommands.resolveEffects(under: lock, replica)
                } else {
                    relocations.resolve(lock, replica, &budget)
                }
                guard failure == nil else { return }
            }
            noteEnding(in: slot)
        }
        if isAnyFree { admission.resumeBlocked() }
    }

    // MARK: Steps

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
            guard let lock = openLock(id(version), replica) else { return nil }
            end(lock, as: .committed, replica, draft)
        case .abort(let version):
            reservations.release(version, in: slot, replica)
            guard let lock = openLock(id(version), replica) else { return nil }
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
            return noteEnding(in: slot)
        }
        if state == .committed { for change in changes { draft.make(change) } }
        // An intent from a data format before 18 may hold the whole slot.
        let holdsSlot: Bool = self.lock(at: slot)?.id == lock.id
        draft.make(LogEntry.KeyedChange(key: holdsSlot ? SlotLock.name(in: slot) : lock.id.nameOfIntent, change: .delete))
        noteUnlocked(slot, replica)
    }

    func put(_ lock: SlotLock, in draft: Draft, of replica: Replica) {
        if case .changes = lock.intent {
            draft.put(lock.id.nameOfIntent) { $0.write(lock) }
        } else {
            draft.put(SlotLock.name(in: draft.slot)) { $0.write(lock) }
            lockTable.noteLock(draft.version, at: draft.slot, replica)
        }
        watch.wake(draft.slot)
    }

    func recordDecision(of home: SlotLock.ID, others: [SlotLock.ID], in draft: Draft) {
        if !others.isEmpty, !has(.forgetDecisions) { draft.put(home.nameOfDecision) { $0.write(others) } }
    }

    /// Says how the lock stands. Reads the table only, since pending writes may never commit.
    func answer(about id: SlotLock.ID, isDriver: Bool, _ replica: Replica) -> Outcome {
        if isDriver { watch.renew(id, at: now) }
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
        if let entry, decodeLock(entry, tableName: SlotLock.name(in: id.slot), withChanges: false, in: id.slot)?.id == id {
            return .locked
        }
        return keyspace.tableEntry(id.nameOfDecision, in: id.slot) == nil ? .gone : .decided
    }

    /// The committed decision records, as many as fit in one `WalkBudget`.
    private func decisions(in slot: Slot, _ replica: Replica) -> [(home: SlotLock.ID, others: [SlotLock.ID])] {
        guard replica.tally(of: slot).spaces.decisions > 0 else { return [] }
        var (found, budget) = ([(SlotLock.ID, [SlotLock.ID])](), WalkBudget(service.settings))
        _ = keyspace.walk(.space(.decisions), after: nil, in: slot, &budget) {
            var reader = ByteReader(Array($0.value))
            guard integrity.verify($0.key, in: slot),
                let others: [SlotLock.ID] = try? reader.readArray(elementBytesMin: SlotLock.ID.wireBytes)
            else { return integrity.noteCorruptEntry(in: replica) }
            found.append((Self.id(named: $0.key, in: slot), others))
        }
        return found
    }
}

extension Draft {
    func put(_ name: [UInt8], in other: Slot? = nil, _ write: (inout ByteWriter) -> Void) {
        var writer = ByteWriter()
        write(&writer)
        edit(unread(name, in: other ?? slot), as: .plain, count: writer.bytes.count).copyBytes(from: writer.bytes)
    }
}

import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// Takes, decides and removes the stored locks of relocations and transactions (docs/design/relocation.md).
///
/// Invariants: from a lock's append to the commit of its removal, the leader admits only steps and does no upkeep. A lock leaves `open` once,
/// and a step acts only through the open lock that it names. A corrupt lock or decision is never acted on, because the home may have
/// committed: the slot stays locked until the record is repaired.
package final class SlotLocks: ServingPart {
    /// Slots that may have a lock or a decision. A new leader rebuilds this state from the stored records.
    private var slots: SlotSet = SlotSet()
    /// Slots whose lock is committed or aborted, but not resolved yet.
    private var ending: SlotSet = SlotSet()
    /// True if requests wait for a shard that has become free.
    private var isAnyFreed: Bool = false
    /// When each lock or decision was first seen here, or last renewed by its driver.
    private var heardAt: [SlotLock.ID: Instant] = [:]
    /// When `resolveLocks` is due; nil if it has no work.
    private(set) var nextStepAt: Instant?

    /// The lock after all writes in the log. Also nil if it is corrupt (`hasCorruptEntry`).
    /// - Parameter withChanges: whether to decode a transaction's changes. Only its commit needs them, and decoding is costly.
    func lock(at slot: Slot, withChanges: Bool = false) -> SlotLock? {
        guard lockTable.hasStoredLock(at: slot, replica(slot)), case let name = SlotLock.name(in: slot),
            let entry = keyspace.latestEntry(name, in: slot)
        else { return nil }
        return decodeLock(entry, isFromTable: keyspace.lastPending(of: name, in: slot) == nil, withChanges: withChanges, in: slot)
    }

    func lock(of replica: Replica, withChanges: Bool = false) -> SlotLock? {
        lock(at: replica.onlySlot, withChanges: withChanges)
    }

    private func decodeLock(_ entry: Entry, isFromTable: Bool, withChanges: Bool, in slot: Slot) -> SlotLock? {
        var reader = ByteReader(entry.value)
        let isIntact = !isFromTable || !SlotLock.name(in: slot).withUnsafeBytes { store.isCorrupt($0, in: slot) }
        if isIntact, let lock = try? SlotLock(from: &reader, withChanges: withChanges), lock.id.slot == slot { return lock }
        if has(.abortCorruptLocks) {
            let id = SlotLock.ID(slot: slot, version: entry.version)
            return SlotLock(id, home: id, for: .swap(.zero, .zero))
        }
        integrity.noteCorruptEntry(in: replica(slot))
        return nil
    }

    func openLock(_ version: Version, of replica: Replica) -> SlotLock? {
        lock(of: replica, withChanges: true).flatMap { $0.id.version == version && $0.state == .open ? $0 : nil }
    }

    /// Called for each slot once a second, and whenever a request has to wait for the slot.
    func noticeLock(in slot: Slot) {
        guard case let replica = replica(slot), replica.leadership != nil else { return }
        if lockTable.hasStoredLock(at: slot, replica) || replica.tally(of: slot).spaces.decisions > 0 { slots.insert(slot) }
    }

    package var hasLocks: Bool { !slots.isEmpty }

    /// Reports the decisions and open locks in the slots led here whose coordinator has been silent for `failoverAfter`.
    package func findAbandoned(decision: (_ home: SlotLock.ID, _ others: [SlotLock.ID]) -> Void, lock onLock: (SlotLock) -> Void)
    {
        let previous: [SlotLock.ID: Instant] = exchange(&heardAt, with: [:])
        // A transaction takes milliseconds, and neither asking its home nor announcing its decision can do harm.
        func isAbandoned(_ id: SlotLock.ID, isAborted: Bool = false) -> Bool {
            heardAt[id] = previous[id] ?? now
            let timeout: Duration = settings.failoverAfter + (id.version.isTicket ? replicator.sizeAllowance.span : .zero)
            return now.since(previous[id] ?? now) >= (id.version.isTicket && !isAborted ? timeout / 8 : timeout)
        }
        for slot in slots.take() {
            let replica: Replica = replica(slot)
            noticeLock(in: slot)
            guard admission.isClear(replica, .forLockRecovery) else { continue }
            for (home, others) in decisions(of: replica) where isAbandoned(home) { decision(home, others) }
            guard let lock = lock(at: slot).flatMap(longCommands.settled) else { continue }
            if lock.state != .open {
                noteEnding(in: slot)
            } else if !lock.isOfLongCommand, isAbandoned(lock.id, isAborted: lock.home == lock.id) {
                onLock(lock)
            }
        }
    }

    // MARK: Resolving

    /// Schedules the resolution of a lock that is committed or aborted.
    func noteEnding(in slot: Slot) {
        ending.insert(slot)
        nextStepAt = nextStepAt ?? now + .milliseconds(1)
    }

    /// Resumes the slot's waiting requests at the end of the turn.
    func noteUnlocked(_ replica: Replica) {
        if blockedClients.areAny(in: replica.onlySlot) { blockedClients.retryDeferred() }
        if !admission.waiting(in: replica).isEmpty { (isAnyFreed, nextStepAt) = (true, now) }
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
                if let lock = lock(at: slot).flatMap(longCommands.settled), lock.state != .open {
                    if lock.relocation == nil {
                        longCommands.resolveEffects(under: lock, replica)
                    } else {
                        resolveRelocation(lock, replica, &budget)
                    }
                    guard failure == nil else { return }
                } else if replica.isWide || replica.log.pendingCount == 0 {
                    continue
                }
            }
            noteEnding(in: slot)
        }
        if isAnyFree { admission.resumeBlocked() }
    }

    // MARK: Steps

    func compute(_ step: RelocationStep, _ version: Version, _ replica: Replica) -> Computation {
        let draft = writeSets.begin(version, in: replica.onlySlot, of: replica).draft
        defer { draft.end() }
        let answer = apply(step, replica, draft) ?? .refused(.interrupted)
        writeSets.finish(of: replica)
        return Computation(change: draft.change, answer: answer)
    }

    /// - Returns: nil if the slot's lock is not the one that the step expects.
    private func apply(_ step: RelocationStep, _ replica: Replica, _ draft: Draft) -> WriteAnswer? {
        switch step {
        case .whole, .read, .ask: return nil
        case .lock(let relocation, let home):
            if let held = lockTable.reservation(in: replica), !held.isPrepared { reservations.end(held.ticket, of: replica) }
            return lockTable.isLocked(at: replica.onlySlot, replica) ? nil : lock(replica, for: relocation, home: home, draft)
        case .stage(let version, let changes):
            guard openLock(version, of: replica) != nil else { return nil }
            for item in changes { if case .set = item.change { draft.make(item) } }
        case .commit(let version, let others):
            guard let lock = openLock(version, of: replica) else { return has(.decideWithoutTheLock) ? .written() : nil }
            recordDecision(of: lock.id, others: others, in: draft)
            return .written(number: end(lock, as: .committed, replica, draft) ? 0 : 1)
        case .abort(let version):
            reservations.release(version, of: replica)
            guard let lock = openLock(version, of: replica) else { return nil }
            _ = end(lock, as: .aborted, replica, draft)
        case .forget(let version): draft.remove(draft.entry(SlotLock.ID(slot: replica.onlySlot, version: version).nameOfDecision))
        }
        return .written()
    }

    private func lock(_ replica: Replica, for relocation: Relocation, home: SlotLock.ID?, _ draft: Draft) -> WriteAnswer {
        switch relocation {
        case .move(_, let target), .copy(_, let target, replaces: false):
            if target.slot == replica.onlySlot, draft.entry(target.name).isThere { return .conflict(.nothing) }
        case .copy, .swap: break
        }
        guard let size = size(of: relocation.sources(in: replica.onlySlot), replica, draft) else { return .conflict(.nothing) }
        guard !integrity.hasCorruptEntry(replica) else { return .refused(.interrupted) }
        let id = SlotLock.ID(slot: replica.onlySlot, version: draft.version)
        put(SlotLock(id, home: home ?? id, for: relocation), in: draft, of: replica)
        backupCuts.markRelocation(in: draft, isCommit: false)
        return .written(number: Int64(clamping: size))
    }

    func put(_ lock: SlotLock, in draft: Draft, of replica: Replica) {
        draft.put(SlotLock.name(in: replica.onlySlot)) { $0.write(lock) }
        lockTable.noteLock(draft.version, at: replica.onlySlot, replica)
        // Turn off the fast paths, which do not check for locks.
        replica.unsettle()
        noticeLock(in: replica.onlySlot)
    }

    func recordDecision(of home: SlotLock.ID, others: [SlotLock.ID], in draft: Draft) {
        if !others.isEmpty, !has(.forgetDecisions) { draft.put(home.nameOfDecision) { $0.write(others) } }
    }

    /// The approximate size; 0 only if there is no data. Nil if the single source key does not exist.
    private func size(of sources: [NameRange], _ replica: Replica, _ draft: Draft) -> UInt64? {
        let perKey = UInt64(Limits.relocationBytesPerKey)
        var keys: UInt64 = 0
        for source in sources {
            if case .name(let name) = source, case let entry = draft.entry(name) {
                return entry.isThere ? max(perKey, UInt64(entry.bytes.count), entry.head?.pageBytes ?? 0) : nil
            }
            keys &+=
                UInt64(replica.log.pendingCount)
                &+ (source == .space(nil)
                    ? replica.tally.keysOfZero : keyspace.unflushedKeys(of: Database(in: replica.onlySlot), in: replica.onlySlot))
        }
        let flushedBytes: UInt64 = min(
            keyspace.latestFlush(of: Database(in: replica.onlySlot), in: replica.onlySlot)?.bytes ?? 0, replica.bytes)
        return keys == 0 ? 0 : max(keys &* perKey, replica.bytes - flushedBytes)
    }

    /// Reads the table only, since pending writes may never commit.
    func read(_ step: RelocationStep, of replica: Replica) -> Outcome {
        let answer: SlotAnswer
        switch step {
        case .read(let version, let range, let after) where openLock(version, of: replica) != nil:
            var (entries, budget) = (EntryRun(), WalkBudget(service.settings))
            let verifies = integrity.verifiesData(of: replica) && !has(.relocateCorruptEntries)
            let next = keyspace.walk(range, after: after, in: replica.onlySlot, &budget) {
                if !verifies || integrity.verify($0.key, in: replica.onlySlot) { entries.append($0) }
            }
            // If the walk met only flushed keys, the piece has no last entry to say where it ended.
            answer = .piece(
                SlotPiece(
                    slot: replica.onlySlot, kind: entries.isEmpty && next != nil ? .nextNewer : .next, isLast: next == nil,
                    version: version, entries: entries, kept: KeptEntries(through: entries.isEmpty ? next : nil)))
        case .ask(let version, let isDriver):
            let id = SlotLock.ID(slot: replica.onlySlot, version: version)
            if isDriver, heardAt[id] != nil { heardAt[id] = now }
            answer = .count(standing(of: id, replica).rawValue)
        default: answer = .piece(nil)
        }
        guard !integrity.hasCorruptEntry(replica) else { return integrity.corruption(in: replica) }
        return failure == nil ? .answer(answer) : .unavailable(responder.failureReason)
    }

    private func standing(of id: SlotLock.ID, _ replica: Replica) -> RelocationStep.Standing {
        // A reservation may still be decided, and its decision may have entered the log since the question came.
        if id.version.isTicket, !has(.hideReservations),
            lockTable.reservation(in: replica)?.ticket == id.version
                || replica.lastPending(of: id.nameOfDecision, in: id.slot) != nil
        {
            return .locked
        }
        let entry = keyspace.tableEntry(SlotLock.name(in: id.slot), in: replica.onlySlot)
        if let entry, decodeLock(entry, isFromTable: true, withChanges: false, in: id.slot)?.id == id { return .locked }
        return keyspace.tableEntry(id.nameOfDecision, in: replica.onlySlot) == nil ? .gone : .decided
    }

    /// The committed decision records, as many as fit in one `WalkBudget`.
    private func decisions(of replica: Replica) -> [(home: SlotLock.ID, others: [SlotLock.ID])] {
        guard replica.tally.spaces.decisions > 0 else { return [] }
        var (found, budget) = ([(SlotLock.ID, [SlotLock.ID])](), WalkBudget(service.settings))
        _ = keyspace.walk(.space(.decisions), after: nil, in: replica.onlySlot, &budget) {
            let version = Version(rawValue: $0.key.dropFirst(Space.prefixBytes).reduce(0) { $0 << 8 | UInt64($1) })
            var reader = ByteReader(Array($0.value))
            guard integrity.verify($0.key, in: replica.onlySlot),
                let others: [SlotLock.ID] = try? reader.readArray(elementBytesMin: SlotLock.ID.wireBytes)
            else { return integrity.noteCorruptEntry(in: replica) }
            found.append((SlotLock.ID(slot: replica.onlySlot, version: version), others))
        }
        return found
    }
}

extension Draft {
    func put(_ name: [UInt8], _ write: (inout ByteWriter) -> Void) {
        var writer = ByteWriter()
        write(&writer)
        edit(name.withUnsafeBytes(unread), as: .plain, count: writer.bytes.count).copyBytes(from: writer.bytes)
    }
}

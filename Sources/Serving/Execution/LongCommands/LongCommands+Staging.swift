import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcStore

/// Puts the effects of a long command into the log. Those that do not fit one entry are staged under a `SlotLock`, and the last
/// piece carries the decision and the request id.
///
/// Invariants: no key changes before the decision is committed. After it every leader of the slot applies all staged effects before it
/// serves the database, and no copy is read meanwhile. An open lock whose command is gone is aborted: only that command could have decided it.
///
/// The effects are staged in the command's first home slot. Its other databases get locks that name the first, and go with it.
extension LongCommands {
    /// Appends the next piece of the command's `NewPages`, once the one before it is committed.
    func writePages(of command: LongCommand, _ replica: Replica) {
        guard command.pagesWrittenAt ?? .zero <= replica.log.commit, replicator.hasRoom(replica),
            let piece = command.pages.popLast()
        else { return }
        let markers: [LogEntry.KeyedChange] = has(.writePagesUnmarked) ? [] : NewPages.marking(piece)
        guard let version = replicator.propose(.several(markers + piece), in: command.homes[0]) else {
            return requeue(command, replica)
        }
        (command.pagesWrittenAt, command.dueAt) = (version, now + config.settings.slicePause)
    }

    func appendEffects(of command: LongCommand, _ answer: WriteAnswer, _ replica: Replica, _ leadership: Leadership) {
        guard let version = replica.nextVersion else { return requeue(command, replica) }
        guard replicator.hasRoom(replica) else { return }
        guard command.effects.count <= 1 else {
            let id: SlotLock.ID = SlotLock.ID(slot: command.homes[0], version: version)
            // Staged effects are applied in pieces, which nobody may see.
            command.heldKeys = nil
            return stage(command, answer, under: SlotLock(id, home: id), replica, leadership)
        }
        let view: ProcedureView = writeSets.begin(version, in: command.request.slot, of: replica)
        let draft: Draft = view.draft
        for change in command.effects.joined() { replay(change, on: view) }
        draft.events = command.takeEvents(countMax: .max)
        writeSets.finish(of: replica, findsGarbage: false)
        let entry: LogEntry = LogEntry(
            draft, request: command.request.request, key: command.request.key, answer: BriefAnswer(answer.remembered))
        draft.end()
        guard failure == nil, !integrity.stopIfCorrupt(replica) else { return requeue(command, replica) }
        replicator.propose(entry, in: replica, leadership)
        self.answer(command, with: answer, replica, leadership)
    }

    /// Whether the log may get the next piece under the lock at `slot`.  Other writes are pending too, so each piece
    /// waits for the commit of the one before it.
    func hasRoomForPiece(at slot: Slot, _ replica: Replica) -> Bool {
        lockTable.lastLock(at: slot) <= replica.log.commit && replicator.hasRoom(replica)
            && replica.lastPending(of: SlotLock.name(in: slot), in: slot) == nil
    }

    func stage(_ command: LongCommand, _ answer: WriteAnswer, under lock: SlotLock, _ replica: Replica, _ leadership: Leadership)
    {
        let (home, isFirst): (Slot, Bool) = (lock.id.slot, lock.id.version > replica.log.position)
        guard hasRoomForPiece(at: home, replica) else { return }
        guard let version = replica.nextVersion else { return requeue(command, replica) }
        var changes: [LogEntry.KeyedChange] = StagedEffect.staging(command.effects.popLast() ?? [], in: home, at: version)
        let isLast: Bool = command.effects.isEmpty
        for slot in command.homes where isFirst || isLast {
            var own: SlotLock = SlotLock(SlotLock.ID(slot: slot, version: lock.id.version), home: lock.id)
            if isLast { own.state = .committed }
            changes.append(own.change)
        }
        for slot in command.homes { lockTable.noteLock(version, at: slot, replica) }
        guard isLast else {
            (command.phase, command.dueAt) = (.staging(answer, lock), now + config.settings.slicePause)
            replicator.propose(.several(changes), in: home)
            return
        }
        let request: RequestID = has(.forgetStagedRequests) ? RequestID(own: version) : command.request.request
        let decision: LogEntry = LogEntry(
            version: version, request: request, timestamp: wallTime, key: command.request.key,
            change: LogEntry.Change.several(changes).placed(under: [], in: home), answer: answer.remembered)
        replicator.propose(decision, in: replica, leadership)
        command.phase = .applying(answer)
        slotLocks.noticeLock(in: home)
    }

    // MARK: Applying

    /// Returns the lock, marked as aborted if it is open and nothing could commit it any more: no long command, reservation or vote.
    /// - Returns: nil for the lock on a further database, which needs no resolving of its own.
    func settled(_ lock: SlotLock) -> SlotLock? {
        guard !lock.isOfTwoPhaseCommit else { return lock }
        guard lock.home == lock.id else { return nil }
        guard lock.state == .open, lockTable.longCommand(at: lock.id.slot) == nil,
            reservations.holder(lock.id.version, in: lock.id.slot) == nil
        else { return lock }
        var lock: SlotLock = lock
        lock.state = has(.applyUndecidedEffects) ? .committed : .aborted
        return lock
    }

    /// Appends an entry that applies or discards the next piece of staged effects.
    func resolveEffects(under lock: SlotLock, _ replica: Replica) {
        guard let version = replica.nextVersion else { return }
        let slot: Slot = lock.id.slot
        var (lock, budget, staged): (SlotLock, WalkBudget, [KeyedEntry]) = (
            lock, WalkBudget(entries: config.settings.stagedChangesMax, weight: StagedEffect.changeCount), []
        )
        lock.after = keyspace.walk(.space(.staged), after: lock.after, in: slot, &budget) {
            staged.append(KeyedEntry(key: Array($0.key), entry: $0.entry))
        }
        if integrity.verifiesData(of: replica) { for item in staged { _ = integrity.verify(item.key, in: slot) } }
        guard failure == nil, !integrity.stopIfCorrupt(replica) else { return }
        guard let effects = lock.state == .committed ? effects(stagedAs: staged, in: slot) : [] else { return }
        let view: ProcedureView = writeSets.begin(version, in: slot, of: replica)
        let draft: Draft = view.draft
        defer { draft.end() }
        for item in staged { draft.make(LogEntry.KeyedChange(key: item.key, change: .delete)) }
        for effect in effects { replay(renewed(effect, in: slot), on: view) }
        if lock.after == nil {
            for other in replica.spansRing ? lockTable.lockedSlots(of: replica) : [slot]
            where other == slot || slotLocks.lock(at: other)?.home == lock.id {
                draft.remove(draft.unread(SlotLock.name(in: other), in: other))
            }
            // The lock of a further database must not outlast this one because it could not be read.
            guard !integrity.stopIfCorrupt(replica) else { return }
        } else {
            draft.make(lock.change)
        }
        draft.events = lockTable.longCommand(at: slot)?.takeEvents(countMax: lock.after == nil ? .max : 2 * effects.count)
        // The command has named its garbage already. A piece may show a renamed collection without its head, or with two.
        writeSets.finish(of: replica, findsGarbage: false)
        if !integrity.stopIfCorrupt(replica) { replicator.propose(draft.change, in: slot) }
    }

    /// A flush gets its marker from the write that applies it.
    private func replay(_ effect: LogEntry.KeyedChange, on view: ProcedureView) {
        let slot: Slot = effect.slot ?? view.draft.slot
        if Space(of: effect.key, in: slot) == .flush, let database = FlushMarker.database(ofName: effect.key, in: slot) {
            return view.draft.flush(database)
        }
        view.draft.make(effect)
    }

    /// Nil if the effects cannot be decoded. The node then stops, since it must not apply part of a command.
    private func effects(stagedAs items: [KeyedEntry], in slot: Slot) -> [LogEntry.KeyedChange]? {
        var effects: [LogEntry.KeyedChange] = []
        do throws(DecodeError) {
            for item in items { effects += try StagedEffect.changes(stagedAs: item) }
            return effects
        } catch {
            replicator.fail(
                StoreError(
                    "the staged effects of a command in slot \(slot) are corrupt: restart this node, and restore a backup if that fails too"
                ))
            return nil
        }
    }

    /// Restarts the TTL of a stored reply.
    private func renewed(_ item: LogEntry.KeyedChange, in slot: Slot) -> LogEntry.KeyedChange {
        guard Space(of: item.key, in: item.slot ?? slot) == .replies, case .set(let content, _) = item.change else { return item }
        return LogEntry.KeyedChange(key: item.key, change: .set(content, expiry: executor.expiryOfReplies), slot: item.slot)
    }
}

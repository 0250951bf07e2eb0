import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcStore

/// Puts the effects of a long command into the log. Those that do not fit one entry are staged under a `SlotLock`, as the keys of a
/// relocation are, and the last piece carries the decision and the request id.
///
/// Invariants: no key changes before the decision is committed. After it every leader of the slot applies all staged effects before it
/// serves anything, and no copy is read meanwhile. An open lock whose command is gone is aborted: only that command could have decided it.
extension LongCommands {
    /// The most uncommitted entries of one command. A member may receive them all in one turn.
    static let stagedEntriesMax: Int = 2

    func appendEffects(of command: LongCommand, _ answer: WriteAnswer, _ replica: Replica, _ leadership: Leadership) {
        guard let version = replica.nextVersion else { return requeue(in: replica) }
        guard command.effects.count <= 1 else {
            let id: SlotLock.ID = SlotLock.ID(slot: replica.slot, version: version)
            return stage(command, answer, under: SlotLock(id, home: id, for: nil), replica, leadership)
        }
        let draft: Draft = writeSets.begin(version, of: replica).draft
        for change in command.effects.joined() { draft.replay(change) }
        draft.events = command.takeEvents(countMax: .max)
        writeSets.finish(of: replica, findsGarbage: false)
        let entry: LogEntry = LogEntry(
            draft, request: command.request.request, key: command.request.key, answer: BriefAnswer(answer.remembered))
        draft.end()
        replicator.propose(entry, in: replica, leadership)
        self.answer(command, with: answer, replica, leadership)
    }

    func stage(_ command: LongCommand, _ answer: WriteAnswer, under lock: SlotLock, _ replica: Replica, _ leadership: Leadership)
    {
        let isFirst: Bool = lock.id.version > replica.log.position
        guard replica.log.pendingCount < Self.stagedEntriesMax else { return }
        guard let version = replica.nextVersion else { return requeue(in: replica) }
        var changes: [LogEntry.KeyedChange] = StagedEffect.staging(command.effects.popLast() ?? [], in: replica.slot, at: version)
        let isLast: Bool = command.effects.isEmpty
        var lock: SlotLock = lock
        if isLast { lock.state = .committed }
        if isFirst || isLast { changes.append(lock.change) }
        if isFirst { lockTable.noteLock(at: version, in: replica) }
        guard isLast else {
            (command.phase, command.dueAt) = (.staging(answer, lock), now + service.settings.slicePause)
            replicator.propose(.several(changes), in: replica)
            return
        }
        let request: RequestID = has(.forgetStagedRequests) ? RequestID(own: version) : command.request.request
        let decision: LogEntry = LogEntry(
            version: version, request: request, timestamp: wallTime, key: command.request.key, change: .several(changes),
            answer: answer.remembered)
        replicator.propose(decision, in: replica, leadership)
        command.phase = .applying(answer)
        slotLocks.noteEnding(in: replica)
    }

    // MARK: Applying

    /// Returns the lock, marked as aborted if it is open and its long command is gone.
    func settled(_ lock: SlotLock, in replica: Replica) -> SlotLock {
        guard lock.isOfLongCommand, lock.state == .open, lockTable.longCommand(in: replica) == nil else { return lock }
        var lock: SlotLock = lock
        lock.state = has(.applyUndecidedEffects) ? .committed : .aborted
        return lock
    }

    /// Appends an entry that applies or discards the next piece of staged effects.
    func resolveEffects(under lock: SlotLock, _ replica: Replica) {
        // A walk does not see pending writes. Once it has begun, they change only entries that it has passed.
        guard replica.log.pendingCount < (lock.after == nil ? 1 : Self.stagedEntriesMax),
            let version = replica.nextVersion
        else { return }
        var (lock, budget, staged): (SlotLock, WalkBudget, [KeyedEntry]) = (
            lock, WalkBudget(entries: service.settings.stagedChangesMax, weight: StagedEffect.changeCount), []
        )
        lock.after = keyspace.walk(.space(.staged), after: lock.after, of: replica, &budget) {
            staged.append(KeyedEntry(key: Array($0.key), entry: $0.entry))
        }
        if integrity.verifiesData(of: replica) { for item in staged { _ = integrity.verify(item.key, in: replica) } }
        guard failure == nil, !integrity.stopIfCorrupt(replica) else { return }
        guard let effects = lock.state == .committed ? effects(stagedAs: staged, in: replica.slot) : [] else { return }
        let draft: Draft = writeSets.begin(version, of: replica).draft
        defer { draft.end() }
        for item in staged { draft.make(LogEntry.KeyedChange(key: item.key, change: .delete)) }
        for effect in effects { draft.replay(renewed(effect, in: replica.slot)) }
        draft.make(lock.after == nil ? LogEntry.KeyedChange(key: SlotLock.name(in: replica.slot), change: .delete) : lock.change)
        draft.events = lockTable.longCommand(in: replica)?.takeEvents(countMax: lock.after == nil ? .max : 2 * effects.count)
        // The command has named its garbage already. A piece may show a renamed collection without its head, or with two.
        writeSets.finish(of: replica, findsGarbage: false)
        replicator.propose(draft.change, in: replica)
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
        guard Space(of: item.key, in: slot) == .replies, case .set(let content, _) = item.change else { return item }
        return LogEntry.KeyedChange(key: item.key, change: .set(content, expiry: executor.expiryOfReplies))
    }

    /// True if this copy may hold some effects of a command and lack others.
    func isHalfApplied(_ replica: Replica) -> Bool {
        guard let entry = keyspace.tableEntry(SlotLock.name(in: replica.slot), of: replica), !has(.showHalfAppliedEffects) else {
            return false
        }
        var reader: ByteReader = ByteReader(entry.value)
        return (try? SlotLock(from: &reader)).map { $0.relocation == nil && $0.state == .committed } ?? false
    }
}

extension Draft {
    /// A flush gets its marker from the write that applies it.
    fileprivate func replay(_ effect: LogEntry.KeyedChange) {
        if Space(of: effect.key, in: slot) == .flush { flushDatabase() } else { make(effect) }
    }
}

extension SlotLock {
    fileprivate var change: LogEntry.KeyedChange {
        var writer: ByteWriter = ByteWriter()
        writer.write(self)
        return LogEntry.KeyedChange(key: Self.name(in: id.slot), change: .set(.plain(writer.bytes), expiry: nil))
    }
}

import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcRequests

/// Runs commands straight from their buffers, with the result that a procedure would have. In any unusual case nothing is done, and the
/// caller falls back to a procedure.
extension Executor {
    private func runner(for command: CommandView, in slot: Slot) -> (any ProcedureRunner)? {
        guard replicator.acceptsAllData, command.database.slot ?? slot == slot, runState.overrun != slot,
            !runState.isTurnLong()
        else { return nil }
        guard memory.isAnyDatabaseFull, command.isWrite else { return runState.runner }
        // In a ring of one shard, a script may SELECT the database that is full.
        return evictor.isFull(command.database) || command.script != nil && config.isOneShard ? nil : runState.runner
    }

    /// Runs a command that writes.
    /// - Parameter isOfPrimary: whether members need not remember its id (`RequestID.isOfPrimary`).
    /// - Returns: its log entry and its whole answer.
    func makeEntry(
        running command: CommandView, in slot: Slot, as id: RequestID, isOfPrimary: Bool, _ version: Version, _ replica: Replica
    ) -> (entry: LogEntry, answer: BriefAnswer)? {
        let view: ProcedureView = writeSets.begin(version, in: slot, of: replica)
        writeSets.allowPatches()
        defer { view.draft.end() }
        guard let (answer, isBrief) = compute(command, as: id, on: view, replica), finishIfSound(replica) else {
            view.draft.isVoid = true
            return nil
        }
        let entry: LogEntry = LogEntry(
            view.draft, request: isOfPrimary && isBrief ? id.ofPrimary : id, key: [], answer: isBrief ? answer : answer.remembered
        )
        return (entry, answer)
    }

    /// Leaves the effects of a command that writes in the view's draft.
    /// - Returns: its whole answer, and whether that is one short reply; nil if the effects must not count.
    @inline(__always)
    func compute(
        _ command: CommandView, as id: RequestID, on view: ProcedureView, _ replica: Replica
    ) -> (answer: BriefAnswer, isBrief: Bool)? {
        guard let runner = runner(for: command, in: view.slot), !clearance.isStuck(replica), hasRoomForReplies(replica),
            let result = runner.run(command, on: view)
        else { return nil }
        if result.withMessages == nil, ReplyPiece.headBytes + result.reply.count <= Limits.rememberedReplyBytesMax {
            return (BriefAnswer(reply: result.reply), true)
        }
        let whole: WriteAnswer = settle(result.withMessages ?? ReplyPiece.bytes(of: result.reply), ofWrite: id)
        guard case .written = whole else { return nil }
        return (BriefAnswer(whole), false)
    }

    /// Completes the draft, unless it rests on a failed read or a corrupt record.
    @inline(__always)
    func finishIfSound(_ replica: Replica) -> Bool {
        guard failure == nil, !integrity.hasCorruptEntry(replica) else { return false }
        writeSets.finish(of: replica)
        return failure == nil && !integrity.hasCorruptEntry(replica)
    }

    /// Runs a command that reads, if nothing in the slot is pending. The caller sees to the confirmation of the leadership.
    /// - Returns: whether `see` was called.
    func show(_ command: CommandView, in slot: Slot, of replica: Replica, _ see: (ReplyView) -> Void) -> Bool {
        clearance.mayReadInPlace(replica, in: slot) && showLatest(command, in: slot, of: replica, see)
    }

    /// The same behind all writes in the log.
    func showLatest(_ command: CommandView, in slot: Slot, of replica: Replica, _ see: (ReplyView) -> Void) -> Bool {
        guard let runner = runner(for: command, in: slot) else { return false }
        let view: ProcedureView = writeSets.begin(replica.log.position, in: slot, of: replica)
        defer { view.draft.end() }
        view.verifiesEntries = false
        // Large replies go as procedures, where `Limits.heldReadBytesMax` bounds them. A connection has only one pipeline open.
        guard let result = cold.attempt({ runner.run(command, on: view) }) ?? nil, result.withMessages == nil, failure == nil,
            result.reply.count <= Limits.largeValueBytes || command.isPipeline, !view.hasEnteredOthers,
            !integrity.hasCorruptEntry(replica)
        else {
            view.draft.isVoid = true
            return false
        }
        memory.noteLookups(Int(result.lookups.all), misses: Int(result.lookups.misses), in: command.database)
        see(ReplyView(result.reply, version: replica.log.position, lookups: result.lookups))
        return true
    }
}

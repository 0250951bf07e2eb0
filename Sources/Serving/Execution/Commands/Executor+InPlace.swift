import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// Runs commands from the buffer that they came in. Each comes to what its procedure would; if anything is unusual nothing is done,
/// and the caller makes that procedure.
extension Executor {
    /// Commands share a draft until their changes and replies take this many bytes.
    private static let sharedDraftBytesMax: Int = 64 << 10

    private func runner(for command: CommandView, in replica: Replica) -> (any ProcedureRunner)? {
        guard replicator.takesAtOnce, command.database.slot ?? replica.slot == replica.slot, overrun != replica.slot,
            !isTurnLong()
        else { return nil }
        return memory.isAnyDatabaseFull && command.isWrite && evictor.isFull(command.database) ? nil : runner
    }

    /// Runs a command that writes.
    /// - Parameter isOfPrimary: whether members need not remember its id (`RequestID.isOfPrimary`).
    /// - Returns: its log entry and its whole answer.
    func makeEntry(
        running command: CommandView, as id: RequestID, isOfPrimary: Bool, _ version: Version, _ replica: Replica
    ) -> (entry: LogEntry, answer: BriefAnswer)? {
        guard let runner = runner(for: command, in: replica), !admission.isStuck(replica), hasRoomForReplies(replica) else {
            return nil
        }
        let view: ProcedureView = writeSets.begin(version, of: replica)
        defer { view.draft.end() }
        guard let result = runner.run(command, on: view) else { return nil }
        var (id, answer, remembered): (RequestID, BriefAnswer, BriefAnswer) = (id, BriefAnswer(), BriefAnswer())
        if result.withMessages == nil, ProcedureReply.headBytes + result.reply.count <= Limits.rememberedReplyBytesMax {
            answer = BriefAnswer(reply: result.reply)
            remembered = answer
            if isOfPrimary { id = id.ofPrimary }
        } else {
            let whole: WriteAnswer = settle(result.withMessages ?? ProcedureReply(only: result.reply).bytes, ofWrite: id)
            guard case .written = whole else { return nil }
            (answer, remembered) = (BriefAnswer(whole), BriefAnswer(whole.remembered))
        }
        guard failure == nil, !integrity.hasCorruptEntry(replica) else { return nil }
        writeSets.finish(of: replica)
        guard failure == nil, !integrity.hasCorruptEntry(replica) else { return nil }
        return (LogEntry(view.draft, request: id, key: [], answer: remembered), answer)
    }

    /// Runs a command that reads, if nothing in the slot is pending. The caller sees to the confirmation of the leadership.
    /// - Returns: whether `see` was called.
    func show(_ command: CommandView, of replica: Replica, _ see: (ReplyView) -> Void) -> Bool {
        admission.mayReadInPlace(replica) && showLatest(command, of: replica, see)
    }

    /// The same behind all writes in the log.
    func showLatest(_ command: CommandView, of replica: Replica, _ see: (ReplyView) -> Void) -> Bool {
        guard let runner = runner(for: command, in: replica) else { return false }
        let view: ProcedureView = writeSets.begin(replica.log.position, of: replica)
        defer { view.draft.end() }
        view.verifiesEntries = false
        // Large replies go as procedures, where `Limits.heldReadBytesMax` bounds them.
        guard let result = cold.attempt({ runner.run(command, on: view) }) ?? nil, result.withMessages == nil, failure == nil,
            result.reply.count <= Limits.largeValueBytes
        else { return false }
        memory.noteLookups(Int(result.lookups.all), misses: Int(result.lookups.misses), in: command.database)
        see(ReplyView(result.reply, version: replica.log.position, lookups: result.lookups))
        return true
    }

    /// Runs the first of `requests` in a slot that this node has alone, and those that follow it for the same slot. They share a draft,
    /// so a page that they all change is copied and hashed once. Only the last of them can have taken long.
    /// - Parameter hear: gets each reply once all have taken effect. A reply with messages comes as an outcome instead.
    /// - Returns: how many were run.
    package func runAtOnce(_ requests: UnsafeBufferPointer<RequestView>, _ hear: (_ index: Int, ReplyView?, Outcome?) -> Void)
        -> Int
    {
        let slot: Slot = requests[0].slot
        guard lone.mayPassLog(in: slot), admission.isSole(slot), case .command(let first) = requests[0].kind,
            let replica = replicator.replicasByShard[slot.shard.index],
            let runner = runner(for: first, in: replica), let version = replica.nextVersion
        else { return 0 }
        let view: ProcedureView = writeSets.begin(version, of: replica)
        let draft: Draft = view.draft
        defer { draft.end() }
        return withUnsafeTemporaryAllocation(of: ReplyView.self, capacity: Replicator.aheadMax) { replies in
            var (count, replyBytes, withMessages): (Int, Int, [UInt8]?) = (0, 0, nil)
            cold.beginAttempt()
            while count < min(requests.count, replies.count), requests[count].slot == slot,
                case .command(let command) = requests[count].kind, count == 0 || !memory.isAnyDatabaseFull,
                let result = runner.run(command, on: view)
            {
                let copy: UnsafeMutableRawBufferPointer = draft.scratch(result.reply.count)
                copy.copyMemory(from: result.reply)
                replies.initializeElement(
                    at: count, to: ReplyView(.init(copy), version: version, lookups: command.isWrite ? nil : result.lookups))
                (count, replyBytes, withMessages) = (count + 1, replyBytes + copy.count, result.withMessages)
                guard result.wasQuick, replyBytes + draft.changedBytes < Self.sharedDraftBytesMax else { break }
            }
            if count > 0, failure == nil, draft.changedBytes > 0 { writeSets.finish(of: replica) }
            guard cold.endAttempt(), count > 0, failure == nil else { return 0 }
            if draft.changedBytes > 0 {
                writeSets.applyDraft(to: replica)
                replicator.pass(replica, to: version)
            }
            let reached: Version = replica.log.position
            for (index, reply) in replies[..<count].enumerated() {
                if let found = reply.lookups, case .command(let command) = requests[index].kind {
                    memory.noteLookups(Int(found.all), misses: Int(found.misses), in: command.database)
                }
                if failure != nil {
                    hear(index, nil, .unknown(responder.failureReason))
                } else if let withMessages, index == count - 1 {
                    hear(index, nil, .written(version: reached, timestamp: wallTime, result: .reply(withMessages)))
                } else {
                    hear(index, ReplyView(reply.resp, version: reached, lookups: reply.lookups), nil)
                }
            }
            return count
        }
    }
}

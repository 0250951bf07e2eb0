import TorcBase
import TorcEngine
import TorcModel
import TorcWire

/// Procedures at the primary (docs/design/procedures.md).
///
/// Invariant: the effects of a procedure and its whole reply take effect with one entry of the log. A short reply is remembered with the request id. A
/// long one is one more effect, an entry of `Space.replies`, until its coordinator deletes it or it expires. So whoever has the effects
/// can give the reply. The exception is a large string that a lone GETSET or GETDEL replaced, which is not written a second time, and a reply that
/// is longer than any value.
extension Replicator {
    /// Longer than a request id is sent again.
    private static let replyLifetime = RequestTable.age * 3
    /// For so long a write may wait for its majority before procedures wait for it.
    private static let stuckAfter = Duration.milliseconds(100)

    /// Runs a procedure that writes.
    /// - Returns: its log entry, and its whole answer.
    func makeEntry(running procedure: Procedure, for request: ForwardedRequest, _ version: Version, _ replica: Replica) -> (
        LogEntry, WriteAnswer
    ) {
        defer { view.draft.end() }
        let answer: WriteAnswer = run(procedure, as: request.request, version, replica)
        guard case .written = answer else {
            let entry: LogEntry = LogEntry(
                version: version, request: request.request, timestamp: wallTime, key: request.key, change: .nothing,
                answer: answer.remembered)
            return (entry, answer)
        }
        finishDraft(of: replica)
        return (LogEntry(view.draft, request: request.request, key: request.key, answer: BriefAnswer(answer.remembered)), answer)
    }

    /// Leaves its effects in the draft; they count only where the answer is `written`.
    /// - Parameter isPlainRead: nothing but a client's reply depends on it, so entries are not verified.
    func run(
        _ procedure: Procedure, as request: RequestID?, _ version: Version, _ replica: Replica,
        on snapshot: Snapshots.Snapshot? = nil, isPlainRead: Bool = false
    ) -> WriteAnswer {
        guard let runner = procedures.runner, !procedure.isInquiry else { return .refused(.interrupted) }
        let view = beginDraft(version, of: replica)
        view.snapshot = snapshot
        // A long reply that began before a flush goes on.
        if snapshot != nil { view.draft.flushVersion = .zero }
        if isPlainRead { view.verifiesEntries = false }
        if !procedure.expectations.isEmpty, let answer = unmetExpectation(of: procedure, replica) { return answer }
        guard procedures.long.overrun != replica.slot || !procedure.mayRunLong else { return .refused(.procedureTooSlow) }
        let reply: [UInt8]
        do { reply = try runner.run(procedure, on: view) } catch { return .refused(error) }
        guard !procedure.isWrite else { return settle(reply, ofWrite: request) }
        return .written(.reply(reply))
    }

    /// Adds a long reply to the draft's effects, and checks that they can be logged.
    /// - Parameters:
    ///   - digested: the reply, if its digest has been computed off the loop.
    ///   - request: nil if the write cannot come again.
    ///   - mayStage: whether the effects may take several log entries.
    func settle(_ reply: [UInt8], digested: Content? = nil, ofWrite request: RequestID?, mayStage: Bool = false) -> WriteAnswer {
        let isUnlogged: Bool =
            view.mayLeaveReplyUnlogged && reply.count >= Limits.largeValueBytes || reply.count > Limits.valueBytesMax
        if let request, reply.count > Limits.rememberedReplyBytesMax, !isUnlogged {
            keep(digested ?? Content(digesting: reply), to: request)
        }
        guard reply.count <= Limits.replyBytesMax, mayLogDraft(answerBytes: reply.count) else {
            return .refused(.procedureTooLarge)
        }
        guard mayStage || view.draft.changedBytes <= Limits.procedureEntryBytesMax || !view.draft.hasSeveralChanges else {
            if obstacle(.five) == nil { view.noteOverrun() }
            return .refused(.procedureTooLarge)
        }
        return .written(.reply(reply))
    }

    var expiryOfReplies: Timestamp { Timestamp(milliseconds: wallTime.milliseconds &+ Self.replyLifetime.wholeMilliseconds) }

    func hasRoomForReplies(_ replica: Replica) -> Bool { replica.tally.spaces.replyBytes < settings.keptReplyBytesMax }

    func keepIfLong(_ reply: [UInt8], to request: RequestID) {
        if reply.count > Limits.rememberedReplyBytesMax { keep(Content(digesting: reply), to: request) }
    }

    private func keep(_ reply: Content, to request: RequestID) {
        // A node of the first release could not store it.
        guard procedures.olderNode() == nil, !has(.forgetLongReplies) else { return }
        let draft: Draft = view.draft
        draft.put(
            reply, expiry: expiryOfReplies, at: request.nameOfReply(in: draft.slot).withUnsafeBytes(draft.unread))
    }

    private func unmetExpectation(of procedure: Procedure, _ replica: Replica) -> WriteAnswer? {
        func hasOnlyQuietWrites(_ watch: KeyedWrite) -> Bool {
            view.draft.outdatedVersion(of: watch).map { !wasThere(watch.key, since: $0, in: replica) } ?? false
        }
        if let answer = view.batch.unmet(procedure.expectations, isExcused: hasOnlyQuietWrites) { return answer }
        for (index, (item, since)) in zip(procedure.expectations, procedure.watchedAt).enumerated()
        where item.write.condition == .absent && wasThere(item.key, since: since, in: replica) {
            return .aborted(at: UInt32(index), .conflict(.nothing))
        }
        return nil
    }

    /// What one that only reads comes to, behind all writes in the log.
    func read(_ procedure: Procedure, of replica: Replica) -> Outcome {
        defer { view.draft.end() }
        var snapshot: Snapshots.Snapshot?
        if case .piece(let rest) = procedure.manner {
            snapshot = procedures.snapshots.use(rest.snapshot, of: replica, now: now)
            guard snapshot != nil else {
                return .busy(
                    "the collection changed too much, or slot \(replica.slot) changed hands, while this long reply was made")
            }
        }
        let answer = run(procedure, as: nil, replica.log.position, replica, on: snapshot, isPlainRead: true)
        view.snapshot = nil
        guard failure == nil else { return .unavailable(failureReason) }
        if let snapshot, !hasMissed, case .written(.reply(let reply?)) = answer, ProcedureReply(reply).sequel == nil {
            procedures.snapshots.remove(snapshot)
        }
        return outcome(ofRead: answer, replica)
    }

    func outcome(ofRead answer: WriteAnswer, _ replica: Replica) -> Outcome {
        guard case .written(.reply(let reply?)) = answer else {
            return Outcome(answer, version: replica.log.position, timestamp: wallTime)
        }
        return reply.count <= Limits.replyBytesMax ? .answer(.reply(reply)) : .refused(.procedureTooLarge)
    }

    /// Runs a read at `one` on the committed writes of this node's copy.
    /// - Returns: `interrupted` if the copy cannot answer, so that the coordinator asks the primary.
    func readCopy(_ procedure: Procedure, of replica: Replica) -> Outcome {
        guard let runner = procedures.runner, !procedure.isInquiry, !procedures.isTurnLong() else {
            return .refused(.interrupted)
        }
        let view: ProcedureView = beginDraft(replica.log.commit, of: replica)
        defer { view.draft.end() }
        (view.isOfCopy, view.verifiesEntries) = (true, false)
        view.draft.flushVersion = committedFlush(in: replica.slot)?.version ?? .zero
        let reply: [UInt8]? = try? runner.run(procedure, on: view)
        guard failure == nil else { return .unavailable(failureReason) }
        // A table that was just copied or repaired may be ahead of the log in parts, and show pages that never belonged together.
        let mayBeTorn: Bool = view.draft.latestVersion > replica.log.commit && view.draft.hasPages
        guard let reply, reply.count <= Limits.procedureBytesMax, !mayBeTorn else { return .refused(.interrupted) }
        return .answer(.reply(reply))
    }

    /// The same where nobody has to be asked; nil: somebody has.
    func readAtOnce(_ procedure: Procedure, in slot: Slot) -> Outcome? {
        guard mayReadAtOnce(slot, .quorum), procedure.isOf(slot), !procedures.isTurnLong() else { return nil }
        guard let outcome = attempt({ read(procedure, of: replica(slot)) }) else { return nil }
        if case .refused = outcome, procedures.long.overrun == slot { return nil }
        return outcome
    }

    // MARK: Holding

    /// Where no majority answers, clients that try again and again would have their work done, into replies that nobody hears.
    func mustHold(_ request: ForwardedRequest, _ replica: Replica) -> Bool {
        if has(.servePastLongCommands), case .write = request.operation, !hasLock(replica) { return false }
        if has(.servePastReservations), case .procedure = request.operation, !hasLock(replica),
            replica.leadership?.longCommand == nil
        {
            return false
        }
        if isLocked(replica), !has(.servePastLocks) { return !passesLock(request, replica) }
        if case .crossSlot(let step) = request.operation { return yields(step, replica) }
        guard case .procedure(let procedure) = request.operation else { return false }
        return procedure.isWrite && isStuck(replica) || procedures.isTurnLong()
    }

    /// Far members and slow disks have every write wait, but then commits go on.
    func isStuck(_ replica: Replica) -> Bool {
        guard let since = replica.leadership?.waiting.oldestSince, now.since(since) > Self.stuckAfter else { return false }
        return now.since(procedures.lastCommit(of: replica, waitingSince: since, now: now)) > Self.stuckAfter
    }

    /// Every tick. What has to go on waiting keeps its age, and hears that nothing was done before its coordinator gives it up.
    func takeUpProcedures() {
        guard !procedures.holding.isEmpty else { return }
        // Who has waited longest comes first: one slot may use up every turn.
        let slots = procedures.holding.map { (replica($0).leadership?.held.first?.since ?? now, $0) }.sorted(by: <).map(\.1)
        procedures.holding = SlotSet()
        for slot in slots {
            guard let leadership = replica(slot).leadership else { continue }
            // Those behind a long command are renewed one by one, so the first need not be the oldest.
            leadership.removeHeld { item in
                guard age(of: item) >= settings.requestTimeout / 8 * 7 else { return false }
                let reason =
                    isStuck(replica(slot))
                    ? "writes of slot \(slot) wait for their majority"
                    : lockReason(replica(slot)) ?? "slow scripts, or keys that change their database, keep \(me.node) busy"
                respond(.outcome(.busy(reason)), to: item.request.number, at: item.origin)
                return true
            }
            var held: ArraySlice<HeldRequest> = leadership.held[...]
            leadership.removeHeld { _ in true }
            while let item = held.first, !mustHold(item.request, replica(slot)) {
                held.removeFirst()
                take(item.request, from: item.origin)
            }
            // A lock that was just taken may be one that some of them must not wait for.
            for item in held {
                if passesLock(item.request, replica(slot)) {
                    take(item.request, from: item.origin)
                } else {
                    leadership.hold(item)
                }
            }
            if !held.isEmpty { procedures.holding.insert(slot) }
        }
    }
}

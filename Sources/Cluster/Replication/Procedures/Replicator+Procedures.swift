import TorcProtocol

/// Procedures at the primary (docs/design/procedures.md).
///
/// Invariant: the effects of a procedure and its whole reply are one entry of the log. A short reply is remembered with the request id. A
/// long one is one more effect, an entry of `Space.replies`, until its coordinator deletes it or it expires. So whoever has the effects
/// can give the reply.
extension Replicator {
    /// Longer than a request id is sent again.
    private static let replyLifetime = RequestTable.age * 3
    /// For so long a write may wait for its majority before procedures wait for it.
    private static let stuckAfter = Duration.milliseconds(100)

    /// - Parameter request: under which it may come again; nil: it will not.
    func compute(_ procedure: Procedure, as request: RequestID?, _ version: Version, _ replica: Replica) -> Computation {
        guard let runner = procedures.runner, !procedure.isInquiry else {
            return Computation(change: .nothing, answer: .refused(.interrupted))
        }
        let view = ProcedureView(of: replica, at: self, version: version)
        if let answer = view.unmet(procedure.expectations) { return Computation(change: .nothing, answer: answer) }
        guard let reply = runner.run(procedure, on: view) else {
            return Computation(change: .nothing, answer: .refused(.procedureTooSlow))
        }
        if let request, reply.count > Limits.rememberedReplyBytesMax, !has(.forgetLongReplies) {
            let keeping = Write(.set(reply), for: .milliseconds(Self.replyLifetime.wholeMilliseconds))
            view.batch.effects.append(keeping.computed(on: nil, at: wallTime).change, of: request.nameOfReply(in: replica.slot))
        }
        let change = view.batch.effects.change
        guard reply.count <= Limits.valueBytesMax, change.size <= Limits.procedureEntryBytesMax else {
            return Computation(change: .nothing, answer: .refused(.procedureTooLarge))
        }
        if procedure.isWrite { note(view.batch.events, version, in: replica) }
        return Computation(change: change, answer: .written(.reply(reply)))
    }

    /// What one that only reads comes to, behind all writes in the log.
    func read(_ procedure: Procedure, of replica: Replica) -> Outcome {
        let answer = compute(procedure, as: nil, replica.log.position, replica).answer
        guard failure == nil else { return .unavailable(failureReason) }
        if case .written(.reply(let reply?)) = answer { return .answer(.reply(reply)) }
        return Outcome(answer, version: replica.log.position, timestamp: wallTime)
    }

    // MARK: Holding

    /// Where no majority answers, clients that try again and again would have their work done, into replies that nobody hears.
    func mustHold(_ operation: Operation, _ replica: Replica) -> Bool {
        guard case .procedure(let procedure) = operation else { return false }
        return procedure.isWrite && isStuck(replica) || procedures.isTurnLong()
    }

    /// Far members and slow disks have every write wait, but then commits go on.
    private func isStuck(_ replica: Replica) -> Bool {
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
            var held = leadership.held[...]
            leadership.removeHeld { _ in true }
            while let item = held.first, now.since(item.since) >= settings.requestTimeout / 8 * 7 {
                held.removeFirst()
                let reason =
                    isStuck(replica(slot))
                    ? "writes of slot \(slot) wait for their majority" : "slow scripts keep \(me.node) busy"
                respond(.outcome(.busy(reason)), to: item.request.number, at: item.origin)
            }
            while let item = held.first, !mustHold(item.request.operation, replica(slot)) {
                held.removeFirst()
                take(item.request, from: item.origin)
            }
            for item in held { leadership.hold(item) }
            if !held.isEmpty { procedures.holding.insert(slot) }
        }
    }
}

import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Computes each write on top of the pending ones, appends it with its answer, and answers when it is committed.
///
/// A write that changes nothing, such as a failed compare-and-set, is appended too. That makes its answer linearizable, and records its id:
/// a duplicate that is still on its way cannot take effect after the client was told that it did not.
package final class WritePath: ReplicatorAccess {
    package let replicator: Replicator
    private let runState: RunState
    let responder: Responder
    let cold: ColdReads
    private let keyspace: Keyspace
    let keyEvents: KeyEvents
    let clearance: Clearance
    let waitingRequests: WaitingRequests
    private let memory: MemoryLimits
    private let longCommandQueue: LongCommandQueue
    let writeSets: WriteSets
    let executor: Executor
    private let mirror: Mirror
    private let storedCommits: StoredCommits
    private let voter: Voter
    private let participant: Participant
    private let overtakenWrites: OvertakenWrites
    let provisional: ProvisionalResponder
    let earlyAnswers: EarlyAnswers

    init(
        _ replicator: Replicator, _ runState: RunState, _ responder: Responder, _ cold: ColdReads, _ keyspace: Keyspace,
        _ keyEvents: KeyEvents, _ clearance: Clearance, _ waitingRequests: WaitingRequests, _ memory: MemoryLimits,
        _ longCommandQueue: LongCommandQueue, _ writeSets: WriteSets, _ executor: Executor, _ mirror: Mirror,
        _ storedCommits: StoredCommits, _ voter: Voter, _ participant: Participant, _ provisional: ProvisionalResponder,
        _ earlyAnswers: EarlyAnswers, _ overtakenWrites: OvertakenWrites
    ) {
        (self.replicator, self.runState, self.responder, self.cold) = (replicator, runState, responder, cold)
        (self.keyspace, self.keyEvents, self.clearance, self.waitingRequests) = (keyspace, keyEvents, clearance, waitingRequests)
        (self.memory, self.longCommandQueue, self.writeSets, self.executor) = (memory, longCommandQueue, writeSets, executor)
        (self.mirror, self.storedCommits, self.voter, self.participant) = (mirror, storedCommits, voter, participant)
        (self.provisional, self.earlyAnswers, self.overtakenWrites) = (provisional, earlyAnswers, overtakenWrites)
    }

    func write(
        _ request: ForwardedRequest, from origin: Origin, _ replica: Replica, _ leadership: Leadership, isAttempt: Bool = false
    ) {
        if let known = replica.findRequest(request.request), !has(.applyTwice) {
            let answer = answer(of: known, key: request.key, in: request.slot)
            if integrity.stopIfCorrupt(replica) { return waitingRequests.hold(request, from: origin, replica) }
            return wait(known.version, known.timestamp, answer, request, from: origin, replica, leadership)
        }
        if let refusal = refusal(of: request, from: origin, replica) {
            return responder.respond(.outcome(refusal), to: request.number, at: origin)
        }
        guard let version = replica.nextVersion else {
            let reason = "slot \(request.slot) has used up the versions of its epoch"
            return responder.respond(.outcome(.unavailable(reason)), to: request.number, at: origin)
        }
        guard let (entry, answer) = cold.attempt(if: isAttempt, { makeEntry(for: request, from: origin, version, replica) })
        else {
            return
        }
        guard failure == nil else {
            return responder.respond(.outcome(.unavailable(responder.failureReason)), to: request.number, at: origin)
        }
        guard !runState.isAwaiting else { return }
        if integrity.stopIfCorrupt(replica) { return waitingRequests.hold(request, from: origin, replica) }
        if case .refused(let fault) = answer, case .crossSlot(.bundle) = request.operation {
            return responder.respond(.outcome(.refused(fault)), to: request.number, at: origin)
        }
        if runState.overrun != nil, longCommandQueue.hasOverrun(request), case .refused = answer {
            return longCommandQueue.begin(request, hasScanned: writeSets.view.hasScanned, from: origin, replica)
        }
        if has(.forgetIdleProcedures), case .procedure = request.operation, entry.change == .nothing {
            return wait(replica.log.position, wallTime, answer, request, from: origin, replica, leadership)
        }
        let write: WaitingWrite = waitingWrite(version, wallTime, answer, request, from: origin)
        if earlyAnswers.allows(request, in: replica), !writeSets.view.hasEnteredOthers {
            earlyAnswers.count(write, isPipeline: request.operation.isPipeline, leadership)
            earlyAnswers.propose(entry, in: replica, leadership)
            return responder.answer(write)
        }
        replicator.propose(entry, in: replica, leadership)
        guard !endsRequest(request, write.answer) || !provisional.take(write, replica, leadership) else { return }
        wait(write, replica, leadership)
    }

    /// Whether the answer goes straight to a client. Otherwise the coordinator goes on to a step that may rely on the commit.
    private func endsRequest(_ request: ForwardedRequest, _ answer: BriefAnswer) -> Bool {
        switch request.operation {
        case .crossSlot(.bundle(.prepare(let part, let participants, _))): participants.count == 1 && part.holdings.isEmpty
        case _ where request.lane == .own || request.operation.isStep: false
        case .procedure(let procedure): procedure.manner == .whole || procedure.manner == .pipeline || answer.withReply { _ in }
        default: true
        }
    }

    /// The log entry of a write, and its whole answer.
    private func makeEntry(for request: ForwardedRequest, from origin: Origin, _ version: Version, _ replica: Replica) -> (
        LogEntry, WriteAnswer
    ) {
        if recordsRefusal(of: request, replica), !request.operation.isOf(request.slot, replica) {
            let answer: WriteAnswer = .refused(.otherSlot)
            return (
                LogEntry(
                    version: version, request: request.request, timestamp: wallTime, key: request.key, change: .nothing,
                    answer: answer), answer
            )
        }
        if case .procedure(let procedure) = request.operation {
            return executor.makeEntry(running: procedure, for: request, version, replica)
        }
        if case .crossSlot(.bundle(let step)) = request.operation {
            return voter.makeEntry(for: step, request, from: origin, version, replica)
        }
        if case .batch(let items) = request.operation { return makeEntry(running: items, for: request, version, replica) }
        let computation: Computation = compute(request.operation, request.key, in: request.slot, version, replica)
        let entry: LogEntry = LogEntry(
            version: version, request: request.request, timestamp: wallTime, key: request.key,
            change: computation.change.placed(under: request.key, in: request.slot),
            answer: computation.answer.remembered)
        return (entry, computation.answer)
    }

    private func makeEntry(running items: [KeyedWrite], for request: ForwardedRequest, _ version: Version, _ replica: Replica)
        -> (LogEntry, WriteAnswer)
    {
        var items: [KeyedWrite] = items
        if has(.ignoreExpectations), items.contains(where: { $0.write.condition != .any }) {
            items = items.map {
                KeyedWrite(key: $0.key, write: Write($0.write.action, for: $0.write.lifetime, answersOld: $0.write.answersOld))
            }
        }
        let view: ProcedureView = writeSets.begin(version, in: request.slot, of: replica)
        defer { view.draft.end() }
        view.batch.runner = runState.runner
        let answer: WriteAnswer = view.batch.run(items)
        writeSets.finish(of: replica)
        return (LogEntry(view.draft, request: request.request, key: request.key, answer: BriefAnswer(answer.remembered)), answer)
    }

    /// Computes any write except a procedure or a batch.
    func compute(_ operation: Operation, _ key: [UInt8], in slot: Slot, _ version: Version, _ replica: Replica) -> Computation {
        switch operation {
        case .crossSlot(let step): return participant.compute(step, in: slot, version, replica)
        case .mirror(let write): return mirror.compute(write, in: slot, version, replica)
        case .lock(let step): return storedCommits.compute(step, in: slot, version, replica)
        default:
            let view = writeSets.begin(version, in: slot, of: replica)
            defer { view.draft.end() }
            view.batch.runner = runState.runner
            let computation = view.batch.compute(operation, key: key)
            return writeSets.finish(of: replica)
                ? Computation(change: view.draft.change, answer: computation.answer) : computation
        }
    }

    /// Why a new write cannot be appended.
    private func refusal(of request: ForwardedRequest, from origin: Origin, _ replica: Replica) -> Outcome? {
        if mayBeForgotten(request, replica) {
            return .unknown("slot \(request.slot) no longer remembers this request")
        }
        if request.isResend, overtakenWrites.contains(request, from: origin, replica) {
            return .busy("slot \(request.slot) has refused this write, and has run a later one of its connection")
        }
        guard request.operation.isOf(request.slot, replica) || recordsRefusal(of: request, replica) else {
            return .refused(.otherSlot)
        }
        if case .crossSlot(let step) = request.operation, participant.isStale(step, in: request.slot, replica) {
            return .refused(.interrupted)
        }
        if let refusal = mirror.refusal(of: request, replica) { return refusal }
        if let reason = memory.shortage(in: replica, for: request.operation) { return .full(reason) }
        if let reason = memory.refusal(of: request.operation, key: request.key, in: request.slot) {
            return .full(reason)
        }
        guard replicator.hasRoom(replica) else { return .busy("too many writes of slot \(request.slot) are under way") }
        if case .procedure = request.operation, !executor.hasRoomForReplies(replica) {
            return .busy("slot \(request.slot) keeps too many long replies that nobody has fetched")
        }
        return nil
    }

    /// A client's write that needs other shards uses up its id here. Its retry then follows the first attempt even after a merge.
    private func recordsRefusal(of request: ForwardedRequest, _ replica: Replica) -> Bool {
        request.request.isNamed && !request.operation.isStep
    }

    /// Whether a write with an unknown id may have taken effect and been forgotten.
    private func mayBeForgotten(_ request: ForwardedRequest, _ replica: Replica) -> Bool {
        guard let requests = replica.requests else { return false }
        if has(.forgetByEpochs), request.isResend { return request.firstEpoch <= requests.forgotten.epoch }
        if request.isResend, request.request.isNamed, replica.spansRing, mayHaveBeenDecided(request, replica) { return true }
        return replica.testMarks { table in
            request.isResend && table.mayHaveForgotten(request.request, firstEpoch: request.firstEpoch)
                || table.isBelowMark(request.request) && !has(.ignoreMarks)
        }
    }

    /// A transaction across shards that have merged since may have left only the id of its decision.
    private func mayHaveBeenDecided(_ request: ForwardedRequest, _ replica: Replica) -> Bool {
        let decision: RequestID = request.request.ofDecision
        return !request.operation.isStep
            && (replica.findRequest(decision) != nil || replica.testMarks { $0.isBelowMark(decision) })
    }

    /// The original answer of a retried write.
    private func answer(of known: RememberedRequest, key: [UInt8], in slot: Slot) -> WriteAnswer {
        switch known.answer.answer {
        case .conflict(let met): .conflict(met.completed(by: keyspace.verifiedEntry(key, in: slot)))
        case .written(.reply(nil)):
            .written(.reply(keyspace.verifiedEntry(known.request.nameOfReply(in: slot), in: slot)?.value))
        case let answer: answer
        }
    }

    func wait(
        _ version: Version, _ timestamp: Timestamp, _ answer: WriteAnswer, _ request: ForwardedRequest,
        from origin: Origin, _ replica: Replica, _ leadership: Leadership
    ) {
        wait(waitingWrite(version, timestamp, answer, request, from: origin), replica, leadership)
    }

    private func waitingWrite(
        _ version: Version, _ timestamp: Timestamp, _ answer: WriteAnswer, _ request: ForwardedRequest, from origin: Origin
    ) -> WaitingWrite {
        WaitingWrite(
            version: version, timestamp: timestamp, answer: BriefAnswer(answer), number: request.number,
            consistency: request.consistency, origin: origin, since: now)
    }

    func answer(_ replica: Replica, _ leadership: Leadership, everywhere: Version) {
        guard !leadership.waiting.isEmpty else { return }
        let (position, durable, commit) = (replica.log.position, replica.log.durable, replica.log.commit)
        leadership.waiting.take(through: has(.answerBeforeCommitted) ? durable : commit) { write in
            self.responder.answer(write)
        }
        guard leadership.waiting.hasOthers else { return }
        leadership.waiting.takeOthers { write in
            let reached: Version
            if write.consistency == .one {
                reached = has(.answerOneBeforeDurable) ? position : max(durable, commit)
            } else {
                reached = has(.answerAllAtMajority) ? commit : min(everywhere, commit)
            }
            guard write.version <= reached else {
                // Its coordinator has given it up: a write at `all` may wait for a member that is away.
                return now.since(write.since) > settings.requestTimeout * 2 + replicator.sizeAllowance.span
            }
            self.responder.answer(write)
            return true
        }
    }
}

extension Outcome {
    package init(_ answer: WriteAnswer, version: Version, timestamp: Timestamp) {
        switch answer {
        case .written(let result): self = .written(version: version, timestamp: timestamp, result: result)
        case .conflict(let present): self = .conflict(present)
        case .refused(let fault): self = .refused(fault)
        case .batch(let answers): self = .batch(version: version, timestamp: timestamp, answers)
        case .aborted(let index, let answer): self = .aborted(at: index, answer)
        }
    }
}

import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Procedures at the leader (docs/design/procedures.md).
///
/// Invariant: the effects of a procedure and its whole reply take effect with one entry of the log. A short reply is remembered with the request id. A
/// long one is one more effect, an entry of `Space.replies`, until its coordinator deletes it or it expires. So whoever has the effects
/// can give the reply. The exception is a large string that a lone GETSET or GETDEL replaced, which is not written a second time, and a reply that
/// is longer than any value.
package final class Executor: ReplicatorAccess {
    /// Longer than a request can be retried.
    private static let replyLifetime = RequestTable.age * 3

    package let replicator: Replicator
    let config: ServingConfiguration
    private let lockTable: LockTable
    let runState: RunState
    private let snapshots: Snapshots
    private let responder: Responder
    let cold: ColdReads
    private let watchHistory: WatchHistory
    private let blockedClients: BlockedClients
    private let heldKeyRules: HeldKeyRules
    let clearance: Clearance
    let evictor: Evictor
    let memory: MemoryLimits
    private let keyLocks: KeyLocks
    let writeSets: WriteSets

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ runState: RunState,
        _ snapshots: Snapshots, _ responder: Responder, _ cold: ColdReads, _ watchHistory: WatchHistory,
        _ blockedClients: BlockedClients, _ heldKeyRules: HeldKeyRules, _ clearance: Clearance, _ evictor: Evictor,
        _ memory: MemoryLimits, _ keyLocks: KeyLocks, _ writeSets: WriteSets
    ) {
        (self.replicator, self.config, self.lockTable, self.runState) = (replicator, config, lockTable, runState)
        (self.snapshots, self.responder, self.cold, self.watchHistory) = (snapshots, responder, cold, watchHistory)
        (self.blockedClients, self.heldKeyRules, self.clearance) = (blockedClients, heldKeyRules, clearance)
        (self.evictor, self.memory, self.keyLocks, self.writeSets) = (evictor, memory, keyLocks, writeSets)
    }

    /// Runs a procedure that writes.
    /// - Returns: its log entry, and its whole answer.
    func makeEntry(running procedure: Procedure, for request: ForwardedRequest, _ version: Version, _ replica: Replica) -> (
        LogEntry, WriteAnswer
    ) {
        defer { writeSets.view.draft.end() }
        let answer: WriteAnswer = run(procedure, as: request.request, in: request.slot, version, replica)
        guard case .written = answer else {
            let entry: LogEntry = LogEntry(
                version: version, request: request.request, timestamp: wallTime, key: request.key, change: .nothing,
                answer: answer.remembered)
            return (entry, answer)
        }
        writeSets.finish(of: replica)
        return (
            LogEntry(writeSets.view.draft, request: request.request, key: request.key, answer: BriefAnswer(answer.remembered)),
            answer
        )
    }

    /// Leaves its effects in the draft; they count only where the answer is `written`.
    /// - Parameter isPlainRead: nothing but a client's reply depends on it, so entries are verified only on demand.
    func run(
        _ procedure: Procedure, as request: RequestID?, in slot: Slot, _ version: Version, _ replica: Replica,
        on snapshot: Snapshots.Snapshot? = nil, isPlainRead: Bool = false
    ) -> WriteAnswer {
        guard let runner = runState.runner, !procedure.isInquiry else { return .refused(.interrupted) }
        let view = writeSets.begin(version, in: slot, of: replica)
        if procedure.isWrite { writeSets.allowPatches() }
        view.snapshot = snapshot
        // A long reply that began before a flush goes on.
        if snapshot != nil { view.draft.ignoreFlushes() }
        if isPlainRead { view.verifiesEntries = false }
        let answer: WriteAnswer = run(procedure, by: runner, on: view, as: request)
        if case .refused = answer { view.draft.isVoid = true } else if cold.hasMissed { view.draft.isVoid = true }
        if blockedClients.areAny, answer == .refused(.interrupted), let queues = blockedClients.promises.obstacle {
            if !cold.hasMissed { runState.awaited = .promise(queues) }
            return answer
        }
        guard lockTable.mayBlock(slot, replica) || lockTable.mayHoldDatabases, runState.overrun != slot || !procedure.mayRunLong,
            !cold.hasMissed,
            let needed = conflict(of: view, isWrite: procedure.isWrite, replica)
        else { return answer }
        (runState.awaited, view.draft.isVoid) = (needed, true)
        return .refused(.interrupted)
    }

    private func conflict(of view: ProcedureView, isWrite: Bool, _ replica: Replica) -> Awaited? {
        if isWrite, let database = heldKeyRules.conflict(of: view.draft) { return .database(database) }
        return lockTable.mayBlock(view.slot, replica)
            ? keyLocks.conflict(of: view, isWrite: isWrite, replica).map(Awaited.keys) : nil
    }

    @inline(__always)
    private func run(_ procedure: Procedure, by runner: any ProcedureRunner, on view: ProcedureView, as request: RequestID?)
        -> WriteAnswer
    {
        if !procedure.expectations.isEmpty, let answer = unmet(procedure.expectations, watchedAt: procedure.watchedAt) {
            return answer
        }
        guard runState.overrun != view.slot || !procedure.mayRunLong else { return .refused(.procedureTooSlow) }
        let reply: [UInt8]
        do { reply = try runner.run(procedure, on: view) } catch { return .refused(error) }
        return procedure.isWrite ? settle(reply, ofWrite: request) : .written(.reply(reply))
    }

    /// Adds a long reply to the draft's effects, and checks that they can be logged.
    /// - Parameters:
    ///   - digested: the reply, if its digest has been computed off the loop.
    ///   - request: nil if the write cannot come again.
    ///   - mayStage: whether the effects may take several log entries.
    func settle(_ reply: [UInt8], digested: Content? = nil, ofWrite request: RequestID?, mayStage: Bool = false) -> WriteAnswer {
        let isUnlogged: Bool =
            writeSets.view.mayLeaveReplyUnlogged && reply.count >= Limits.largeValueBytes || reply.count > Limits.valueBytesMax
        if let request, reply.count > Limits.rememberedReplyBytesMax, !isUnlogged {
            keep(digested ?? Content(digesting: reply), to: request)
        }
        guard reply.count <= Limits.replyBytesMax else { return .refused(.procedureTooLarge) }
        guard
            mayStage || writeSets.view.draft.changedBytes <= Limits.procedureEntryBytesMax
                || !writeSets.view.draft.hasSeveralChanges
        else {
            writeSets.view.noteOverrun()
            return .refused(.procedureTooLarge)
        }
        return .written(.reply(reply))
    }

    var expiryOfReplies: Timestamp { Timestamp(milliseconds: wallTime.milliseconds &+ Self.replyLifetime.wholeMilliseconds) }

    func hasRoomForReplies(_ replica: Replica) -> Bool { replica.tally.spaces.replyBytes < config.settings.keptReplyBytesMax }

    func keepIfLong(_ reply: [UInt8], to request: RequestID) {
        if reply.count > Limits.rememberedReplyBytesMax { keep(Content(digesting: reply), to: request) }
    }

    private func keep(_ reply: Content, to request: RequestID) {
        guard !has(.forgetLongReplies) else { return }
        let draft: Draft = writeSets.view.draft
        draft.put(
            reply, expiry: expiryOfReplies, at: request.nameOfReply(in: draft.slot).withUnsafeBytes(draft.unread))
    }

    /// Checks the keys under WATCH against the current write set.
    func unmet(_ expectations: [KeyedWrite], watchedAt: [Version]) -> WriteAnswer? {
        let draft: Draft = writeSets.view.draft
        func wasThere(_ name: [UInt8], since version: Version) -> Bool {
            watchHistory.wasThere(name, since: version, in: name.withUnsafeBytes(draft.slot(of:)))
        }
        func hasOnlyQuietWrites(_ watch: KeyedWrite) -> Bool {
            draft.outdatedVersion(of: watch).map { !wasThere(watch.key, since: $0) } ?? false
        }
        if let answer = writeSets.view.batch.unmet(expectations, isExcused: hasOnlyQuietWrites) { return answer }
        for (index, (item, since)) in zip(expectations, watchedAt).enumerated()
        where item.write.condition == .absent && wasThere(item.key, since: since) {
            return .aborted(at: UInt32(index), .conflict(.nothing))
        }
        return nil
    }

    /// Runs a read-only procedure after all writes in the log.
    func read(_ procedure: Procedure, in slot: Slot, of replica: Replica) -> Outcome {
        guard Operation.procedure(procedure).isOf(slot, replica) else { return .refused(.otherSlot) }
        defer { writeSets.view.draft.end() }
        var snapshot: Snapshots.Snapshot?
        if case .piece(let rest) = procedure.manner {
            snapshot = snapshots.use(rest.snapshot, of: replica, now: now)
            guard snapshot != nil else {
                return .busy(
                    "the collection changed too much, or slot \(slot) changed hands, while this long reply was made")
            }
        }
        let answer = run(procedure, as: nil, in: slot, replica.log.position, replica, on: snapshot, isPlainRead: true)
        writeSets.view.snapshot = nil
        guard failure == nil else { return .unavailable(responder.failureReason) }
        if let snapshot, !cold.hasMissed, case .written(.reply(let reply?)) = answer, ProcedureReply(reply).sequel == nil {
            snapshots.remove(snapshot)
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
    /// - Returns: `interrupted` if the copy cannot answer, so that the coordinator asks the leader.
    func readCopy(_ procedure: Procedure, in slot: Slot, of replica: Replica) -> Outcome {
        guard let runner = runState.runner, !procedure.isInquiry, !runState.isTurnLong() else {
            return .refused(.interrupted)
        }
        let view: ProcedureView = writeSets.begin(replica.log.commit, in: slot, of: replica, isOfCopy: true)
        defer { view.draft.end() }
        let reply: [UInt8]? = try? runner.run(procedure, on: view)
        guard failure == nil else { return .unavailable(responder.failureReason) }
        // A table that was just copied or repaired may be ahead of the log in parts, and show pages that never belonged together.
        let mayBeTorn: Bool = view.draft.latestVersion > replica.log.commit && view.draft.hasPages
        guard let reply, reply.count <= Limits.procedureBytesMax, !mayBeTorn, !integrity.hasCorruptEntry(replica) else {
            view.draft.isVoid = true
            return .refused(.interrupted)
        }
        return .answer(.reply(reply))
    }

    func onTick() { snapshots.removeUnused(for: settings.requestTimeout, now: now) }
}

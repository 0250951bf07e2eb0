import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// A leader's side of a parallel commit (docs/design/cross-slot.md#parallel-commit).
///
/// Invariants:
/// - A part that was refused, aborted or reported absent is never prepared afterwards. Only the leader of the part's epoch could
///   prepare it, and that leader remembers the revocation.
/// - A part that is being prepared waits for no key, so a prepared vote is never part of a deadlock.
/// - Locks and rows change only if the step's log entry is sure to be appended.
final class Voter: ReplicatorAccess {
    private var revoked: Revocations = Revocations()

    let replicator: Replicator
    private let runState: RunState
    private let responder: Responder
    private let lockDrain: LockDrain
    private let cold: ColdReads
    private let clearance: Clearance
    private let heldReads: HeldReads
    private let reservations: Reservations
    private let votes: VoteTable
    private let keyLocks: KeyLocks
    private let writeSets: WriteSets
    private let executor: Executor
    private let backupCuts: BackupCuts
    private let partRunner: PartRunner
    private let longParts: LongParts

    init(
        _ replicator: Replicator, _ runState: RunState, _ responder: Responder, _ lockDrain: LockDrain, _ cold: ColdReads,
        _ clearance: Clearance, _ heldReads: HeldReads, _ reservations: Reservations, _ votes: VoteTable, _ keyLocks: KeyLocks,
        _ writeSets: WriteSets, _ executor: Executor, _ backupCuts: BackupCuts, _ partRunner: PartRunner, _ longParts: LongParts
    ) {
        (self.replicator, self.runState, self.responder, self.lockDrain) = (replicator, runState, responder, lockDrain)
        (self.cold, self.clearance, self.heldReads, self.reservations) = (cold, clearance, heldReads, reservations)
        (self.votes, self.keyLocks, self.writeSets, self.executor) = (votes, keyLocks, writeSets, executor)
        (self.backupCuts, self.partRunner, self.longParts) = (backupCuts, partRunner, longParts)
    }

    private func revoke(_ id: Vote.ID) {
        revoked.insert(id, now: now)
        votes.release(id)
        longParts.cancel { Vote.ID(of: $0.part.attempt, in: $0.request.slot) == id }
    }

    private func isValid(_ part: BundleStep.Part, in slot: Slot, _ replica: Replica) -> Bool {
        (replica.isPartial || !part.holdings.isEmpty) && (part.epoch == replica.epoch || has(.prepareInAnyEpoch))
            && (!revoked.contains(Vote.ID(of: part.attempt, in: slot)) || has(.prepareWhenRevoked))
    }

    /// False if what was just computed rests on a cold key, a failed disk or a corrupt record.
    private func isSound(_ replica: Replica) -> Bool { !cold.hasMissed && failure == nil && !integrity.hasCorruptEntry(replica) }

    // MARK: Steps that write nothing

    func serve(_ step: BundleStep, _ request: ForwardedRequest, from origin: Origin, _ replica: Replica, isAttempt: Bool) {
        switch step {
        case .run(let part, _), .read(let part):
            let result: Outcome?? = cold.attempt(if: isAttempt) { run(part, for: request, from: origin, replica) }
            guard case let answer?? = result else { return }
            if !integrity.stopIfCorrupt(replica) { return respond(answer, toRun: request, from: origin, replica) }
        case .validate(let attempt):
            let id: Vote.ID = Vote.ID(of: attempt, in: request.slot)
            guard votes.reserved(id) != nil || has(.skipReadValidation) else { break }
            votes.release(id)
            return heldReads.awaitConfirmation(of: request, from: origin, replica, outcome: .answer(.count(0)))
        case .release(let attempt): revoke(Vote.ID(of: attempt, in: request.slot))
        case .inquire(let attempt):
            let id: Vote.ID = Vote.ID(of: attempt, in: request.slot)
            let standing: BundleStep.Standing = votes.vote(id).map { $0.intent == nil ? .committed : .prepared } ?? .absent
            guard failure == nil, !integrity.stopIfCorrupt(replica) else { break }
            if standing == .absent { revoke(id) }
            return heldReads.awaitConfirmation(of: request, from: origin, replica, outcome: .answer(.count(standing.rawValue)))
        case .prepare, .commit, .abort, .forget: break
        }
        responder.respond(.outcome(.refused(.interrupted)), to: request.number, at: origin)
    }

    /// - Returns: nil if the part has to wait for a key, or goes on in slices.
    private func run(_ part: BundleStep.Part, for request: ForwardedRequest, from origin: Origin, _ replica: Replica) -> Outcome?
    {
        guard isValid(part, in: request.slot, replica) else { return .refused(.interrupted) }
        let result: PartRunner.Result
        let isShared: Bool = if case .crossSlot(.bundle(.run(_, let isShared))) = request.operation { isShared } else { true }
        do { result = try partRunner.run(part, isWrite: !isShared, anchor: request.slot, replica) } catch {
            let isLong: Bool =
                error == .overran && isSound(replica)
                && longParts.begin(part, isShared: isShared, for: request, from: origin, replica)
            return isLong ? nil : .refused(.otherSlot)
        }
        guard isSound(replica) else { return .refused(.otherSlot) }
        guard keyLocks.makeWay(for: part.owner, in: result.intent.slots, against: result.conflict, replica) else {
            runState.noteAwaited(.keys(result.conflict ?? Claim(scope: .keys([]), isWrite: !isShared)))
            return nil
        }
        return keep(result, of: request, from: origin, since: now)
    }

    func stepLongParts() {
        guard let (run, end) = longParts.step(), case let replica = replica(run.request.slot) else { return }
        let outcome: Outcome =
            switch end {
            case .failure(let fault): .refused(fault)
            case .success where !isValid(run.part, in: run.request.slot, replica): .refused(.interrupted)
            case .success(let result): keep(result, of: run.request, from: run.origin, since: run.held.since)
            }
        respond(outcome, toRun: run.request, from: run.origin, replica)
    }

    /// Locks the keys of a part that has run, unless it is the only one of a read.
    /// - Parameter since: when it began to hold them. Requests that have waited longer take them away.
    private func keep(_ result: PartRunner.Result, of request: ForwardedRequest, from origin: Origin, since: Instant) -> Outcome {
        if case .crossSlot(.bundle(.run(let part, let isShared))) = request.operation {
            let id: Vote.ID = Vote.ID(of: part.attempt, in: request.slot)
            votes.reserve(result, for: part.owner, as: id, isShared: isShared, from: origin).since = since
        }
        return RunAnswer(cut: has(.ignoreCuts) ? 0 : backupCuts.latestCut, replies: result.replies.bytes).outcome
    }

    private func respond(_ outcome: Outcome, toRun request: ForwardedRequest, from origin: Origin, _ replica: Replica) {
        guard case .crossSlot(.bundle(.read)) = request.operation, case .answer = outcome else {
            return responder.respond(.outcome(outcome), to: request.number, at: origin)
        }
        heldReads.awaitConfirmation(of: request, from: origin, replica, outcome: outcome)
    }

    // MARK: Steps that write

    /// - Returns: the step's log entry and its answer. A refusal is not logged.
    func makeEntry(for step: BundleStep, _ request: ForwardedRequest, from origin: Origin, _ version: Version, _ replica: Replica)
        -> (LogEntry, WriteAnswer)
    {
        defer { writeSets.view.draft.end() }
        let write: StepWrite = StepWrite(request: request, origin: origin, version: version, replica: replica)
        var answer: WriteAnswer = .written()
        switch step {
        case .prepare(let part, let participants, let cut):
            answer = prepare(part, among: participants, cut: cut, write)
            if case .refused = answer, !cold.hasMissed { revoke(write.id(of: part.attempt)) }
        case .commit(let attempt, let finished): commit(write.id(of: attempt), forgetting: finished, write)
        case .forget(let finished): commit(nil, forgetting: finished, write)
        case .abort(let attempt): abort(write.id(of: attempt), write)
        case .run, .read, .validate, .release, .inquire: answer = .refused(.interrupted)
        }
        if case .refused = answer { _ = begin(write) }
        let remembered: BriefAnswer = BriefAnswer(answer.remembered)
        return (LogEntry(writeSets.view.draft, request: request.request, key: [], answer: remembered), answer)
    }

    private struct StepWrite {
        let request: ForwardedRequest
        let origin: Origin
        let version: Version
        let replica: Replica

        func id(of attempt: RequestID) -> Vote.ID { Vote.ID(of: attempt, in: request.slot) }
    }

    private func begin(_ write: StepWrite) -> Draft {
        let draft: Draft = writeSets.begin(write.version, in: write.request.slot, of: write.replica).draft
        writeSets.allowPatches()
        return draft
    }

    private func finish(_ write: StepWrite) -> Bool { executor.finishIfSound(write.replica) && !cold.hasMissed }

    private func prepare(_ part: BundleStep.Part, among participants: [Slot], cut: UInt64, _ write: StepWrite) -> WriteAnswer {
        let (id, replica): (Vote.ID, Replica) = (write.id(of: part.attempt), write.replica)
        // A vote that cannot be committed would keep the keys of all other participants locked. But a slow disk may still be syncing
        // an earlier vote of this transaction.
        guard isValid(part, in: id.slot, replica), !clearance.isStuck(replica) || votes.hasPrepared(id.attempt, in: replica),
            participants.count == 1 || !backupCuts.hasPassed(cut: cut, replica)
        else { return .refused(.interrupted) }
        var replies: [UInt8]? = part.keptAnswer
        if part.needsRun {
            guard participants.count == 1 || cut >= backupCuts.latestCut || has(.ignoreCuts), !lockDrain.isUnderWay(in: replica)
            else { return .refused(.interrupted) }
            let result: PartRunner.Result
            do { result = try partRunner.run(part, isWrite: true, anchor: id.slot, replica) } catch {
                return .refused(error == .overran ? .procedureTooSlow : .otherSlot)
            }
            guard isSound(replica) else { return .refused(.otherSlot) }
            guard keyLocks.makeWay(for: part.owner, in: result.intent.slots, against: result.conflict, replica) else {
                return .refused(.interrupted)
            }
            votes.reserve(result, for: part.owner, as: id, isShared: false, from: write.origin)
            replies = result.replies.bytes
        } else if !part.holdings.isEmpty {
            let ofRun: Vote.Intent? = part.hasRun ? votes.reserved(id)?.intent : Vote.Intent()
            guard let ofRun, part.holdings.allSatisfy({ isHeld($0, anchor: id.slot, replica) }) else {
                return .refused(.interrupted)
            }
            var result: PartRunner.Result = partRunner.adopt(part, anchor: id.slot, replica)
            result.intent.append(ofRun)
            votes.reserve(result, for: part.owner, as: id, isShared: false, from: write.origin)
        }
        return logVote(of: part, among: participants, cut: cut, answering: replies, write)
    }

    /// Logs the vote of a part that holds its keys. The only or last vote commits the transaction, so it applies its effects at once.
    private func logVote(
        of part: BundleStep.Part, among participants: [Slot], cut: UInt64, answering replies: [UInt8]?, _ write: StepWrite
    )
        -> WriteAnswer
    {
        let (id, replica): (Vote.ID, Replica) = (write.id(of: part.attempt), write.replica)
        guard let (intent, events) = votes.reserved(id) else { return .refused(.interrupted) }
        let (draft, isLast): (Draft, Bool) = (begin(write), participants.count == 1 || part.keptAnswer != nil)
        if isLast { apply(intent, events, to: draft, replica) }
        if participants.count > 1 {
            backupCuts.raise(CutMark(number: cut), in: draft, replica, for: part.owner)
            put(Vote(among: participants, isLast ? nil : intent), as: id, in: draft)
        }
        if let replies { executor.keepIfLong(replies, to: write.request.request) }
        guard finish(write) else {
            votes.release(id)
            return .refused(.interrupted)
        }
        if participants.count > 1 { votes.notePrepared(id, among: participants) } else { votes.release(id) }
        if isLast { votes.noteCommitted(id, at: write.version) }
        for lock in part.holdings.lazy.map(\.lock) { reservations.release(lock.version, in: lock.slot, replica) }
        return .written(replies.map { .reply($0) } ?? .none)
    }

    private func isHeld(_ holding: BundleStep.Holding, anchor: Slot, _ replica: Replica) -> Bool {
        let lock: SlotLock.ID = holding.lock
        return replica.holds(lock.slot) && holding.effects.areOf(lock.slot) && (!holding.effects.isStaged || lock.slot == anchor)
            && (reservations.reservation(lock.version, in: lock.slot) != nil || has(.voteUnreserved))
    }

    private func commit(_ id: Vote.ID?, forgetting finished: [RequestID], _ write: StepWrite) {
        let draft: Draft = begin(write)
        var (committed, forgotten): (Vote.ID?, [Vote.ID]) = (nil, finished.map(write.id).filter { votes.vote($0)?.intent == nil })
        if let id, let vote = votes.vote(id), let intent = vote.intent {
            apply(intent, votes.events(of: id), to: draft, write.replica)
            put(Vote(among: vote.participants, nil), as: id, in: draft)
            committed = id
            if has(.forgetVotesAtCommit) { forgotten.append(id) }
        }
        for id in forgotten { draft.remove(draft.unread(id.name, in: id.slot)) }
        guard finish(write) else { return }
        if let committed { votes.noteCommitted(committed, at: write.version) }
        for id in forgotten { votes.remove(id) }
    }

    private func abort(_ id: Vote.ID, _ write: StepWrite) {
        let draft: Draft = begin(write)
        revoke(id)
        guard votes.vote(id)?.intent != nil else { return }
        draft.remove(draft.unread(id.name, in: id.slot))
        if finish(write) { votes.remove(id) }
    }

    private func apply(_ intent: Vote.Intent, _ events: [NameEvent], to draft: Draft, _ replica: Replica) {
        replicator.check(intent.slots.allSatisfy(replica.holds), "a shard does not split while it has a prepared vote")
        if let scope = intent.flush {
            let others: Set<Database> = scope == .allDatabases ? writeSets.view.occupiedDatabases() : []
            for database in others.union([.zero]).sorted(by: { $0.number < $1.number }) { draft.flush(database) }
        }
        draft.events? += events
        let isIntact: Bool = draft.make(packed: intent.changes) { !replicator.isBeyondMemory || !cold.isCold($0, in: $1) }
        if !isIntact { integrity.noteCorruptEntry(in: replica) }
    }

    private func put(_ vote: Vote, as id: Vote.ID, in draft: Draft) {
        var writer: ByteWriter = ByteWriter(reserving: 256 + (vote.intent.map { $0.changes.count + 10 * $0.keys.count } ?? 0))
        writer.write(vote)
        draft.put(Content(digesting: writer.bytes), expiry: nil, at: draft.unread(id.name, in: id.slot))
    }
}

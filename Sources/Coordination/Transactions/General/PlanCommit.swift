import TorcBase
import TorcEngine
import TorcInterface
import TorcModel
import TorcReplication
import TorcRequests

/// Commits the effects that a `CrossSlotDriver` has computed, by a `ParallelCommit` (docs/design/cross-slot.md#computed-effects).
///
///     run the bundle, if any ──▶ stage large effects, validate the shards that were only read ──▶ vote ──▶ wait for staged effects
///
/// Invariants: no reservation ends before the bundle holds its keys. No vote is sent before all pieces and validations have succeeded, since
/// the last vote commits the transaction.
final class PlanCommit {
    private unowned let coordinator: Coordinator
    private let locks: HeldLocks
    private let request: CrossSlotRequest
    private let id: TransactionID
    private let preconditions: StepSender
    private var participants: [ParallelCommit.Participant] = []
    /// For each shard that votes, the participant that takes its next slot.
    private var indices: [ShardID: Int] = [:]
    /// The reservations that each participant's vote replaces.
    private var replaced: [[SlotLock.ID]] = []
    private let division: DividedTransaction?
    /// For each command of the bundle, the index of its participant.
    private var routes: [Int] = []
    /// One for each request. Those of a divided transaction get the bundle's replies once that has run.
    private var answers: [WriteAnswer]
    private(set) var stagedSlots: [Slot] = []
    private let changedSlots: [Slot]
    /// Those that this node publishes, because the leaders would do so in any order.
    private var events: [NameEvent] = []
    private let eventEnds: [Int]
    /// The reservation under which a request with a client's id votes.
    private let namedLock: SlotLock.ID?
    private let cut: UInt64
    private weak var commit: ParallelCommit?
    private var failure: StepFailure = StepFailure()

    /// Nothing is sent before `run`.
    /// - Parameter division: the transaction of whose rest this is the plan.
    init(
        _ plan: CrossSlotRun.Plan, dividedAs division: DividedTransaction?, of requests: [CrossSlotRequest],
        under locks: HeldLocks, as id: TransactionID, at coordinator: Coordinator
    ) {
        (self.coordinator, self.locks, request, self.id, self.division) = (coordinator, locks, requests[0], id, division)
        (preconditions, changedSlots, cut) = (StepSender(coordinator), plan.effects.keys.sorted(), plan.cut)
        (answers, eventEnds) = (plan.answers, plan.eventEnds)
        // A request that may be resent votes in the slot where a retry looks for the first answer, even if it changes nothing.
        namedLock = request.name == nil ? nil : locks.id(in: request.slot)
        if let namedLock {
            add(plan.effects[request.slot] ?? [SlotEffects()], under: namedLock, isAnchor: true)
            participants[0].part.keptAnswer = KeptAnswer.bytes(of: plan.answers[0], ticket: namedLock.version)
        }
        for slot in changedSlots where slot != namedLock?.slot {
            guard let pieces = plan.effects[slot], let lock = locks.id(in: slot) else {
                failure.note(.refused(.interrupted))
                continue
            }
            add(pieces, under: lock, isAnchor: false)
        }
        if let division, request.operation.isWrite { add(division.bundle) }
        if participants.count == 1, division == nil { participants[0].part.events = plan.events } else { events = plan.events }
        for span in locks.spans { addUnchanged(span, isRead: true) }
        for (slot, lock) in locks.slots.sorted(by: { $0.key < $1.key }) where plan.effects[slot] == nil && slot != namedLock?.slot
        {
            let isRead: Bool = lock.isSurveyed || plan.readSlots.contains(slot) || requests.contains { $0.slot == slot }
            addUnchanged(SlotLock.ID(slot: slot, version: lock.ticket), isRead: isRead)
        }
        if participants.count > 1 { confirmDoubtfulShards() }
        // The parts of a read do not vote, so they take over no reservation.
        if let division, !request.operation.isWrite { add(division.bundle) }
    }

    private var replicator: Replicator { coordinator.replicator }

    // MARK: Dividing the plan

    /// - Parameter isAnchor: whether the vote has to be stored in the lock's slot.
    private func add(_ pieces: [SlotEffects], under lock: SlotLock.ID, isAnchor: Bool) {
        let replica: Replica = replicator.replica(lock.slot)
        var effects: SlotEffects = pieces[0]
        if effects.isStaged {
            stage(pieces, under: lock)
            (effects.changes, effects.needsRoom) = ([], false)
        }
        var index: Int = indices[replica.shard] ?? participants.count
        if index == participants.count || effects.isStaged || !fits(effects, into: participants[index]) {
            // A commit deletes the earlier votes in its slot, so most votes go to the shard's lowest. Only the first can have that.
            let hasOwnSlot: Bool = isAnchor || effects.isStaged || index < participants.count
            index = participants.count
            participants.append(ParallelCommit.Participant(replica, at: hasOwnSlot ? lock.slot : replica.firstSlot, in: id))
            indices[replica.shard] = index
        }
        participants[index].part.holdings.append(BundleStep.Holding(lock, effects))
        participants[index].noteWork(count: effects.changes.count, bytes: effects.bytes)
    }

    private func add(_ bundle: CommandBundle) {
        let notesEvents: Bool = coordinator.service.keyEvents.notesEvents
        bundle.commands.forEach { item in
            let replica: Replica = replicator.replica(item.slot)
            let index: Int = indices[replica.shard] ?? participants.count
            if index == participants.count {
                participants.append(ParallelCommit.Participant(replica, at: replica.firstSlot, in: id))
            }
            indices[replica.shard] = index
            participants[index].part.commands.append(item)
            (participants[index].part.mayRunLong, participants[index].part.returnsEvents) = (true, notesEvents)
            routes.append(index)
            return true
        }
        for watch in bundle.watches {
            if let index = indices[replicator.shard(of: watch.slot)] { participants[index].part.watches.append(watch) }
        }
    }

    private func fits(_ effects: SlotEffects, into participant: ParallelCommit.Participant) -> Bool {
        participant.count + effects.changes.count <= coordinator.service.settings.voteChangesMax
            && participant.bytes + effects.bytes <= ParallelCommit.partBytesMax
    }

    private func stage(_ pieces: [SlotEffects], under lock: SlotLock.ID) {
        stagedSlots.append(lock.slot)
        for piece in pieces { require(.stage(lock.version, piece), in: lock.slot, bytes: piece.bytes) }
    }

    /// A reservation that nothing depends on is left to `HeldLocks.releaseAll`.
    private func addUnchanged(_ lock: SlotLock.ID, isRead: Bool) {
        if let index = indices[replicator.shard(of: lock.slot)] {
            participants[index].part.holdings.append(BundleStep.Holding(lock))
        } else if isRead, participants.isEmpty || !replicator.has(.voteBeforeValidation) {
            require(.validate(lock.version), in: lock.slot) { [locks] in locks.forget(lock) }
        }
    }

    /// A shard without a majority would keep the keys of all others locked. An inquiry is answered only once a majority has confirmed its leader.
    private func confirmDoubtfulShards() {
        for shard in indices.keys.sorted() where !replicator.canVote(replicator.replica(shard)) {
            require(.bundle(.inquire(id.request)), in: shard.firstSlot)
        }
    }

    private func require(_ step: CrossSlotStep, in slot: Slot, bytes: Int = 0, onSuccess: @escaping () -> Void = {}) {
        preconditions.add(.crossSlot(step), to: slot, bytes: bytes) { [self] outcome in
            switch outcome {
            case .answer, .written: onSuccess()
            default: failure.note(outcome, of: preconditions)
            }
        }
    }

    // MARK: Running

    func run(onEnd: @escaping (CommitEnd) -> Void) {
        guard let division else { return vote(by: nil, onEnd: onEnd) }
        let commit: ParallelCommit = makeCommit()
        guard request.operation.isWrite else {
            return commit.read { [self, unowned commit] in
                guard case .done = $0 else { return end(commit, $0, onEnd) }
                join(division, ranBy: commit)
                vote(by: nil, onEnd: onEnd)
            }
        }
        commit.lock(onEnd: { [self, unowned commit] in end(commit, $0, onEnd) }) { [self] in
            join(division, ranBy: commit)
            vote(by: commit, onEnd: onEnd)
        }
    }

    /// Puts the bundle's replies and events among those of the rest.
    private func join(_ division: DividedTransaction, ranBy commit: ParallelCommit) {
        guard case .written(.reply(let ofRest?)) = answers[0] else { return }
        var (replies, next): ([ProcedureReply], IndexingIterator<[Int]>) = (
            commit.participants.map(\.replies), routes.makeIterator()
        )
        let ofBundle: ProcedureReply? = division.bundle.reply { reply in
            next.next().flatMap { replies[$0].next(reportingTo: &reply) }
        }
        answers = [.written(.reply(ofBundle.map { division.join(ProcedureReply(ofRest), $0).bytes }))]
        if let namedLock { commit.keep(KeptAnswer.bytes(of: answers[0], ticket: namedLock.version)) }
        replies = commit.participants.map(\.replies)
        events = division.joinEvents(events, endingAt: eventEnds, routes.map { replies[$0].nextEvents() })
    }

    /// - Parameter locked: the commit whose parts have run already.
    private func vote(by locked: ParallelCommit?, onEnd: @escaping (CommitEnd) -> Void) {
        preconditions.run { [self] in
            // The bundle may have waited long for its keys.
            if locked != nil, coordinator.isAbandoned(request.token) { failure.note(.abandoned) }
            if let outcome = failure.outcome { return locked?.withdraw() ?? onEnd(.failed(outcome)) }
            guard locked != nil || !participants.isEmpty else {
                return onEnd(.committed(answers, at: replicator.wallTime, writes: []))
            }
            let commit: ParallelCommit = locked ?? makeCommit()
            commit.prepare(after: cut) { [self] in
                for event in events { coordinator.service.keyEvents.publish(event) }
            } onEnd: { [self, unowned commit] in
                end(commit, $0, onEnd)
            }
        }
    }

    /// Ends the attempt of a client that has given up, unless all its votes have been sent.
    func abandon() {
        guard commit?.isLocking == false else { return }
        failure.note(.abandoned)
        commit?.withdraw()
    }

    /// Takes an id for the votes. `Revocations` refuses old ones, so that is done as late as possible.
    private func makeCommit() -> ParallelCommit {
        replaced = participants.map { $0.part.holdings.map(\.lock) }
        let commit: ParallelCommit = ParallelCommit(
            of: exchange(&participants, with: []), as: coordinator.crossSlot.nextID(), request.consistency, at: coordinator)
        commit.name = request.name.map { ClientRequest(id: $0.id.ofDecision, isRetry: $0.isRetry) }
        // The answer to a batch has the version of its first key.
        if request.procedure == nil { commit.awaitsCommits = true }
        self.commit = commit
        return commit
    }

    private func end(_ commit: ParallelCommit, _ end: ParallelCommit.End, _ onEnd: @escaping (CommitEnd) -> Void) {
        preconditions.dropUnsent()
        switch end {
        case .done: conclude(commit, onEnd)
        case .lost: onEnd(.failed(.refused(.interrupted)))
        case .unfit(let outcome): onEnd(.failed(failure.outcome ?? outcome))
        case .failed(let outcome): if case .unknown = outcome { onEnd(.final(outcome)) } else { onEnd(.failed(outcome)) }
        case .repeated(let outcome): onEnd(.final(outcome))
        }
    }

    private func conclude(_ commit: ParallelCommit, _ onEnd: @escaping (CommitEnd) -> Void) {
        for (participant, held) in zip(commit.participants, replaced) {
            for lock in held {
                locks.forget(lock)
                locks.positions[lock.slot] = participant.version
            }
        }
        var writes: [KeyChange.Write] = changedSlots.map { KeyChange.Write(slot: $0, version: locks.positions[$0] ?? .zero) }
        for (slot, index) in zip(division?.bundle.slots ?? [], routes) {
            writes.append(KeyChange.Write(slot: slot, version: commit.participants[index].version))
            locks.positions[slot] = commit.participants[index].version
        }
        if !commit.isApplied { writes = [] }
        let time: Timestamp = commit.participants[0].timestamp
        // A read of the slot is held until its staged effects are applied.
        let steps: StepSender = StepSender(coordinator)
        for slot in stagedSlots { steps.add(.query(.entries([])), to: slot) }
        steps.run { [answers, writes] in onEnd(.committed(answers, at: time, writes: writes)) }
    }
}

import TorcBase
import TorcInterface
import TorcModel
import TorcReplication
import TorcRequests

/// The rounds of one attempt to commit a transaction in several shards at once (docs/design/cross-slot.md#parallel-commit).
///
///     writes:           prepare ───────────────────────────────┬─▶ end, commit
///     contended writes: run ──▶ prepare ───────────────────────┤
///     named writes:     prepare the others ──▶ prepare the first ┘
///     reads:            run ──▶ validate ──▶ end
///     reads of a shard: read ──▶ end
///
/// Invariant: the transaction is committed once every part is prepared. So the attempt aborts only while some part is sure never to be
/// prepared, and leaves an unknown outcome to `VoteRecovery`.
final class ParallelCommit {
    enum End {
        case done
        /// Nothing was done, and another attempt may succeed.
        case lost
        /// Nothing was done, because a shard does not take such a part.
        case unfit(Outcome)
        case failed(Outcome)
        /// The client's request was carried out before, with this outcome.
        case repeated(Outcome)
    }

    /// One vote. A shard has several if its share of the transaction is too large for one log entry.
    struct Participant {
        /// What a command or change costs its leader, in bytes.
        private static let itemWeight: Int = 128

        /// The slot that stores the vote. No other participant has it.
        let anchor: Slot
        var part: BundleStep.Part
        var replies: ProcedureReply = ProcedureReply()
        /// Of its commands or changes.
        private(set) var count: Int = 0
        private(set) var bytes: Int = 0
        /// Of its latest log entry.
        fileprivate(set) var version: Version = .zero
        fileprivate(set) var timestamp: Timestamp = Timestamp(milliseconds: 0)
        fileprivate var hasRefused: Bool = false

        init(_ replica: Replica, at anchor: Slot, in id: TransactionID) {
            (self.anchor, part) = (anchor, BundleStep.Part(of: id, in: replica.epoch))
        }

        fileprivate var weight: Int { bytes + count * Self.itemWeight }

        mutating func noteWork(count: Int, bytes: Int) { (self.count, self.bytes) = (self.count + count, self.bytes + bytes) }
    }

    static let partBytesMax: Int = 2 << 20

    private unowned let coordinator: Coordinator
    private let attempt: RequestID
    private let consistency: Consistency
    private(set) var participants: [Participant]
    /// The client's request id. The first participant then has a `keptAnswer`, and votes under this id after all others.
    var name: ClientRequest?
    /// Whether the attempt ends only when the effects are applied.
    var awaitsCommits: Bool
    /// True if its steps cannot all be sent at once.
    let isLong: Bool
    /// True if the participants' versions are those of the entries that have applied the effects.
    private(set) var isApplied: Bool = false
    private var hasSentPrepares: Bool = false
    private var hasSentNamedVote: Bool = false
    /// That of the latest round.
    private weak var sender: StepSender?
    private var onEnd: ((End) -> Void)?

    init(of participants: [Participant], as attempt: RequestID, _ consistency: Consistency, at coordinator: Coordinator) {
        (self.participants, self.attempt, self.coordinator) = (participants, attempt, coordinator)
        self.consistency = consistency == .all ? .all : .quorum
        isLong = participants.reduce(0) { $0 + $1.weight } > StepSender.bytesMax
        awaitsCommits = isLong || consistency == .all
        for index in participants.indices { self.participants[index].part.attempt = attempt }
    }

    /// True while the attempt is under way, and no part can be prepared.
    var isLocking: Bool { onEnd != nil && !hasSentPrepares }

    /// True while some vote has not been sent.
    private var mayAbort: Bool { onEnd != nil && (!hasSentPrepares || (name == nil ? isSendingVotes : !hasSentNamedVote)) }
    private var isSendingVotes: Bool { sender?.hasUnsent == true }

    // MARK: Beginning

    func read(onEnd: @escaping (End) -> Void) {
        self.onEnd = onEnd
        guard participants.count > 1 else { return run({ .read($0) }) { [self] in end(.done) } }
        run({ .run($0, isShared: true) }) { [self] in validate() }
    }

    /// Has the parts wait for their keys and run, so that no conflict can refuse their votes. That costs a round trip.
    /// - Parameter next: has to call `prepare` or `withdraw`.
    func lock(onEnd: @escaping (End) -> Void, then next: @escaping () -> Void) {
        self.onEnd = onEnd
        run({ .run($0, isShared: false) }, then: next)
    }

    /// - Parameters:
    ///   - cut: one that the transaction comes after, besides those that this node knows.
    ///   - onCommitted: is called as soon as the transaction is committed, before any commit is sent.
    func prepare(after cut: UInt64 = 0, onCommitted: @escaping () -> Void, onEnd: @escaping (End) -> Void) {
        self.onEnd = onEnd
        prepare(cut: max(cut, coordinator.bundles.latestCut), onCommitted)
    }

    /// Replaces the `keptAnswer` of the first participant. Call this before `prepare`.
    func keep(_ answer: [UInt8]) { participants[0].part.keptAnswer = answer }

    // MARK: Rounds

    /// - Parameter accept: returns false if the attempt has to be given up.
    private func ask(
        _ indices: some BidirectionalCollection<Int>, at level: Consistency = .quorum, _ step: (Participant) -> BundleStep,
        accept: @escaping (inout Participant, Outcome) -> Bool, then next: @escaping () -> Void
    ) {
        let steps: StepSender = StepSender(coordinator, consistency: level)
        sender = steps
        for index in indices.reversed() {
            let participant: Participant = participants[index]
            steps.add(.crossSlot(.bundle(step(participant))), to: participant.anchor, bytes: participant.weight) {
                [self] outcome in
                if onEnd != nil, !accept(&participants[index], outcome) { giveUp(at: index, after: outcome) }
                if onEnd == nil { steps.dropUnsent() }
            }
        }
        steps.run { [self] in if onEnd != nil { next() } }
    }

    private func run(_ step: (BundleStep.Part) -> BundleStep, then next: @escaping () -> Void) {
        ask(participants.indices.filter { participants[$0].part.needsRun || participants[$0].part.flush != nil }) { participant in
            var part: BundleStep.Part = participant.part
            part.holdings = []
            return step(part)
        } accept: { [bundler = coordinator.bundles] participant, outcome in
            guard let answer = RunAnswer(outcome) else { return false }
            bundler.noteCut(answer.cut)
            participant.replies = ProcedureReply(answer.replies)
            (participant.part.commands, participant.part.watches, participant.part.hasRun) = (CommandList(), [], true)
            return true
        } then: {
            next()
        }
    }

    private func validate() {
        ask(participants.indices, { _ in .validate(attempt) }) { _, outcome in
            if case .answer = outcome { true } else { false }
        } then: { [self] in
            end(.done)
        }
    }

    private func prepare(cut: UInt64, _ onCommitted: @escaping () -> Void) {
        let anchors: [Slot] = participants.map(\.anchor)
        let (isNamed, isAlone): (Bool, Bool) = (name != nil, participants.count == 1)
        let step: (Participant) -> BundleStep = { .prepare($0.part, participants: anchors, cut: cut) }
        let finish: () -> Void = { [self] in
            onCommitted()
            if isAlone { endApplied() } else { commit() }
        }
        var doubt: Outcome?
        hasSentPrepares = true
        let indices: Range<Int> = participants.indices.dropFirst(isNamed ? 1 : 0)
        if let name, coordinator.replicator.has(.sendNamedVoteEarly) { prepareLast(step(participants[0]), as: name) {} }
        ask(indices, at: isAlone ? consistency : .quorum, step) { [self] participant, outcome in
            switch outcome {
            case .written(let version, let timestamp, let result):
                if case .reply(let replies?) = result { participant.replies = ProcedureReply(replies) }
                (participant.version, participant.timestamp, participant.part.holdings) = (version, timestamp, [])
            case .unknown where !mayAbort: doubt = outcome
            default: return false
            }
            return true
        } then: { [self] in
            if let doubt { return end(.failed(doubt)) }
            if let name { prepareLast(step(participants[0]), as: name, then: finish) } else { finish() }
        }
    }

    /// The leader stores one vote under the client's id, and answers all later ones with that one's `KeptAnswer`.
    private func prepareLast(_ step: BundleStep, as name: ClientRequest, then next: @escaping () -> Void) {
        let level: Consistency = participants.count == 1 ? consistency : .quorum
        hasSentNamedVote = true
        coordinator.ask(.crossSlot(.bundle(step)), of: [], in: participants[0].anchor, consistency: level, as: name) {
            [self] outcome in
            guard case .written(let version, let timestamp, let result) = outcome else {
                guard case .unknown = outcome else { return giveUp(at: 0, after: outcome) }
                abortUnlessStored()
                return end(.failed(outcome))
            }
            guard case .reply(let bytes) = result, bytes != participants[0].part.keptAnswer else {
                (participants[0].version, participants[0].timestamp) = (version, timestamp)
                return next()
            }
            // Without its record the vote may be this attempt's, after a resend.
            let kept: KeptAnswer = KeptAnswer(bytes)
            if kept.ticket == nil { abortUnlessStored() } else { releaseParts() }
            guard let answer = kept.answer else {
                return end(.failed(.unknown("this request was carried out before, but its answer is not kept")))
            }
            awaitConsistency { [self] in end(.repeated(Outcome(answer, version: version, timestamp: timestamp))) }
        }
    }

    /// Frees the keys of the other votes sooner than `VoteRecovery` would.
    private func abortUnlessStored() {
        coordinator.ask(.crossSlot(.bundle(.inquire(attempt))), of: [], in: participants[0].anchor) { [self] outcome in
            if outcome == .answer(.count(BundleStep.Standing.absent.rawValue)) { releaseParts() }
        }
    }

    private func commit() {
        let (steps, recovery): (StepSender, VoteRecovery) = (StepSender(coordinator), coordinator.voteRecovery)
        var doubt: String?
        // The named vote is committed already.
        for index in participants.indices.dropFirst(name == nil ? 0 : 1).reversed() {
            let anchor: Slot = participants[index].anchor
            let step: BundleStep = .commit(attempt, forgetting: recovery.takeFinished(at: anchor))
            steps.add(.crossSlot(.bundle(step)), to: anchor, bytes: participants[index].weight) { [self] outcome in
                guard case .written(let version, let timestamp, _) = outcome else { return doubt = Self.doubt(about: anchor) }
                (participants[index].version, participants[index].timestamp) = (version, timestamp)
            }
        }
        steps.run { [self] in
            if doubt == nil { recovery.forgetSoon(attempt, at: participants.lazy.map(\.anchor)) }
            if let doubt, consistency == .all { return end(.failed(.unknown(doubt))) }
            awaitConsistency { [self] in endApplied() }
        }
        // Invalidations leave at the commit, and must not come after the reply.
        if !awaitsCommits, name == nil, coordinator.service.keyEvents.changes == nil { end(.done) }
    }

    /// At `all`, logs an empty entry behind the effects in each shard, and waits until every member has that. The commits themselves
    /// do not wait for a member that is away, since later ones would keep their keys locked meanwhile.
    private func awaitConsistency(then next: @escaping () -> Void) {
        guard consistency == .all else { return next() }
        let steps: StepSender = StepSender(coordinator, consistency: .all)
        for anchor in participants.map(\.anchor) {
            steps.add(.crossSlot(.bundle(.forget([]))), to: anchor) { [self] outcome in
                if case .written = outcome {} else { end(.failed(.unknown(Self.doubt(about: anchor)))) }
            }
        }
        steps.run(then: next)
    }

    private static func doubt(about slot: Slot) -> String { "not every member of slot \(slot) has the transaction" }

    /// Keeps the locks of the parts that have run while the others wait for theirs, and the votes of a long attempt.
    func renew(hasLongPart: Bool) {
        guard onEnd != nil, isLocking || isLong else { return }
        coordinator.renew(participants[0].part.owner, in: participants.map(\.anchor), isLong: isLong || hasLongPart)
    }

    // MARK: Ending

    /// Ends the attempt as unfit, unless all its votes have been sent.
    func withdraw() {
        guard mayAbort, let onEnd = onEnd.take() else { return }
        releaseParts()
        onEnd(.unfit(.refused(.otherSlot)))
    }

    private func giveUp(at index: Int, after outcome: Outcome) {
        participants[index].hasRefused = [.refused(.interrupted), .refused(.otherSlot), .refused(.procedureTooSlow)].contains(
            outcome)
        let onEnd: ((End) -> Void)? = onEnd.take()
        releaseParts()
        // A script may be what has killed the leader. The general route limits how often it is run again.
        let part: BundleStep.Part = participants[index].part
        let isSuspect: Bool =
            !part.commands.scripts.isEmpty && coordinator.replicator.replica(participants[index].anchor).epoch != part.epoch
        switch outcome {
        case .refused(.interrupted) where !isSuspect: onEnd?(.lost)
        case .refused, .full: onEnd?(.unfit(outcome))
        default: onEnd?(.failed(outcome.asFailureOfStep))
        }
    }

    private func releaseParts() {
        let steps: StepSender = StepSender(coordinator)
        for participant in participants.reversed() where !participant.hasRefused {
            steps.add(.crossSlot(.bundle(hasSentPrepares ? .abort(attempt) : .release(attempt))), to: participant.anchor)
        }
        steps.run {}
    }

    private func endApplied() {
        isApplied = true
        end(.done)
    }

    private func end(_ end: End) { onEnd.take()?(end) }
}

extension Replicator {
    /// A shard that cannot answer would keep the keys of all other participants locked.
    func canVote(_ replica: Replica) -> Bool {
        guard replica.isPartial, let configuration = replica.configuration, let leader = replica.primary else { return false }
        return isReachable(leader) && configuration.members.count(where: isReachable) >= configuration.majority
    }
}

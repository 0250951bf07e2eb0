import TorcBase
import TorcModel
import TorcReplication

/// The rounds of one attempt to commit a transaction in several shards at once (docs/design/cross-slot.md#parallel-commit).
///
///     writes:           prepare ───────────┬─▶ end, commit
///     contended writes: run ──▶ prepare ───┘
///     reads:            run ──▶ validate ──▶ end
///
/// Invariant: the transaction is committed once every part is prepared. So the attempt aborts only after some part has been refused for
/// good, and leaves an unknown outcome to `VoteRecovery`.
final class ParallelCommit {
    enum End {
        case done
        /// Nothing was done, and another attempt may succeed.
        case lost
        /// Nothing was done, because a shard does not take such a part.
        case unfit(Outcome)
        case failed(Outcome)
    }

    struct Participant {
        /// The shard's lowest slot.
        let anchor: Slot
        var part: BundleStep.Part
        var replies: ProcedureReply = ProcedureReply()
        /// Of its latest log entry.
        fileprivate(set) var version: Version = .zero
        fileprivate var hasRefused: Bool = false

        init(_ replica: Replica, in id: TransactionID) {
            (anchor, part) = (replica.firstSlot, BundleStep.Part(of: id, in: replica.epoch))
        }
    }

    private unowned let coordinator: Coordinator
    private let attempt: RequestID
    private(set) var participants: [Participant]
    /// True if the participants' versions are those of the entries that have applied the effects.
    private(set) var isApplied: Bool = false
    private var hasSentPrepares: Bool = false
    private var onEnd: ((End) -> Void)?

    init(of participants: [Participant], as attempt: RequestID, at coordinator: Coordinator) {
        (self.participants, self.attempt, self.coordinator) = (participants, attempt, coordinator)
    }

    /// True while the attempt is under way, and no part can be prepared.
    var isLocking: Bool { onEnd != nil && !hasSentPrepares }

    // MARK: Beginning

    func read(onEnd: @escaping (End) -> Void) {
        self.onEnd = onEnd
        run(isShared: true) { [self] in validate() }
    }

    /// - Parameter onCommitted: is called as soon as the transaction is committed, while it still holds all its keys.
    func prepare(cut: UInt64, onCommitted: @escaping () -> Void, onEnd: @escaping (End) -> Void) {
        self.onEnd = onEnd
        prepare(cut: cut, onCommitted)
    }

    /// The parts wait for their keys first, at the price of a round trip.
    func lockAndPrepare(onCommitted: @escaping () -> Void, onEnd: @escaping (End) -> Void) {
        self.onEnd = onEnd
        run(isShared: false) { [self] in prepare(cut: coordinator.bundles.latestCut, onCommitted) }
    }

    // MARK: Rounds

    /// - Parameter accept: returns false if the outcome means that the participant will never vote.
    private func askAll(
        _ step: (Participant) -> BundleStep, accept: @escaping (inout Participant, Outcome) -> Bool,
        then next: @escaping () -> Void
    ) {
        var missing: Int = participants.count
        for index in participants.indices where onEnd != nil {
            ask(step(participants[index]), of: participants[index]) { [self] outcome in
                guard onEnd != nil else { return }
                guard accept(&participants[index], outcome) else { return giveUp(at: index, after: outcome) }
                missing -= 1
                if missing == 0 { next() }
            }
        }
    }

    private func ask(_ step: BundleStep, of participant: Participant, _ onOutcome: @escaping (Outcome) -> Void = { _ in }) {
        coordinator.ask(.crossSlot(.bundle(step)), of: [], in: participant.anchor, onOutcome)
    }

    private func run(isShared: Bool, then next: @escaping () -> Void) {
        askAll(
            { .run($0.part, isShared: isShared) },
            accept: { [bundler = coordinator.bundles] participant, outcome in
                guard let answer = RunAnswer(outcome) else { return false }
                bundler.noteCut(answer.cut)
                (participant.replies, participant.part.commands) = (ProcedureReply(answer.replies), CommandList())
                return true
            }, then: next)
    }

    private func validate() {
        askAll({ _ in .validate(attempt) }) { _, outcome in
            if case .answer = outcome { true } else { false }
        } then: { [self] in
            end(.done)
        }
    }

    private func prepare(cut: UInt64, _ onCommitted: @escaping () -> Void) {
        let anchors: [Slot] = participants.map(\.anchor)
        var doubt: Outcome?
        hasSentPrepares = true
        askAll({ .prepare($0.part, participants: anchors, cut: cut) }) { participant, outcome in
            switch outcome {
            case .written(let version, _, let result):
                if case .reply(let replies?) = result { participant.replies = ProcedureReply(replies) }
                participant.version = version
            case .unknown: doubt = outcome
            default: return false
            }
            return true
        } then: { [self] in
            if let doubt { return end(.failed(doubt)) }
            onCommitted()
            if participants.count > 1 { commit() } else { endApplied() }
        }
    }

    private func commit() {
        var (missing, isCommittedByAll): (Int, Bool) = (participants.count, true)
        let recovery: VoteRecovery = coordinator.voteRecovery
        for (index, participant) in participants.enumerated() {
            ask(.commit(attempt, forgetting: recovery.takeFinished(at: participant.anchor)), of: participant) { [self] outcome in
                if case .written(let version, _, _) = outcome {
                    participants[index].version = version
                } else {
                    isCommittedByAll = false
                }
                missing -= 1
                guard missing == 0 else { return }
                if isCommittedByAll { recovery.forgetSoon(attempt, at: participants.lazy.map(\.anchor)) }
                endApplied()
            }
        }
        // Invalidations leave at the commit, and must not come after the reply.
        if coordinator.service.keyEvents.changes == nil { end(.done) }
    }

    /// Keeps the locks of the parts that have run while the others wait for theirs.
    func renew() {
        for participant in participants where isLocking {
            coordinator.ask(.crossSlot(.renew(participant.part.owner, isLong: false)), of: [], in: participant.anchor) { _ in }
        }
    }

    // MARK: Ending

    /// Ends the attempt as unfit, unless a part may be prepared.
    func withdraw() { if isLocking { giveUp(at: 0, after: .refused(.procedureTooSlow)) } }

    private func giveUp(at index: Int, after outcome: Outcome) {
        participants[index].hasRefused = outcome == .refused(.interrupted) || outcome == .refused(.otherSlot)
        let onEnd: ((End) -> Void)? = onEnd.take()
        for participant in participants where !participant.hasRefused {
            ask(hasSentPrepares ? .abort(attempt) : .release(attempt), of: participant)
        }
        // A script may be what has killed the leader. The general route limits how often it is run again.
        let part: BundleStep.Part = participants[index].part
        let isSuspect: Bool =
            !part.commands.scripts.isEmpty && coordinator.replicator.replica(participants[index].anchor).epoch != part.epoch
        switch outcome {
        case .refused(.interrupted) where !isSuspect: onEnd?(.lost)
        case .refused, .full: onEnd?(.unfit(outcome))
        default: onEnd?(.failed(outcome))
        }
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

import TorcBase
import TorcModel
import TorcReplication

/// One attempt to carry out some bundles as one transaction (docs/design/parallel-commit.md).
///
///     writes:           prepare with the commands ─────────┬─▶ answer, commit
///     contended writes: run ──▶ prepare ───────────────────┘
///     reads:            run ──▶ validate ──▶ answer
///
/// Invariant: the transaction is committed once every part is prepared. So the attempt aborts only after some part has been refused for
/// good, and leaves an unknown outcome to `VoteRecovery`.
final class BundleAttempt {
    enum End {
        /// With an outcome for each bundle.
        case done([Outcome])
        /// Nothing was done, and another attempt may succeed.
        case lost
        /// Nothing was done, and the commands need the general route.
        case unfit
        case failed(Outcome)
    }

    private struct Participant {
        /// The shard's lowest slot.
        let anchor: Slot
        var part: BundleStep.Part
        var replies: ProcedureReply = ProcedureReply()
        /// Of its latest log entry.
        var version: Version = .zero
        var hasRefused: Bool = false
    }

    private unowned let coordinator: Coordinator
    private let bundles: [CommandBundle]
    private let id: TransactionID
    private let isWrite: Bool
    private var participants: [Participant] = []
    /// For each command, the index of its participant.
    private var routes: [UInt16] = []
    private var hasSentPrepares: Bool = false
    private var onEnd: ((End) -> Void)?

    init(of bundles: [CommandBundle], as id: TransactionID, at coordinator: Coordinator) {
        (self.bundles, self.id, self.coordinator, isWrite) = (bundles, id, coordinator, bundles.contains(where: \.isWrite))
    }

    private var replicator: Replicator { coordinator.replicator }

    /// The log entries that have applied the transaction, if the answer has waited for them.
    private(set) var commits: [KeyChange.Write] = []

    /// - Parameter locksFirst: whether a write waits for its keys before it is prepared, at the price of a round trip.
    func begin(locksFirst: Bool, onEnd: @escaping (End) -> Void) {
        divide()
        guard participants.allSatisfy({ canVote(replicator.replica($0.anchor)) }) else { return onEnd(.unfit) }
        self.onEnd = onEnd
        if isWrite, !locksFirst { prepare() } else { run() }
    }

    private func divide() {
        var indices: [ShardID: UInt16] = [:]
        routes.reserveCapacity(bundles.reduce(0) { $0 + $1.slots.count })
        let replicator: Replicator = replicator
        for bundle in bundles {
            bundle.commands.forEach { item in
                let shard: ShardID = replicator.shard(of: item.slot)
                let index: UInt16 = indices[shard] ?? UInt16(participants.count)
                if index == participants.count {
                    indices[shard] = index
                    let part: BundleStep.Part = BundleStep.Part(of: id, in: replicator.replica(shard).epoch)
                    participants.append(Participant(anchor: shard.firstSlot, part: part))
                }
                participants[Int(index)].part.commands.append(item)
                routes.append(index)
                return true
            }
        }
    }

    /// A shard that cannot answer would keep the keys of all others locked. The general route waits for it without holding any.
    private func canVote(_ replica: Replica) -> Bool {
        guard replica.isPartial, let configuration = replica.configuration, let leader = replica.primary else { return false }
        return replicator.isReachable(leader)
            && configuration.members.count(where: replicator.isReachable) >= configuration.majority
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

    private func run() {
        askAll({ .run($0.part, isShared: !isWrite) }) { [bundler = coordinator.bundles] participant, outcome in
            guard let answer = RunAnswer(outcome) else { return false }
            bundler.noteCut(answer.cut)
            (participant.replies, participant.part.commands) = (ProcedureReply(answer.replies), CommandList())
            return true
        } then: { [self] in
            if isWrite { prepare() } else { validate() }
        }
    }

    private func validate() {
        askAll({ _ in .validate(id.request) }) { _, outcome in
            if case .answer = outcome { true } else { false }
        } then: { [self] in
            answer()
        }
    }

    private func prepare() {
        let (anchors, cut): ([Slot], UInt64) = (participants.map(\.anchor), coordinator.bundles.latestCut)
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
            if let doubt { end(.failed(doubt)) } else { commit() }
        }
    }

    private func commit() {
        guard participants.count > 1 else {
            commits = participants.map { KeyChange.Write(slot: $0.anchor, version: $0.version) }
            return answer()
        }
        var (missing, isCommittedByAll): (Int, Bool) = (participants.count, true)
        let recovery: VoteRecovery = coordinator.voteRecovery
        for (index, participant) in participants.enumerated() {
            ask(.commit(id.request, forgetting: recovery.takeFinished(at: participant.anchor)), of: participant) {
                [self] outcome in
                if case .written(let version, _, _) = outcome {
                    participants[index].version = version
                } else {
                    isCommittedByAll = false
                }
                missing -= 1
                guard missing == 0 else { return }
                if isCommittedByAll { recovery.forgetSoon(id.request, at: participants.lazy.map(\.anchor)) }
                guard onEnd != nil else { return }
                commits = participants.map { KeyChange.Write(slot: $0.anchor, version: $0.version) }
                answer()
            }
        }
        // Keyspace events and invalidations leave at the commit, and must not come after the reply.
        if !coordinator.service.keyEvents.areReported { answer() }
    }

    // MARK: Ending

    /// Ends the attempt as unfit, unless a part may be prepared.
    func withdraw() { if onEnd != nil, !hasSentPrepares { giveUp(at: 0, after: .refused(.procedureTooSlow)) } }

    private func giveUp(at index: Int, after outcome: Outcome) {
        participants[index].hasRefused = outcome == .refused(.interrupted) || outcome == .refused(.otherSlot)
        let onEnd: ((End) -> Void)? = onEnd.take()
        for participant in participants where !participant.hasRefused {
            ask(hasSentPrepares ? .abort(id.request) : .release(id.request), of: participant)
        }
        // A script may be what has killed the leader. The general route limits how often it is run again.
        let part: BundleStep.Part = participants[index].part
        let isSuspect: Bool = !part.commands.scripts.isEmpty && replicator.replica(participants[index].anchor).epoch != part.epoch
        switch outcome {
        case .refused(.interrupted) where !isSuspect: onEnd?(.lost)
        case .refused, .full: onEnd?(.unfit)
        default: onEnd?(.failed(outcome))
        }
    }

    private func answer() {
        var (next, summary): (Int, ReadSummary?) = (0, lookups)
        let outcomes: [Outcome] = bundles.map { bundle in
            let (anchor, end): (Participant, Int) = (participants[Int(routes[next + bundle.anchor])], next + bundle.slots.count)
            var reply: ProcedureReply? = bundle.reply { publish in
                next += 1
                return participants[Int(routes[next - 1])].replies.next(publish: publish)
            }
            next = end
            if let counts = summary.take() {
                let version: Version = anchor.replies.summary?.version ?? anchor.version
                reply?.append(ReadSummary(version: version, lookups: counts.lookups, misses: counts.misses))
            }
            guard let reply else { return .unknown("the commands were carried out, but their replies are not kept") }
            guard bundle.isWrite else { return .answer(.reply(reply.bytes)) }
            return .written(version: anchor.version, timestamp: replicator.wallTime, result: .reply(reply.bytes))
        }
        end(.done(outcomes))
    }

    /// The key lookups of all bundles. The node only adds them up, so the first bundle reports them all.
    private var lookups: ReadSummary? {
        let all: [ReadSummary] = participants.compactMap(\.replies.summary)
        guard !all.isEmpty else { return nil }
        return ReadSummary(version: .zero, lookups: all.reduce(0) { $0 &+ $1.lookups }, misses: all.reduce(0) { $0 &+ $1.misses })
    }

    private func end(_ end: End) { onEnd.take()?(end) }
}

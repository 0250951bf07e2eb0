import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// Commits a plan by a `ParallelCommit`, in which each shard that changes votes for its effects.
///
/// Invariant: no vote is sent before the shards that were only read are validated, since the last vote commits the transaction.
final class PlanVote {
    /// A shard applies its vote in one log entry.
    private static let partBytesMax: Int = 4 << 20
    private static let partChangesMax: Int = 8_192

    private unowned let coordinator: Coordinator
    private let locks: HeldLocks
    private let id: TransactionID
    private var participants: [ParallelCommit.Participant] = []
    private var indices: [ShardID: Int] = [:]
    /// The reservations in the other shards. Those that nothing depends on are not among them.
    private var reads: [SlotLock.ID] = []
    private var events: [NameEvent] = []
    private let changedSlots: [Slot]
    private let cut: UInt64
    private var failure: StepFailure = StepFailure()

    /// Nil if the plan needs a `TwoPhaseCommit`.
    init?(
        _ plan: CrossSlotRun.Plan, of requests: [CrossSlotRequest], under locks: HeldLocks, as id: TransactionID,
        at coordinator: Coordinator
    ) {
        guard coordinator.service.layout.maySplit, !plan.effects.isEmpty,
            requests[0].mayVote
        else { return nil }
        (self.coordinator, self.locks, self.id, changedSlots) = (coordinator, locks, id, plan.effects.keys.sorted())
        cut = plan.effects.values.map { $0[0].cut }.max() ?? 0
        for slot in changedSlots {
            guard let effects = plan.effects[slot]?.first, !effects.isStaged, let lock = locks.id(in: slot),
                let index = participant(for: slot)
            else { return nil }
            participants[index].part.holdings.append(BundleStep.Holding(lock, effects))
        }
        guard participants.allSatisfy({ Self.fitsOneEntry($0.part.holdings) }) else { return nil }
        if participants.count > 1 { takeEvents(of: plan) }
        for span in locks.spans { addUnchanged(span, isRead: true) }
        for (slot, lock) in locks.slots.sorted(by: { $0.key < $1.key }) where plan.effects[slot] == nil {
            let isRead: Bool = lock.isSurveyed || plan.readSlots.contains(slot) || requests.contains { $0.slot == slot }
            addUnchanged(SlotLock.ID(slot: slot, version: lock.ticket), isRead: isRead)
        }
    }

    private var replicator: Replicator { coordinator.replicator }

    private func participant(for slot: Slot) -> Int? {
        let replica: Replica = replicator.replica(slot)
        if let index = indices[replica.shard] { return index }
        guard replicator.canVote(replica) else { return nil }
        indices[replica.shard] = participants.count
        participants.append(ParallelCommit.Participant(replica, in: id))
        return participants.count - 1
    }

    private static func fitsOneEntry(_ holdings: [BundleStep.Holding]) -> Bool {
        holdings.reduce(0) { $0 + $1.effects.changes.count } <= partChangesMax
            && holdings.reduce(0) { $0 + $1.effects.bytes } <= partBytesMax
    }

    /// The leaders would publish them in any order.
    private func takeEvents(of plan: CrossSlotRun.Plan) {
        events = plan.events
        for index in participants.indices where !events.isEmpty {
            for holding in participants[index].part.holdings.indices {
                participants[index].part.holdings[holding].effects.events = []
            }
        }
    }

    private func addUnchanged(_ lock: SlotLock.ID, isRead: Bool) {
        if let index = indices[replicator.shard(of: lock.slot)] {
            participants[index].part.holdings.append(BundleStep.Holding(lock))
        } else if isRead {
            reads.append(lock)
        }
    }

    // MARK: Running

    func run(onEnd: @escaping (CommitEnd) -> Void) {
        let steps: StepSender = StepSender(coordinator)
        let isAwaited: Bool = !replicator.has(.voteBeforeValidation)
        for lock in reads where isAwaited {
            steps.add(.crossSlot(.validate(lock.version)), to: lock.slot) { [self] in
                if case .answer = $0 { forget(lock) } else { failure.note($0, of: steps) }
            }
        }
        steps.run { [self] in if let outcome = failure.outcome { onEnd(.failed(outcome)) } else { vote(onEnd: onEnd) } }
    }

    private func forget(_ lock: SlotLock.ID) {
        if locks.slots[lock.slot]?.ticket == lock.version {
            locks.slots[lock.slot] = nil
        } else {
            locks.spans.removeAll { $0 == lock }
        }
    }

    private func vote(onEnd: @escaping (CommitEnd) -> Void) {
        let commit: ParallelCommit = ParallelCommit(of: exchange(&participants, with: []), as: id.request, at: coordinator)
        commit.prepare(cut: max(cut, coordinator.bundles.latestCut)) { [self] in
            for event in events { coordinator.service.keyEvents.publish(event) }
        } onEnd: { [self, unowned commit] end in
            switch end {
            case .done: onEnd(.committed(at: replicator.wallTime, writes: conclude(commit)))
            case .lost: onEnd(.failed(.refused(.interrupted)))
            case .unfit(let outcome): onEnd(.failed(outcome))
            case .failed(let outcome): if case .unknown = outcome { onEnd(.final(outcome)) } else { onEnd(.failed(outcome)) }
            }
        }
    }

    /// - Returns: the log entries that have applied the effects, if the answer has waited for them.
    private func conclude(_ commit: ParallelCommit) -> [KeyChange.Write] {
        for participant in commit.participants {
            for holding in participant.part.holdings {
                forget(holding.lock)
                locks.positions[holding.lock.slot] = participant.version
            }
        }
        return commit.isApplied ? changedSlots.map { KeyChange.Write(slot: $0, version: locks.positions[$0] ?? .zero) } : []
    }
}

import TorcBase
import TorcEngine
import TorcInterface
import TorcModel

/// Commits a plan slot by slot (docs/design/cross-slot.md#two-phase-commit). The *home* is the slot that records the decision.
///
///     prepare and validate the slots ──▶ decide ──▶ commit the others ──▶ end
///                                          └── unanswered ──▶ the others ask the home
///
/// Invariant: the decision is sent only when every other slot that changes is prepared, and every other slot that was read is
/// validated. From then on only the home can say that it was not made.
final class TwoPhaseCommit {
    /// A longer answer is not kept for a client that sends its request again.
    private static let keptAnswerBytesMax: Int = 1 << 20

    private unowned let coordinator: Coordinator
    private let locks: HeldLocks
    private let requests: [CrossSlotRequest]
    private let onDecided: () -> Void
    private let onEnd: (CommitEnd) -> Void
    private var failure: StepFailure = StepFailure()
    // The effects of the other slots are freed as each is prepared.
    private var effectsOfHome: SlotEffects = SlotEffects()
    /// The prepared slots other than the home, in slot order.
    private var others: [SlotLock.ID] = []
    private(set) var stagedSlots: [Slot] = []
    private var writes: [KeyChange.Write] = []
    /// Those that this node publishes, because the leaders would do so in any order.
    private var events: [NameEvent] = []
    /// The highest cut that this node knew when the commit began. Cuts may have passed since the keys were fetched.
    private var latestCut: UInt64 = 0

    init(
        of requests: [CrossSlotRequest], under locks: HeldLocks, at coordinator: Coordinator, onDecided: @escaping () -> Void,
        onEnd: @escaping (CommitEnd) -> Void
    ) {
        (self.requests, self.locks, self.coordinator, self.onDecided, self.onEnd) = (
            requests, locks, coordinator, onDecided, onEnd
        )
    }

    private var level: Consistency { requests[0].consistency == .all ? .all : .quorum }
    private var name: ClientRequest? { requests[0].name }

    /// Nothing is sent before `run`.
    func prepare(_ plan: CrossSlotRun.Plan) -> StepSender {
        // A request that may be resent is decided in the slot where a retry looks for the first answer, even if it changes nothing.
        locks.home = name != nil ? requests[0].slot : plan.effects.keys.min()
        let home: SlotLock.ID? = locks.home.flatMap(locks.id)
        if home != nil { coordinator.lockRecovery.forgetFinished() }
        if coordinator.service.layout.maySplit, plan.effects.count > 1 {
            (events, latestCut) = (plan.events, coordinator.bundles.latestCut)
        }
        if let effects = home.flatMap({ plan.effects[$0.slot]?.first }) { effectsOfHome = forLeader(effects) }
        let steps: StepSender = StepSender(coordinator)
        for span in exchange(&locks.spans, with: []) { validate(span, by: steps) }
        for (slot, lock) in locks.slots.sorted(by: { $0.key > $1.key }) {
            let id: SlotLock.ID = SlotLock.ID(slot: slot, version: lock.ticket)
            if let pieces = plan.effects[slot], let home, id != home || pieces[0].isStaged {
                prepare(pieces, under: id, home: home, by: steps)
            } else if id != home {
                let isRead: Bool = lock.isSurveyed || plan.readSlots.contains(slot) || requests.contains { $0.slot == slot }
                steps.add(.crossSlot(isRead ? .validate(lock.ticket) : .release(lock.ticket)), to: slot) { [self] in
                    if case .answer = $0 { locks.slots[slot] = nil } else if isRead { failure.note($0, of: steps) }
                }
            }
        }
        others.reverse()
        return steps
    }

    /// - Parameter answer: the first request's.
    func run(_ steps: StepSender, answer: WriteAnswer) {
        steps.run { [self] in
            if let outcome = failure.outcome { return onEnd(.failed(outcome)) }
            guard let home = locks.home.flatMap(locks.id) else {
                return onEnd(.committed(at: coordinator.replicator.wallTime, writes: []))
            }
            decide(at: home, answer: answer)
        }
    }

    private func validate(_ span: SlotLock.ID, by steps: StepSender) {
        locks.spans.append(span)
        steps.add(.crossSlot(.validate(span.version)), to: span.slot) { [self] in
            if case .answer = $0 { locks.spans.removeAll { $0 == span } } else { failure.note($0, of: steps) }
        }
    }

    private func prepare(_ pieces: [SlotEffects], under id: SlotLock.ID, home: SlotLock.ID, by steps: StepSender) {
        locks.slots[id.slot]?.mayBePrepared = true
        if id != home { others.append(id) }
        if pieces[0].isStaged { stagedSlots.append(id.slot) }
        for piece in pieces {
            let step: CrossSlotStep = .prepare(id.version, home: home, forLeader(piece))
            steps.add(.crossSlot(step), to: id.slot, bytes: piece.bytes) { [self] in
                if case .written = $0 {} else { failure.note($0, of: steps) }
            }
        }
    }

    private func forLeader(_ effects: SlotEffects) -> SlotEffects {
        var effects: SlotEffects = effects
        if !events.isEmpty { effects.events = [] }
        effects.cut = max(effects.cut, latestCut)
        return effects
    }

    private func decide(at home: SlotLock.ID, answer: WriteAnswer) {
        var effects: SlotEffects = effectsOfHome
        if effects.isStaged { (effects.changes, effects.events, effects.needsRoom) = ([], [], false) }
        let record: [UInt8]? = name.map { _ in Self.record(of: answer, ticket: home.version) }
        coordinator.ask(
            .crossSlot(.decide(home.version, effects, others: others, reply: record)), of: [], in: home.slot, consistency: level,
            as: name.map { ClientRequest(id: $0.id.ofDecision, isRetry: $0.isRetry) }
        ) { [self] outcome in
            switch outcome {
            case .written(let version, let timestamp, .reply(let kept)) where kept != record:
                endWithEarlierDecision(kept, version, timestamp, home: home)
            case .written(let version, let timestamp, _):
                note(version, in: home.slot)
                for event in exchange(&events, with: []) { coordinator.service.keyEvents.publish(event) }
                announce(home, decidedAt: timestamp)
                onDecided()
            case .unknown: deferToHome(home, with: outcome)
            default: onEnd(.failed(outcome))
            }
        }
    }

    /// The client is answered once the other slots have their effects, so that copies and counts of keys show them too. If one cannot
    /// be reached, its lock keeps readers out until it can.
    private func announce(_ home: SlotLock.ID, decidedAt time: Timestamp) {
        for lock in others + [home] { locks.slots[lock.slot] = nil }
        var doubt: String?
        StepSender(coordinator, consistency: level).announce(home, to: others) { [self] slot, outcome in
            if case .written(let version, _, _) = outcome { note(version, in: slot) }
            if level == .all, outcome.unavailability != nil { doubt = "not every member of slot \(slot) has the transaction" }
        } then: { [self] in
            if let doubt { return onEnd(.final(.unknown(doubt))) }
            // A read of the slot is held until its staged effects are applied.
            let steps: StepSender = StepSender(coordinator)
            for slot in stagedSlots { steps.add(.query(.entries([])), to: slot) }
            steps.run { [self] in onEnd(.committed(at: time, writes: writes)) }
        }
    }

    private func note(_ version: Version, in slot: Slot) {
        locks.positions[slot] = version
        writes.append(KeyChange.Write(slot: slot, version: version))
    }

    /// The transaction may be committed, so no lock may be aborted. Releasing the home's reservation lets the home tell the other slots
    /// the outcome at once.
    private func deferToHome(_ home: SlotLock.ID, with outcome: Outcome) {
        locks.slots = [home.slot: HeldLocks.Lock(ticket: home.version)]
        onEnd(.final(outcome))
    }

    // MARK: Resent requests

    /// The ticket distinguishes this attempt's decision from an earlier one.
    private static func record(of answer: WriteAnswer, ticket: Version) -> [UInt8] {
        var writer: ByteWriter = ByteWriter()
        writer.write(ticket)
        writer.write(answer)
        return writer.bytes.count <= keptAnswerBytesMax ? writer.bytes : Array(writer.bytes.prefix(8))
    }

    /// The home has answered with an earlier decision of the same request, or with one whose record is gone.
    private func endWithEarlierDecision(_ record: [UInt8]?, _ version: Version, _ timestamp: Timestamp, home: SlotLock.ID) {
        var reader: ByteReader = ByteReader(record ?? [])
        let ticket: Version? = try? reader.read()
        let answer: WriteAnswer? = try? reader.read()
        let outcome: Outcome =
            answer.map { Outcome($0, version: version, timestamp: timestamp) }
            ?? .unknown("this request was carried out before, but its answer is not kept")
        if ticket == nil || ticket == home.version { deferToHome(home, with: outcome) } else { onEnd(.final(outcome)) }
    }
}

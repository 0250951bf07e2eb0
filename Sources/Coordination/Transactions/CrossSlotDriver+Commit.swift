import TorcBase
import TorcEngine
import TorcModel

/// The two-phase commit of a run that has missed nothing.
extension CrossSlotDriver {
    /// What the steps after the vote need of a plan. The effects of the other slots are freed one by one, as they are prepared.
    private struct Decision {
        let answers: [WriteAnswer]
        var effectsOfHome: SlotEffects = SlotEffects()
        /// The prepared slots beside the home, in their order.
        var others: [SlotLock.ID] = []
        var stagedSlots: [Slot] = []
    }

    /// A longer answer is not kept for a client that sends its request again.
    private static let keptAnswerBytesMax: Int = 1 << 20

    private var level: Consistency { requests.first?.consistency == .all ? .all : .quorum }
    private var name: ClientRequest? { requests.first?.name }

    func vote(on plan: CrossSlotRun.Plan) {
        // A request that may come again is decided where its first answer can be found, even if it changes nothing.
        // A COPY is decided in the slot whose version its client gets, which WAIT goes by.
        home = name != nil || requests[0].isRelocation && !plan.effects.isEmpty ? requests[0].slot : plan.effects.keys.min()
        let homeLock: SlotLock.ID? = home.flatMap(lock)
        if home != nil { coordinator.lockWatch.forgetFinished() }
        let steps: StepSender = StepSender(coordinator)
        var decision: Decision = Decision(answers: plan.answers)
        if let effects = home.flatMap({ plan.effects[$0]?.first }) { decision.effectsOfHome = effects }
        for (slot, item) in held.sorted(by: { $0.key > $1.key }) {
            if let pieces = plan.effects[slot], let homeLock, slot != home || pieces[0].isStaged {
                held[slot]?.mayBePrepared = true
                if slot != home { decision.others.append(SlotLock.ID(slot: slot, version: item.ticket)) }
                if pieces[0].isStaged { decision.stagedSlots.append(slot) }
                for piece in pieces {
                    let bytes: Int = piece.changes.reduce(0) { $0 + $1.bytes }
                    steps.add(.crossSlot(.prepare(item.ticket, home: homeLock, piece)), to: slot, bytes: bytes) { [self] in
                        if case .written = $0 {} else { note(failure: $0, of: steps) }
                    }
                }
            } else if slot != home {
                let isRead: Bool = plan.readSlots.contains(slot) || requests.contains { $0.slot == slot }
                steps.add(.crossSlot(isRead ? .validate(item.ticket) : .release(item.ticket)), to: slot) { [self] in
                    if case .answer = $0 { held[slot] = nil } else if isRead { note(failure: $0, of: steps) }
                }
            }
        }
        decision.others.reverse()
        steps.run { [self, decision] in
            guard failure == nil else { return abandonAttempt() }
            guard let homeLock else { return succeed(with: decision.answers, at: replicator.wallTime) }
            decide(decision, at: homeLock)
        }
    }

    private func lock(in slot: Slot) -> SlotLock.ID? { held[slot].map { SlotLock.ID(slot: slot, version: $0.ticket) } }

    private func decide(_ decision: Decision, at home: SlotLock.ID) {
        var effects: SlotEffects = decision.effectsOfHome
        if effects.isStaged { (effects.changes, effects.events, effects.needsRoom) = ([], [], false) }
        let record: [UInt8]? = name.map { _ in Self.record(of: decision.answers[0], ticket: home.version) }
        coordinator.ask(
            .crossSlot(.decide(home.version, effects, others: decision.others, reply: record)), of: [], in: home.slot,
            consistency: level,
            as: name.map(Self.nameOfDecision)
        ) { [self] outcome in
            switch outcome {
            case .written(let version, let timestamp, .reply(let kept)) where kept != record:
                endAsBefore(kept, version, timestamp, home: home)
            case .written(let version, let timestamp, _):
                note(version, in: home.slot)
                announce(decision, of: home, decidedAt: timestamp)
                releaseFollowers()
            case .unknown: leaveToHome(home, with: outcome)
            default:
                note(failure: outcome)
                abandonAttempt()
            }
        }
    }

    /// The client is answered once the other slots have their effects, so that copies and counts of keys show them too. If one cannot
    /// be reached, its lock keeps readers out until it can.
    private func announce(_ decision: Decision, of home: SlotLock.ID, decidedAt time: Timestamp) {
        for lock in decision.others { held[lock.slot] = nil }
        held[home.slot] = nil
        var doubt: String?
        StepSender(coordinator, consistency: level).announce(home, to: decision.others) { [self] slot, outcome in
            if case .written(let version, _, _) = outcome { note(version, in: slot) }
            if level == .all, outcome.unavailability != nil { doubt = "not every member of slot \(slot) has the transaction" }
        } then: { [self] _ in
            if let doubt { return end(with: .unknown(doubt)) }
            awaitStaged(decision.stagedSlots) { self.succeed(with: decision.answers, at: time) }
        }
    }

    private func note(_ version: Version, in slot: Slot) {
        positions[slot] = version
        if requests.count == 1 { ownWrites.append(KeyChange.Write(slot: slot, version: version)) }
    }

    /// A read of the slot is held until its staged effects are applied.
    private func awaitStaged(_ slots: [Slot], then goOn: @escaping () -> Void) {
        let steps: StepSender = StepSender(coordinator)
        for slot in slots { steps.add(.query(.entries([])), to: slot) }
        steps.run(then: goOn)
    }

    private func succeed(with answers: [WriteAnswer], at time: Timestamp) {
        coordinator.crossSlot.counts.completed += UInt64(answers.count)
        let outcomes: [Outcome] = zip(requests, answers).map { request, answer in
            if !request.operation.isWrite, case .written(.reply(let reply?)) = answer { return .answer(.reply(reply)) }
            return Outcome(answer, version: positions[request.slot] ?? .zero, timestamp: time)
        }
        for request in requests {
            let reported: KeyChange.Write = KeyChange.Write(slot: request.slot, version: positions[request.slot] ?? .zero)
            coordinator.replies.noteTransaction(request.token, writes: ownWrites, reported: reported)
        }
        end(with: outcomes)
    }

    /// The decision may have been made, so no lock may be aborted from here. Without its reservation the home can tell them at once.
    private func leaveToHome(_ home: SlotLock.ID, with outcome: Outcome) {
        held = [home.slot: HeldSlot(ticket: home.version)]
        end(with: outcome)
    }

    // MARK: Requests that come again

    /// The client's own id may have been used up at the same slot, by the refusal that made this a cross-slot transaction.
    private static func nameOfDecision(_ name: ClientRequest) -> ClientRequest {
        let origin: UInt64 = RequestID.originOfClient(name.id.origin ^ 0x5A5A_5A5A_5A5A_5A5A)
        return ClientRequest(id: RequestID(origin: origin, number: name.id.number), isRetry: name.isRetry)
    }

    /// The ticket tells this attempt's decision from an earlier one.
    private static func record(of answer: WriteAnswer, ticket: Version) -> [UInt8] {
        var writer: ByteWriter = ByteWriter()
        writer.write(ticket)
        writer.write(answer)
        return writer.bytes.count <= keptAnswerBytesMax ? writer.bytes : Array(writer.bytes.prefix(8))
    }

    /// The home has answered with an earlier decision of the same request, or with one whose record is gone.
    private func endAsBefore(_ record: [UInt8]?, _ version: Version, _ timestamp: Timestamp, home: SlotLock.ID) {
        var reader: ByteReader = ByteReader(record ?? [])
        let ticket: Version? = try? reader.read()
        let answer: WriteAnswer? = try? reader.read()
        let outcome: Outcome =
            answer.map { Outcome($0, version: version, timestamp: timestamp) }
            ?? .unknown("this request was carried out before, but its answer is not kept")
        if ticket == nil || ticket == home.version { leaveToHome(home, with: outcome) } else { end(with: outcome) }
    }
}

import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcServing

/// Runs a client's procedure or batch across slots of database 0 (docs/design/cross-slot.md). Requests that have waited for the
/// same hot slots share a driver, and so their locks and log entries. The *home* is the slot that records the decision.
///
///        ┌─────── a reservation was lost ───────────────────┬───────────┐
///        ▼                                                  │           │
///     run ── no miss ──▶ prepare and validate the slots ────┴─▶ decide ─┴─▶ commit the others ──▶ answer
///      ▲ └── misses ──▶ reserve, fetch ─┐                         └── unanswered ──▶ the others ask the home
///      └────────────────────────────────┘
///
/// Invariant: the decision is sent only when every other slot that changes is prepared, and every other slot that was read is
/// validated. From then on only the home can say that it was not made.
final class CrossSlotDriver {
    private struct HeldSlot {
        let ticket: Version
        var mayBePrepared: Bool = false
    }

    private static let namesPerFetchMax: Int = 4_096
    /// Followers do not wait for a transaction that is slow or wide. They queue at the slots' leaders instead.
    private static let queueTimeout: Duration = .milliseconds(50)
    private static let queuedSlotsMax: Int = 256
    /// A failover may use up the whole deadline, and then costs an attempt too.
    private static let attemptsMin: UInt32 = 3

    /// Empty once the clients are answered.
    private var requests: [CrossSlotRequest]
    private unowned let coordinator: Coordinator
    private var id: TransactionID
    private let startedAt: Instant
    /// The local requests that wait for this driver, and the slots under which they find it. Nil once they are released.
    private var queue: (followers: [CrossSlotRequest], slots: [Slot])? = ([], [])

    // The state of the current attempt.
    private var run: CrossSlotRun?
    private var attemptedAt: Instant
    private var held: [Slot: HeldSlot] = [:]
    private var positions: [Slot: Version] = [:]
    private var home: Slot?
    /// The log entries that applied the transaction, for NOLOOP. Empty if several clients share them.
    private var ownWrites: [KeyChange.Write] = []
    /// The reason why the attempt cannot commit.
    private var failure: Outcome?
    private var renewedAt: Instant
    private var needsThread: Bool = false
    private(set) var thread: SlicedRun<CrossSlotRun.Progress>?
    private(set) var isComputing: Bool = false
    private var isKilled: Bool = false
    /// Where an attempt had staged effects. A slot takes those of only one transaction, so the next attempt locks it whole.
    private var stagedSlots: Set<Slot> = []

    init(_ requests: [CrossSlotRequest], _ id: TransactionID, at coordinator: Coordinator) {
        (self.requests, self.id, self.coordinator) = (requests, id, coordinator)
        let now: Instant = coordinator.replicator.now
        (startedAt, attemptedAt, renewedAt) = (now, now, now)
    }

    private var replicator: Replicator { coordinator.replicator }
    private var service: ShardService { coordinator.service }
    var isOver: Bool { requests.isEmpty }

    func beginAttempt() {
        var settings: CrossSlotRun.Settings = CrossSlotRun.Settings(
            notesEvents: service.keyEvents.notesEvents, policy: service.parameters[.zero].policy,
            changesMax: service.settings.stagedChangesMax)
        settings.trustsGuesses = replicator.has(.commitOnMisses)
        id.attempt += 1
        (thread, isComputing) = (nil, false)
        dropRun()
        run = CrossSlotRun(
            requests.map(\.operation), firstSlots: requests.map(\.slot), for: id, seed: replicator.random.next(), settings)
        (held, positions, home, failure, attemptedAt) = ([:], [:], nil, nil, replicator.now)
        compute()
    }

    // MARK: Running

    private func compute() {
        guard let run, let runner = service.executor.runner else { return end(with: .refused(.otherSlot)) }
        if let error = interruption { return end(with: .refused(error)) }
        if run.isLarge || run.shouldWait && coordinator.crossSlot.hasThreadToWait { needsThread = true }
        if requests.count > 1, needsThread || run.shortage != nil { return separate() }
        if let reason = run.shortage { return end(with: .full(reason)) }
        if !held.isEmpty, thread == nil { coordinator.crossSlot.noteRun() }
        guard needsThread else { return proceed(after: run.advance(with: runner, at: replicator.wallTime)) }
        isComputing = true
        coordinator.crossSlot.pollSoon()
        // A run that was waiting goes on in the next turn. Its fetches from this node's own shards would never let this one end.
        if thread == nil { pollThread() }
    }

    private func dropRun() {
        if let old = run.take(), needsThread { DetachedThread.release(old) }
    }

    private var interruption: OperationFault? {
        guard requests.first?.isRelocation != true else { return nil }
        return isKilled
            ? .killed : replicator.now.since(attemptedAt) > service.longCommands.scriptTimeLimit ? .procedureTooSlow : nil
    }

    /// Called in each turn while `isComputing`.
    func pollThread() {
        if let error = interruption { return end(with: .refused(error)) }
        if thread == nil, coordinator.crossSlot.hasFreeThread, let run, case let gate = Gate(),
            let runner = service.executor.runner?.makeRunner(behind: gate)
        {
            let waiting: Gate? = run.shouldWait && coordinator.crossSlot.hasThreadToWait ? gate : nil
            thread = SlicedRun(behind: gate) { [time = replicator.wallTime] in
                run.advance(with: runner, at: time, waitingBehind: waiting)
            }
        }
        guard case .finished(let progress) = thread?.advance(by: service.settings.slice) else {
            guard let misses = run?.takeAwaited() else { return }
            isComputing = false
            return proceed(after: .needs(misses))
        }
        (thread, isComputing) = (nil, false)
        proceed(after: progress)
    }

    private func proceed(after progress: CrossSlotRun.Progress) {
        switch progress {
        case .needs(let fetches):
            let steps: StepSender = StepSender(coordinator)
            for (slot, fetch) in fetches.sorted(by: { $0.key > $1.key }) {
                if queue != nil, held[slot] == nil, fetches.count <= Self.queuedSlotsMax { openQueue(at: slot) }
                send(coordinator.crossSlot.hotPages.adding(to: fetch), to: slot, by: steps)
            }
            steps.run { [self] in if failure == nil { compute() } else { abandonAttempt() } }
        case .ready(let plan):
            dropRun()
            coordinator.crossSlot.hotPages.note(plan.hotPages)
            vote(on: plan)
        case .overran:
            needsThread = true
            compute()
        case .mustSeparate: separate()
        }
    }

    /// Fetches in as many steps as it takes.
    private func send(_ whole: SlotFetch, skipping done: Int = 0, to slot: Slot, by steps: StepSender) {
        var fetch: SlotFetch = whole
        (fetch.ticket, fetch.isBrief) = (held[slot]?.ticket, requests.first?.isRelocation == true)
        fetch.isShared = replicator.replica(slot).isWide && !requests.contains { $0.operation.isWrite }
        fetch.locksSlot = replicator.replica(slot).isWide && stagedSlots.contains(slot)
        fetch.names = Array(whole.names.dropFirst(done).prefix(Self.namesPerFetchMax))
        steps.add(.crossSlot(.fetch(fetch)), to: slot) { [self, fetch] outcome in
            guard case .answer(.fetched(let answer)) = outcome else { return note(failure: outcome, of: steps) }
            (held[slot], positions[slot]) = (HeldSlot(ticket: answer.ticket), answer.position)
            guard failure == nil else { return }
            run?.add(answer, to: fetch, from: slot)
            var rest: SlotFetch = whole
            (rest.watches, rest.walk, rest.after) = ([], answer.after == nil ? nil : whole.walk, answer.after)
            guard done + answer.items.count < whole.names.count || rest.walk != nil else { return }
            send(rest, skipping: done + answer.items.count, to: slot, by: steps)
        }
    }

    /// SCRIPT KILL.
    /// - Returns: true if a script was still running.
    func kill() -> Bool {
        guard run != nil, case .procedure(let procedure) = requests.first?.operation, !procedure.scripts.isEmpty, needsThread,
            replicator.now.since(attemptedAt) >= LongCommands.killableAfter
        else { return false }
        isKilled = true
        return true
    }

    /// Keeps the slots reserved while the transaction takes longer than usual.
    func onTick() {
        if replicator.now.since(startedAt) >= Self.queueTimeout { releaseFollowers() }
        replicator.onTransaction(over: held.count)
        guard !held.isEmpty, replicator.now.since(renewedAt) >= replicator.settings.failoverAfter / 8 else { return }
        renewedAt = replicator.now
        var leaders: Set<NodeID?> = []
        for slot in held.keys.sorted() where leaders.insert(replicator.replica(slot).primary?.node).inserted {
            coordinator.ask(.crossSlot(.renew(id)), of: [], in: slot) { _ in }
        }
        if let home, let lock = held[home], lock.mayBePrepared {
            coordinator.ask(.relocation(.ask(lock.ticket, isDriver: true)), of: [], in: home) { _ in }
        }
    }

    // MARK: Followers

    private func openQueue(at slot: Slot) {
        coordinator.crossSlot.openQueue(at: slot, behind: self)
        queue?.slots.append(slot)
    }

    func addFollower(_ request: CrossSlotRequest) { queue?.followers.append(request) }

    /// Starts the queued requests. Their fetches arrive after the steps that free the slots.
    private func releaseFollowers() {
        guard let (followers, slots) = queue.take() else { return }
        for slot in slots { coordinator.crossSlot.closeQueue(at: slot, behind: self) }
        coordinator.crossSlot.begin(together: followers)
    }

    /// Gives each request its own driver, so that one cannot make the others fail.
    private func separate() {
        let all: [CrossSlotRequest] = exchange(&requests, with: [])
        finish()
        for request in all { coordinator.crossSlot.begin(together: [request]) }
    }

    // MARK: Ending

    private func note(failure outcome: Outcome, of steps: StepSender? = nil) {
        steps?.dropUnsent()
        guard failure == nil || failure == .refused(.interrupted) else { return }
        if case .unknown(let reason) = outcome { failure = .unavailable(reason) } else { failure = outcome }
    }

    /// Retries or fails an attempt that has had no effect and never will.
    private func abandonAttempt() {
        guard failure == .refused(.interrupted) else {
            return requests.count > 1 ? separate() : end(with: failure ?? .refused(.interrupted))
        }
        // A shard of all slots refuses staged effects at once, so this would loop without ever ending its turn.
        guard stagedSlots.isEmpty || !service.isOneShard else {
            return end(with: .busy("the ring has just become one shard"))
        }
        guard id.attempt < Self.attemptsMin || replicator.now.since(startedAt) < replicator.settings.requestTimeout else {
            return end(with: .busy("other transactions kept taking the slots of this one"))
        }
        releaseSlots()
        coordinator.crossSlot.noteRetry()
        beginAttempt()
    }

    private func end(with outcome: Outcome) { end(with: requests.map { _ in outcome }) }

    /// Frees the slots that are still in `held`, and answers.
    private func end(with outcomes: [Outcome]) {
        let all: [CrossSlotRequest] = exchange(&requests, with: [])
        finish()
        for (request, outcome) in zip(all, outcomes) {
            coordinator.crossSlot.conclude(request, with: outcome, positions: positions)
        }
    }

    private func finish() {
        (thread, isComputing) = (nil, false)
        dropRun()
        releaseSlots()
        releaseFollowers()
    }

    private func releaseSlots() {
        let steps: StepSender = StepSender(coordinator)
        for (slot, item) in held.sorted(by: { $0.key > $1.key }) {
            steps.add(item.mayBePrepared ? .relocation(.abort(item.ticket)) : .crossSlot(.release(item.ticket)), to: slot)
        }
        held = [:]
        steps.run {}
    }

    // MARK: Two-phase commit

    /// The part of a plan that is needed after the vote. The effects of the other slots are freed as each is prepared.
    private struct Decision {
        let answers: [WriteAnswer]
        var effectsOfHome: SlotEffects = SlotEffects()
        /// The prepared slots other than the home, in slot order.
        var others: [SlotLock.ID] = []
        var stagedSlots: [Slot] = []
    }

    /// A longer answer is not kept for a client that sends its request again.
    private static let keptAnswerBytesMax: Int = 1 << 20

    private var level: Consistency { requests.first?.consistency == .all ? .all : .quorum }
    private var name: ClientRequest? { requests.first?.name }

    private func vote(on plan: CrossSlotRun.Plan) {
        // A request that may be resent is decided in the slot where a retry looks for the first answer, even if it changes
        // nothing. A COPY is decided in the slot whose version the client gets, because WAIT uses that version.
        home = name != nil || requests[0].isRelocation && !plan.effects.isEmpty ? requests[0].slot : plan.effects.keys.min()
        let homeLock: SlotLock.ID? = home.flatMap(lock)
        if home != nil { coordinator.lockRecovery.forgetFinished() }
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
        stagedSlots.formUnion(decision.stagedSlots)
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
            as: name.map { ClientRequest(id: $0.id.ofDecision, isRetry: $0.isRetry) }
        ) { [self] outcome in
            switch outcome {
            case .written(let version, let timestamp, .reply(let kept)) where kept != record:
                endWithEarlierDecision(kept, version, timestamp, home: home)
            case .written(let version, let timestamp, _):
                note(version, in: home.slot)
                announce(decision, of: home, decidedAt: timestamp)
                releaseFollowers()
            case .unknown: deferToHome(home, with: outcome)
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
    private func awaitStaged(_ slots: [Slot], then completion: @escaping () -> Void) {
        let steps: StepSender = StepSender(coordinator)
        for slot in slots { steps.add(.query(.entries([])), to: slot) }
        steps.run(then: completion)
    }

    private func succeed(with answers: [WriteAnswer], at time: Timestamp) {
        coordinator.crossSlot.noteCompleted(answers.count)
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

    /// The transaction may be committed, so the driver must not abort any lock. Releasing the home's reservation lets the home
    /// tell the other slots the outcome at once.
    private func deferToHome(_ home: SlotLock.ID, with outcome: Outcome) {
        held = [home.slot: HeldSlot(ticket: home.version)]
        end(with: outcome)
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
        if ticket == nil || ticket == home.version { deferToHome(home, with: outcome) } else { end(with: outcome) }
    }
}

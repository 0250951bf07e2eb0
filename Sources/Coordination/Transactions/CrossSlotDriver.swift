import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcServing

/// Takes a client's procedure or batch through the slots of database 0 that it needs (docs/design/cross-slot.md). Requests that have
/// waited for the same hot slots share a driver, and so their locks and log entries.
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
    struct HeldSlot {
        let ticket: Version
        var mayBePrepared: Bool = false
    }

    private static let namesPerFetchMax: Int = 4_096
    /// Followers do not wait for a transaction that is slow or wide. They queue at the slots' leaders instead.
    private static let queuePatience: Duration = .milliseconds(50)
    private static let queuedSlotsMax: Int = 256
    /// A failover may use up the whole deadline, and then costs an attempt too.
    private static let attemptsMin: UInt32 = 3

    /// Empty once they have their answers.
    private(set) var requests: [CrossSlotRequest]
    unowned let coordinator: Coordinator
    private(set) var id: TransactionID
    private let startedAt: Instant
    /// Requests of this node that wait for its slots, and the slots under which they find it. Nil once they have been let go.
    private var queue: (followers: [CrossSlotRequest], slots: [Slot])? = ([], [])

    // Of the present attempt.
    private var run: CrossSlotRun?
    private var attemptedAt: Instant
    var held: [Slot: HeldSlot] = [:]
    var positions: [Slot: Version] = [:]
    var home: Slot?
    /// The log entries that applied the transaction, for NOLOOP. Empty if several clients share them.
    var ownWrites: [KeyChange.Write] = []
    /// Why the attempt will not be committed.
    private(set) var failure: Outcome?
    private var renewedAt: Instant
    private var needsThread: Bool = false
    private(set) var thread: SlicedRun<CrossSlotRun.Progress>?
    private(set) var isComputing: Bool = false
    private var isKilled: Bool = false

    init(_ requests: [CrossSlotRequest], _ id: TransactionID, at coordinator: Coordinator) {
        (self.requests, self.id, self.coordinator) = (requests, id, coordinator)
        let now: Instant = coordinator.replicator.now
        (startedAt, attemptedAt, renewedAt) = (now, now, now)
    }

    var replicator: Replicator { coordinator.replicator }
    var service: ShardService { coordinator.service }
    var isOver: Bool { requests.isEmpty }

    func beginAttempt() {
        var settings: CrossSlotRun.Settings = CrossSlotRun.Settings(
            notesEvents: service.keyEvents.notesEvents, policy: service.parameters[.zero].policy,
            changesMax: service.settings.stagedChangesMax)
        settings.trustsGuesses = replicator.has(.commitOnMisses)
        id.attempt += 1
        dropRun()
        run = CrossSlotRun(
            requests.map(\.operation), firstSlots: requests.map(\.slot), for: id, seed: replicator.random.next(), settings)
        (held, positions, home, failure, attemptedAt) = ([:], [:], nil, nil, replicator.now)
        compute()
    }

    // MARK: Running

    private func compute() {
        guard let run, let runner = service.executor.runner else { return end(with: .refused(.otherSlot)) }
        if let fault = interruption { return end(with: .refused(fault)) }
        if run.isLarge { needsThread = true }
        if requests.count > 1, needsThread || run.shortage != nil { return separate() }
        if let reason = run.shortage { return end(with: .full(reason)) }
        if !held.isEmpty { coordinator.crossSlot.counts.runs += 1 }
        guard needsThread else { return goOn(after: run.advance(with: runner, at: replicator.wallTime)) }
        isComputing = true
        coordinator.crossSlot.isAnyComputing = true
        coordinator.crossSlot.pollAt = replicator.now
        pollThread()
    }

    private func dropRun() {
        if let old = run.take(), needsThread { DetachedThread.release(old) }
    }

    private var interruption: OperationFault? {
        guard requests.first?.isRelocation != true else { return nil }
        return isKilled
            ? .killed : replicator.now.since(attemptedAt) > service.longCommands.scriptTimeLimit ? .procedureTooSlow : nil
    }

    /// In each turn while `isComputing`.
    func pollThread() {
        if let fault = interruption { return end(with: .refused(fault)) }
        if thread == nil, coordinator.crossSlot.hasFreeThread, let run, case let gate = Gate(),
            let runner = service.executor.runner?.makeRunner(behind: gate)
        {
            thread = SlicedRun(behind: gate) { [time = replicator.wallTime] in run.advance(with: runner, at: time) }
        }
        guard case .finished(let progress) = thread?.advance(by: service.settings.slice) else { return }
        (thread, isComputing) = (nil, false)
        goOn(after: progress)
    }

    private func goOn(after progress: CrossSlotRun.Progress) {
        switch progress {
        case .needs(let fetches):
            let steps: StepSender = StepSender(coordinator)
            for (slot, fetch) in fetches.sorted(by: { $0.key > $1.key }) {
                if queue != nil, held[slot] == nil, fetches.count <= Self.queuedSlotsMax { offerQueue(at: slot) }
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
    /// - Returns: whether it has a script that was still running.
    func kill() -> Bool {
        guard run != nil, case .procedure(let procedure) = requests.first?.operation, !procedure.scripts.isEmpty, needsThread,
            replicator.now.since(attemptedAt) >= LongCommands.killableAfter
        else { return false }
        isKilled = true
        return true
    }

    /// Keeps the slots reserved while the transaction takes longer than usual.
    func onTick() {
        if replicator.now.since(startedAt) >= Self.queuePatience { releaseFollowers() }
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

    private func offerQueue(at slot: Slot) {
        coordinator.crossSlot.queues[slot] = self
        queue?.slots.append(slot)
    }

    func addFollower(_ request: CrossSlotRequest) { queue?.followers.append(request) }

    /// Their fetches arrive behind the steps that free the slots.
    func releaseFollowers() {
        guard let (followers, slots) = queue.take() else { return }
        for slot in slots where coordinator.crossSlot.queues[slot] === self { coordinator.crossSlot.queues[slot] = nil }
        coordinator.begin(together: followers)
    }

    /// Each request goes on by itself, so that none fails for another's sake.
    private func separate() {
        let all: [CrossSlotRequest] = exchange(&requests, with: [])
        finish()
        for request in all { coordinator.begin(together: [request]) }
    }

    // MARK: Ending

    func note(failure outcome: Outcome, of steps: StepSender? = nil) {
        steps?.dropUnsent()
        guard failure == nil || failure == .refused(.interrupted) else { return }
        if case .unknown(let reason) = outcome { failure = .unavailable(reason) } else { failure = outcome }
    }

    /// Nothing of the attempt was done, and nothing will be.
    func abandonAttempt() {
        guard failure == .refused(.interrupted) else {
            return requests.count > 1 ? separate() : end(with: failure ?? .refused(.interrupted))
        }
        guard id.attempt < Self.attemptsMin || replicator.now.since(startedAt) < replicator.settings.requestTimeout else {
            return end(with: .busy("other transactions kept taking the slots of this one"))
        }
        letGo()
        coordinator.crossSlot.counts.retries += 1
        beginAttempt()
    }

    func end(with outcome: Outcome) { end(with: requests.map { _ in outcome }) }

    /// Frees the slots that are still in `held`, and answers.
    func end(with outcomes: [Outcome]) {
        let all: [CrossSlotRequest] = exchange(&requests, with: [])
        finish()
        for (request, outcome) in zip(all, outcomes) { coordinator.conclude(request, with: outcome, positions: positions) }
    }

    private func finish() {
        (thread, isComputing) = (nil, false)
        dropRun()
        letGo()
        releaseFollowers()
    }

    private func letGo() {
        let steps: StepSender = StepSender(coordinator)
        for (slot, item) in held.sorted(by: { $0.key > $1.key }) {
            steps.add(item.mayBePrepared ? .relocation(.abort(item.ticket)) : .crossSlot(.release(item.ticket)), to: slot)
        }
        held = [:]
        steps.run {}
    }
}

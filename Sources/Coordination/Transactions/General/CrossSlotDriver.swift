import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcRequests
import TorcServing

/// Runs a client's procedure or batch on entries that it fetches from their leaders (docs/design/cross-slot.md). Requests that have
/// waited for the same hot slots share a driver, and so their locks and log entries.
///
///        ┌─────── a reservation was lost ───────┐
///        ▼                                      │
///     run ── no miss ──▶ `PlanCommit` ──▶ answer
///      ▲ └── misses ──▶ reserve, fetch ─┐
///      └────────────────────────────────┘
final class CrossSlotDriver {
    private static let namesPerFetchMax: Int = 4_096
    /// Followers do not wait for a transaction that is slow or wide. They queue at the slots' leaders instead.
    private static let queueTimeout: Duration = .milliseconds(50)
    private static let queuedSlotsMax: Int = 256

    /// Empty once the clients are answered.
    private var requests: [CrossSlotRequest]
    private unowned let coordinator: Coordinator
    private var id: TransactionID
    private var startedAt: Instant
    private var isDelayed: Bool = false
    /// True between attempts, while the shards of an upgraded ring merge.
    private var awaitsMerges: Bool = false
    /// The local requests that wait for this driver, and the slots under which they find it. Nil once they are released.
    private var queue: (followers: [CrossSlotRequest], slots: [Slot])? = ([], [])

    // The state of the current attempt.
    private var run: CrossSlotRun?
    private var attemptedAt: Instant
    private var locks: HeldLocks
    private var failure: StepFailure = StepFailure()
    private var work: TransactionWork = TransactionWork()
    private var renewedAt: Instant
    private weak var planCommit: PlanCommit?
    private var needsThread: Bool = false
    private(set) var thread: SlicedRun<CrossSlotRun.Progress>?
    private(set) var isComputing: Bool = false
    private var isKilled: Bool = false
    /// Where an attempt had staged effects. A slot takes those of only one transaction, so the next attempt locks it whole.
    private var stagedSlots: Set<Slot> = []
    /// Set while only a part of the transaction is computed here.
    private var division: DividedTransaction?
    /// Those that have not been tried yet; nil until the first is needed.
    private var otherDivisions: [DividedTransaction]?

    init(_ requests: [CrossSlotRequest], _ id: TransactionID, at coordinator: Coordinator) {
        (self.requests, self.id, self.coordinator) = (requests, id, coordinator)
        let now: Instant = coordinator.replicator.now
        (startedAt, attemptedAt, renewedAt, locks) = (now, now, now, HeldLocks(at: coordinator))
    }

    private var replicator: Replicator { coordinator.replicator }
    private var service: ShardService { coordinator.service }
    var isOver: Bool { requests.isEmpty }

    func beginAttempt() {
        var settings: CrossSlotRun.Settings = CrossSlotRun.Settings(
            layout: service.layout, parameters: service.parameters, changesMax: service.settings.stagedChangesMax)
        (settings.notesEvents, settings.notesAccesses) = (service.keyEvents.notesEvents, service.memory.notesAccesses)
        settings.trustsGuesses = replicator.has(.commitOnMisses)
        id.attempt += 1
        run = CrossSlotRun(
            division.map { [.procedure($0.rest)] } ?? requests.map(\.operation), firstSlots: requests.map(\.slot), for: id,
            seed: replicator.random.next(), settings)
        (locks, failure, work, attemptedAt) = (HeldLocks(at: coordinator), StepFailure(), TransactionWork(), replicator.now)
        compute()
    }

    // MARK: Running

    private func compute() {
        guard let run, let runner = service.runState.runner else { return end(with: .refused(.otherSlot)) }
        if let error = interruption { return end(with: .refused(error)) }
        if requests.contains(where: { coordinator.isAbandoned($0.token) }) { return dropAbandoned() }
        if run.isLarge || run.shouldWait && coordinator.crossSlot.hasThreadToWait { needsThread = true }
        if requests.count > 1, needsThread || run.shortage != nil { return separate() }
        if let reason = run.shortage { return end(with: .full(reason)) }
        if !locks.isEmpty, thread == nil { coordinator.crossSlot.noteRun() }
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
        isKilled
            ? .killed : replicator.now.since(attemptedAt) > service.longCommands.scriptTimeLimit ? .procedureTooSlow : nil
    }

    /// Called in each turn while `isComputing`.
    func pollThread() {
        if let error = interruption { return end(with: .refused(error)) }
        if thread == nil, coordinator.crossSlot.hasFreeThread, let run, case let gate = Gate(),
            let runner = service.runState.runner?.makeRunner(behind: gate)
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
        case .needs(let misses): fetch(misses)
        case .ready(let plan):
            dropRun()
            coordinator.crossSlot.hotPages.note(plan.hotPages)
            commit(plan)
        case .overran:
            needsThread = true
            compute()
        case .mustSeparate: separate()
        }
    }

    // MARK: Fetching

    /// Divides a transaction if a command that could run at its leader turns out to need pages or a long value. It is made whole again
    /// if the rest reaches for the bundle's keys.
    /// - Returns: true if it has begun another attempt.
    private func redivide(for misses: Misses) -> Bool {
        if let division {
            guard misses.concern(anyOf: division.names) || misses.survey(anyOf: division.slots) else { return false }
            restart(dividedAs: nil)
            return true
        }
        guard !locks.isEmpty, requests.count == 1, !service.isOneShard else { return false }
        otherDivisions = otherDivisions ?? divisions(of: requests[0])
        guard let best = otherDivisions?.first, misses.concern(anyOf: best.names) else { return false }
        otherDivisions?.removeFirst()
        restart(dividedAs: best)
        return true
    }

    private func divisions(of request: CrossSlotRequest) -> [DividedTransaction] {
        guard let procedure = request.procedure, let runner = service.runState.runner else { return [] }
        // If nothing else has kept it from being a bundle, it is here because a script has reached beyond its shard.
        return runner.divisions(of: procedure, in: service.layout, shards: replicator.shard(of:)).filter {
            !$0.bundlesScripts || !$0.rest.commands.isEmpty || !procedure.expectations.isEmpty || request.name != nil
        }
    }

    private func restart(dividedAs new: DividedTransaction?) {
        endAttempt()
        (division, stagedSlots) = (new, [])
        beginAttempt()
    }

    private func fetch(_ misses: Misses) {
        guard !redivide(for: misses) else { return }
        // Each merge would interrupt it, after it had held up the writes of thousands of shards.
        if misses.surveys.contains(where: { $0.indices.count > Self.queuedSlotsMax }), replicator.isMigrating {
            guard requests.count == 1 else { return separate() }
            awaitsMerges = true
            return endAttempt()
        }
        let steps: StepSender = StepSender(coordinator)
        work.noteRound()
        for survey in misses.surveys.reversed() {
            var fetch: SlotFetch = SlotFetch(for: id)
            fetch.walk = survey.walk
            for (slot, span) in replicator.cover(of: survey.indices).reversed() {
                fetch.span = span
                send(fetch, to: slot, bytes: min(survey.bytes, Limits.piecePayloadMax), by: steps)
            }
        }
        for (slot, fetch) in misses.slots.sorted(by: { $0.key > $1.key }) {
            if queue != nil, locks.slots[slot] == nil, misses.slots.count <= Self.queuedSlotsMax { openQueue(at: slot) }
            send(coordinator.crossSlot.hotPages.adding(to: fetch), to: slot, by: steps)
        }
        steps.run { [self] in if let outcome = failure.outcome { abandonAttempt(after: outcome) } else { compute() } }
    }

    /// Fetches in as many steps as it takes.
    private func send(_ whole: SlotFetch, skipping done: Int = 0, to slot: Slot, bytes: Int = 0, by steps: StepSender) {
        var fetch: SlotFetch = whole
        if whole.span == nil { fetch.ticket = locks.slots[slot]?.ticket }
        fetch.names = Array(whole.names.dropFirst(done).prefix(Self.namesPerFetchMax))
        (fetch.isShared, fetch.locksSlot) = (!requests.contains { $0.operation.isWrite }, stagedSlots.contains(slot))
        (fetch.runsScript, fetch.wantsUses) = (runsScript, service.memory.notesAccesses)
        fetch.isOfWokenClient = requests.contains { $0.procedure?.wokenWaiter != nil }
        steps.add(.crossSlot(.fetch(fetch)), to: slot, bytes: bytes) { [self, fetch] outcome in
            guard case .answer(.fetched(let answer)) = outcome else { return failure.note(outcome, of: steps) }
            if !locks.note(answer, to: fetch, from: slot) { failure.note(.refused(.interrupted), of: steps) }
            guard failure.outcome == nil else { return }
            work.noteStep(size: answer.bytes)
            run?.add(answer, to: fetch, from: slot)
            var rest: SlotFetch = whole
            (rest.watches, rest.walk, rest.after, rest.ticket) = (
                [], answer.after == nil ? nil : whole.walk, answer.after, answer.ticket
            )
            guard done + answer.items.count < whole.names.count || rest.walk != nil else { return }
            send(rest, skipping: done + answer.items.count, to: slot, bytes: bytes, by: steps)
        }
    }

    private var runsScript: Bool { requests.first?.procedure?.scripts.isEmpty == false }

    /// SCRIPT KILL.
    /// - Returns: true if a script was still running.
    func kill() -> Bool {
        guard run != nil, runsScript, needsThread,
            replicator.now.since(attemptedAt) >= ServingSettings.killableAfter
        else { return false }
        isKilled = true
        return true
    }

    /// Keeps the slots reserved while the transaction takes longer than usual.
    /// - Parameters:
    ///   - interval: since the last tick.
    ///   - behindLongWork: the transactions that a leader has told to wait.
    func onTick(after interval: Duration, behindLongWork: Set<RequestID>) {
        if isComputing { work.noteComputing(for: interval) }
        if behindLongWork.contains(id.request) { work.noteWaitForLongWork() }
        if replicator.now.since(startedAt) >= Self.queueTimeout { releaseFollowers(haveWaitedInVain: true) }
        if run != nil, !work.isOwnWorkLong, replicator.now.since(startedAt) >= HotSlots.delay, !exchange(&isDelayed, with: true) {
            for request in requests { coordinator.crossSlot.hotSlots.noteDelay(in: request.slot) }
        }
        if awaitsMerges, !replicator.isMigrating {
            (awaitsMerges, startedAt) = (false, replicator.now)
            beginAttempt()
        }
        if requests.count == 1, coordinator.isAbandoned(requests[0].token) { planCommit?.abandon() }
        replicator.onTransaction(over: locks.slots.count)
        guard !locks.isEmpty || planCommit != nil, replicator.now.since(renewedAt) >= replicator.settings.failoverAfter / 8 else {
            return
        }
        renewedAt = replicator.now
        coordinator.renew(id, in: locks.heldSlots + (division?.bundle.slots ?? []), isLong: work.isLong)
    }

    // MARK: Followers

    /// Whether the next group on hot slots waits for this one.
    var isWorthWaitingFor: Bool { !isOver && !work.isOwnWorkLong && replicator.now.since(startedAt) < HotSlots.patience }

    private func openQueue(at slot: Slot) {
        coordinator.crossSlot.openQueue(at: slot, behind: self)
        queue?.slots.append(slot)
    }

    func addFollower(_ request: CrossSlotRequest) { queue?.followers.append(request) }

    /// Starts the queued requests. Their fetches arrive after the steps that free the slots.
    private func releaseFollowers(haveWaitedInVain: Bool = false) {
        guard let (followers, slots) = queue.take() else { return }
        for slot in slots { coordinator.crossSlot.closeQueue(at: slot, behind: self) }
        coordinator.crossSlot.begin(followers: followers, haveWaitedInVain: haveWaitedInVain)
    }

    /// Ends the requests whose clients have given up. The others start again, and stay together.
    private func dropAbandoned() {
        let abandoned: [CrossSlotRequest] = requests.filter { coordinator.isAbandoned($0.token) }
        guard abandoned.count < requests.count else { return end(with: .abandoned) }
        requests.removeAll { coordinator.isAbandoned($0.token) }
        endAttempt()
        for request in abandoned { coordinator.crossSlot.conclude(request, with: .abandoned) }
        beginAttempt()
    }

    /// Gives each request its own driver, so that one cannot make the others fail.
    private func separate() {
        let all: [CrossSlotRequest] = exchange(&requests, with: [])
        finish()
        for request in all { coordinator.crossSlot.begin(together: [request]) }
    }

    // MARK: Ending

    private func commit(_ plan: CrossSlotRun.Plan) {
        for piece in plan.effects.values.joined() { work.noteStep(size: piece.bytes) }
        // A refusal or a broken WATCH ends the transaction without its bundle.
        let divided: DividedTransaction? = if case .written = plan.answers[0] { division } else { nil }
        // Staged effects need their slot to themselves.
        if let divided, plan.effects.contains(where: { $1[0].isStaged && (divided.bundlesScripts || divided.slots.contains($0)) })
        {
            return restart(dividedAs: nil)
        }
        let commit: PlanCommit = PlanCommit(plan, dividedAs: divided, of: requests, under: locks, as: id, at: coordinator)
        stagedSlots.formUnion(commit.stagedSlots)
        planCommit = commit
        commit.run { [self] result in
            switch result {
            case .committed(let answers, let time, let writes): succeed(with: answers, at: time, writes: writes)
            case .failed(.refused(.otherSlot)) where division != nil: restart(dividedAs: nil)
            case .failed(let outcome): abandonAttempt(after: outcome)
            case .final(let outcome): end(with: outcome)
            }
        }
    }

    private func succeed(with answers: [WriteAnswer], at time: Timestamp, writes: [KeyChange.Write]) {
        coordinator.crossSlot.noteCompleted(answers.count)
        let outcomes: [Outcome] = zip(requests, answers).map { request, answer in
            if !request.operation.isWrite, case .written(.reply(let reply?)) = answer { return .answer(.reply(reply)) }
            return Outcome(answer, version: locks.positions[request.slot] ?? .zero, timestamp: time)
        }
        for request in requests {
            let reported: KeyChange.Write = KeyChange.Write(slot: request.slot, version: locks.positions[request.slot] ?? .zero)
            coordinator.replies.noteTransaction(request.token, writes: requests.count == 1 ? writes : [], reported: reported)
        }
        end(with: outcomes)
    }

    /// Retries or fails an attempt that has had no effect and never will.
    private func abandonAttempt(after failure: Outcome) {
        guard failure == .refused(.interrupted) else { return requests.count > 1 ? separate() : end(with: failure) }
        // A shard of all slots takes no staged effects.
        guard stagedSlots.isEmpty || !service.isOneShard else {
            return end(with: .busy("the ring has just become one shard"))
        }
        // Nor does it take bundles. And a script may be what has killed its leader.
        if service.isOneShard || division?.bundlesScripts == true { division = nil }
        guard coordinator.crossSlot.mayRetry(afterAttempts: Int(id.attempt), in: replicator.now.since(startedAt)) else {
            return end(with: .busy("other transactions kept taking the slots of this one"))
        }
        endAttempt()
        coordinator.crossSlot.retry(after: Int(id.attempt)) { [self] in beginAttempt() }
    }

    private func end(with outcome: Outcome) { end(with: requests.map { _ in outcome }) }

    /// Frees the slots that are still held, and answers.
    private func end(with outcomes: [Outcome]) {
        let all: [CrossSlotRequest] = exchange(&requests, with: [])
        finish()
        for (request, outcome) in zip(all, outcomes) {
            coordinator.crossSlot.conclude(request, with: outcome, positions: locks.positions)
        }
    }

    private func endAttempt() {
        (thread, isComputing) = (nil, false)
        dropRun()
        locks.releaseAll()
    }

    private func finish() {
        endAttempt()
        releaseFollowers()
        coordinator.crossSlot.beginHotGroup()
    }
}

import TorcBase
import TorcInterface
import TorcModel
import TorcReplication
import TorcRequests
import TorcServing

/// Starts and tracks the cross-slot transactions and cuts that this node coordinates.
package final class CrossSlotTransactions: CoordinatorPart {
    /// A failover may use up the whole deadline, and then costs an attempt too.
    private static let attemptsMin: Int = 3
    private static let contendedTimeoutsMax: Int = 16
    /// Each thread needs its own Lua interpreter.
    private static let threadsMax: Int = 16
    private static let pollInterval: Duration = .milliseconds(1)
    private static let tickIntervalMax: Duration = .milliseconds(50)
    /// The most requests that share a driver. They all run in one turn.
    private static let groupMax: Int = 128

    /// Asked when a procedure that was sent to one slot turns out to need others. If it says no, the client gets the refusal.
    package var mayEscalate: (Procedure) -> Bool = { _ in true }
    package private(set) var counts: CrossSlotCounts = CrossSlotCounts()
    let hotPages: HotPages = HotPages()
    /// When to poll the drivers' threads again; nil if no driver is computing.
    private var pollAt: Instant?
    private let pacer: RetryPacer = RetryPacer()
    private(set) lazy var hotSlots: HotSlots = HotSlots(replicator)
    /// The requests on hot slots that wait to run as one group, and the driver of the group before them.
    private var hotRequests: [CrossSlotRequest] = []
    private weak var hotDriver: CrossSlotDriver?
    /// The transactions that a leader has told to wait since the last tick.
    private var behindLongWork: Set<RequestID> = []
    private var tickedAt: Instant = .zero
    private var drivers: [CrossSlotDriver] = []
    private var cuts: [CutOpening] = []
    /// The driver that last asked for each slot. New requests for the slot queue behind it.
    private var queues: [Slot: CrossSlotDriver] = [:]
    private var number: UInt64 = 0

    var isIdle: Bool {
        drivers.isEmpty && cuts.isEmpty && pacer.dueAt == nil && coordinator.bundles.isIdle && coordinator.voteRecovery.isIdle
    }
    /// When `onTurn` has work.
    var dueAt: Instant? { pollAt.orEarlier(pacer.dueAt) }
    var hasFreeThread: Bool { drivers.count { $0.thread != nil } < Self.threadsMax }
    /// A run that waits keeps its thread, perhaps for a lock whose holder needs one too. So some threads never wait.
    var hasThreadToWait: Bool { drivers.count { $0.thread != nil } < Self.threadsMax * 3 / 4 }

    /// SCRIPT KILL.
    /// - Returns: how many scripts were ended.
    package func killScripts() -> Int { drivers.count { $0.kill() } }

    func begin(_ operation: Operation, in slot: Slot, _ consistency: Consistency, token: UInt64, as name: ClientRequest?) {
        let request: CrossSlotRequest = CrossSlotRequest(
            operation: operation, slot: slot, consistency: consistency, token: token, name: operation.isWrite ? name : nil)
        coordinator.serial.onEscalated(token)
        // The inquiry replaced a procedure whose leaders kept failing, and found that the procedure had been refused.
        if case .procedure(let procedure) = operation, procedure.isInquiry {
            return conclude(request, with: .unavailable("the leader of slot \(slot) went away"))
        }
        guard coordinator.hasRoom else { return conclude(request, with: .busy(coordinator.lackOfRoom)) }
        if request.name == nil, let procedure = request.procedure, let scope = service.runState.runner?.flushScope(of: procedure)
        {
            return RingFlush(request, scope, at: coordinator).attempt()
        }
        guard let bundle = bundle(of: request) else { return beginFetching(request) }
        coordinator.bundles.submit(
            bundle, token: token, consistency, mayShare: request.procedure?.commitsAlone != true, mayRunLong: true
        ) {
            [unowned self] outcome in
            if outcome == .refused(.otherSlot) { beginFetching(request) } else { conclude(request, with: outcome) }
        }
    }

    /// Nil unless the request's commands can run at their leaders. A `KeptAnswer` has to be known before the last vote is sent.
    private func bundle(of request: CrossSlotRequest) -> CommandBundle? {
        guard let procedure = request.procedure, service.layout.maySplit, request.name == nil,
            let bundle = service.runState.runner?.bundle(of: procedure, shards: replicator.shard(of:))
        else { return nil }
        // Only the general route groups transactions with WATCH, and those that hold locks need that.
        if !bundle.watches.isEmpty,
            isHot(request) || Set((bundle.slots + bundle.watches.map(\.slot)).map(replicator.shard(of:))).count > 1
        {
            return nil
        }
        // A script whose keys share a slot is here because it has reached beyond that.
        return bundle.spansSlots && bundle.slots[0] == request.slot ? bundle : nil
    }

    private func beginFetching(_ request: CrossSlotRequest) {
        guard !isHot(request) else {
            hotRequests.append(request)
            return beginHotGroup()
        }
        guard let driver = queues[request.slot], request.mayShare else { return begin(together: [request]) }
        driver.addFollower(request)
    }

    /// A woken client does not wait with the others, since the group ahead may be waiting for it.
    private func isHot(_ request: CrossSlotRequest) -> Bool {
        hotSlots.all.contains(request.slot) && request.mayShare && request.procedure?.wokenWaiter == nil
    }

    /// Starts the requests that have waited for a driver.
    /// - Parameter haveWaitedInVain: true if that driver has not ended yet.
    func begin(followers: [CrossSlotRequest], haveWaitedInVain: Bool) {
        for request in followers where haveWaitedInVain { hotSlots.noteDelay(in: request.slot) }
        hotRequests += followers.filter(isHot)
        begin(together: followers.filter { !isHot($0) })
    }

    /// Starts the requests on hot slots, unless they wait for the previous group.
    func beginHotGroup() {
        guard !hotRequests.isEmpty, hotDriver?.isWorthWaitingFor != true else { return }
        begin(together: exchange(&hotRequests, with: []), areHot: true)
    }

    /// Names a transaction, or one attempt of a parallel commit. The numbers rise.
    func nextID() -> RequestID {
        number += 1
        return RequestID(origin: coordinator.origin, number: number)
    }

    /// Starts a driver for every `groupMax` requests.
    func begin(together requests: [CrossSlotRequest], areHot: Bool = false) {
        for start in stride(from: 0, to: requests.count, by: Self.groupMax) {
            let id: TransactionID = TransactionID(startedAt: replicator.wallTime, request: nextID())
            let driver: CrossSlotDriver = CrossSlotDriver(Array(requests[start...].prefix(Self.groupMax)), id, at: coordinator)
            drivers.append(driver)
            if areHot { hotDriver = driver }
            driver.beginAttempt()
        }
    }

    /// - Parameter positions: the log position of each slot.
    func conclude(_ request: CrossSlotRequest, with outcome: Outcome, positions: [Slot: Version] = [:]) {
        coordinator.serial.onConcluded(request.token)
        coordinator.conclude(
            request.token, request.operation, in: request.slot, request.consistency, with: request.clientOutcome(outcome),
            servedBy: replicator.me.node, positions: positions)
    }

    /// A slot's leader has refused the procedure without doing anything, since it reached for another slot or database.
    /// - Returns: whether it goes on as a cross-slot transaction.
    func escalate(_ procedure: Procedure, in slot: Slot, _ consistency: Consistency, token: UInt64, as name: ClientRequest?)
        -> Bool
    {
        guard !procedure.spansSlots, mayEscalate(procedure) else { return false }
        var spanning: Procedure = procedure
        spanning.spansSlots = true
        begin(.procedure(spanning), in: slot, consistency, token: token, as: name)
        return true
    }

    func openCut(in slot: Slot, token: UInt64) {
        let cut: CutOpening = CutOpening(in: slot, token: token, at: coordinator)
        cuts.append(cut)
        cut.begin()
    }

    func onTurn() {
        pacer.beginDue(now: replicator.now)
        guard pollAt != nil else { return }
        for driver in drivers where driver.isComputing { driver.pollThread() }
        pollAt = drivers.contains(where: \.isComputing) ? replicator.now + Self.pollInterval : nil
    }

    func onTick() {
        cuts.removeAll(where: \.isOver)
        for cut in cuts { cut.onTick() }
        coordinator.storedCommits.onTick()
        let told: Set<RequestID> = exchange(&behindLongWork, with: [])
        coordinator.bundles.onTick(behindLongWork: told)
        coordinator.voteRecovery.onTick()
        drivers.removeAll(where: \.isOver)
        // An idle node ticks seldom, and no driver has run meanwhile.
        let interval: Duration = min(replicator.now.since(exchange(&tickedAt, with: replicator.now)), Self.tickIntervalMax)
        for driver in drivers { driver.onTick(after: interval, behindLongWork: told) }
        hotSlots.onTick()
        beginHotGroup()
    }

    /// A leader holds one of the transaction's steps behind long work, or runs one of its parts in slices.
    func onToldToWait(_ id: TransactionID) { behindLongWork.insert(id.request) }

    // MARK: For the drivers

    func noteRun() { counts.runs += 1 }

    /// Whether a transaction that has lost a conflict is tried again. It keeps its age, so it wins once the older ones have ended. But a shard
    /// without a majority refuses it in the same way, and that is not worth waiting for.
    func mayRetry(afterAttempts count: Int, in time: Duration) -> Bool {
        let timeout: Duration = replicator.settings.requestTimeout
        guard count >= Self.attemptsMin, time >= timeout else { return true }
        return time < timeout * Self.contendedTimeoutsMax && replicator.areAllMajoritiesAlive
    }

    func retry(after attempts: Int, _ begin: @escaping () -> Void) {
        counts.retries += 1
        pacer.retry(after: attempts, now: replicator.now, begin)
    }

    func noteCompleted(_ count: Int) { counts.completed += UInt64(count) }
    func pollSoon() { pollAt = replicator.now }
    func openQueue(at slot: Slot, behind driver: CrossSlotDriver) { queues[slot] = driver }
    func closeQueue(at slot: Slot, behind driver: CrossSlotDriver) { if queues[slot] === driver { queues[slot] = nil } }
}

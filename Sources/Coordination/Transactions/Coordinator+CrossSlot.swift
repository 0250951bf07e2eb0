import TorcBase
import TorcModel

/// The cross-slot transactions that a node coordinates.
package struct CrossSlotTransactions {
    package struct Counts {
        package var completed: UInt64 = 0
        /// Attempts that lost a reservation, to an older transaction or to a failover.
        package var retries: UInt64 = 0
        /// How often their commands were started, which is once more after each round of fetches.
        package var runs: UInt64 = 0

        package init() {}
    }

    /// Each has an interpreter.
    private static let threadsMax: Int = 16

    /// Asked when a procedure that was sent to one slot turns out to need others. If it says no, the client gets the refusal.
    package var mayEscalate: (Procedure) -> Bool = { _ in true }
    package internal(set) var counts: Counts = Counts()
    var drivers: [CrossSlotDriver] = []
    /// For each slot, the driver that has last asked for it.
    var queues: [Slot: CrossSlotDriver] = [:]
    var hotPages: HotPages = HotPages()
    var isAnyComputing: Bool = false
    /// When to look at their threads again.
    var pollAt: Instant?
    fileprivate var number: UInt64 = 0

    var hasFreeThread: Bool { drivers.count { $0.thread != nil } < Self.threadsMax }

    /// SCRIPT KILL.
    /// - Returns: how many scripts were ended.
    package func killScripts() -> Int { drivers.count { $0.kill() } }
}

extension Coordinator {
    private static let pollInterval: Duration = .milliseconds(1)
    /// Requests that share a driver. They run in one turn.
    private static let groupMax: Int = 32

    /// True for a procedure or batch of database 0 that names keys of several slots, and for MOVE and COPY to another database.
    func spansSlots(_ operation: Operation, in slot: Slot) -> Bool {
        switch operation {
        case .procedure(let procedure): procedure.spansSlots
        case .batch(let items): !operation.isOf(slot) && items.allSatisfy { Database(of: $0.key, in: slot) == .zero }
        case .relocation(.whole(.move)), .relocation(.whole(.copy)): true
        default: false
        }
    }

    func beginCrossSlot(_ operation: Operation, in slot: Slot, _ consistency: Consistency, token: UInt64, as name: ClientRequest?)
    {
        let slot: Slot = if case .relocation(.whole(let relocation)) = operation { relocation.slots[0] } else { slot }
        let request: CrossSlotRequest = CrossSlotRequest(
            operation: operation, slot: slot, consistency: consistency, token: token, name: operation.isWrite ? name : nil)
        // It has taken the place of a procedure whose leaders kept vanishing, and has found that one's refusal.
        if case .procedure(let procedure) = operation, procedure.isInquiry {
            return conclude(request, with: .unavailable("the leader of slot \(slot) went away"))
        }
        guard hasRoom else { return conclude(request, with: .busy(lackOfRoom)) }
        guard let driver = crossSlot.queues[slot], request.mayShare else { return begin(together: [request]) }
        driver.addFollower(request)
    }

    /// Starts a driver for each few of them.
    func begin(together requests: [CrossSlotRequest]) {
        for start in stride(from: 0, to: requests.count, by: Self.groupMax) {
            crossSlot.number += 1
            let id: TransactionID = TransactionID(
                startedAt: replicator.wallTime, request: RequestID(origin: origin, number: crossSlot.number))
            let driver: CrossSlotDriver = CrossSlotDriver(Array(requests[start...].prefix(Self.groupMax)), id, at: self)
            crossSlot.drivers.append(driver)
            driver.beginAttempt()
        }
    }

    /// - Parameter positions: how far each slot was.
    func conclude(_ request: CrossSlotRequest, with outcome: Outcome, positions: [Slot: Version] = [:]) {
        if case .relocation(.whole(let relocation)) = request.operation, outcome == .refused(.relocationTooLarge) {
            return relocate(relocation, token: request.token)
        }
        conclude(
            request.token, request.operation, in: request.slot, request.consistency, with: request.told(outcome),
            servedBy: replicator.me.node, positions: positions)
    }

    /// A slot's leader has refused the procedure without doing anything, since it reached for a key of another slot.
    /// - Returns: whether it goes on as a cross-slot transaction.
    func escalate(_ procedure: Procedure, in slot: Slot, _ consistency: Consistency, token: UInt64, as name: ClientRequest?)
        -> Bool
    {
        guard procedure.database == .zero, !procedure.spansSlots, crossSlot.mayEscalate(procedure) else { return false }
        var spanning: Procedure = procedure
        spanning.spansSlots = true
        beginCrossSlot(.procedure(spanning), in: slot, consistency, token: token, as: name)
        return true
    }

    /// Whether writes to these slots, submitted in one go, are appended in one batch and commit together.
    package func writesAtOnce(in slots: some Sequence<Slot>) -> Bool {
        replicator.hasNoPeers && !replicator.isBeyondMemory && replicator.takesAtOnce && !service.memory.isAnyDatabaseFull
            && !service.executor.isTurnLong() && requestsInFlight + Limits.batchWritesMax <= Limits.requestsInFlightMax
            && slots.allSatisfy {
                service.admission.appendsAlone(in: $0) && !hasWaiting(in: $0, before: 0)
            }
    }

    func pollCrossSlotThreads() {
        for driver in crossSlot.drivers where driver.isComputing { driver.pollThread() }
        crossSlot.isAnyComputing = crossSlot.drivers.contains(where: \.isComputing)
        crossSlot.pollAt = crossSlot.isAnyComputing ? replicator.now + Self.pollInterval : nil
    }

    /// Every tick.
    func watchCrossSlot() {
        crossSlot.drivers.removeAll(where: \.isOver)
        for driver in crossSlot.drivers { driver.onTick() }
    }
}

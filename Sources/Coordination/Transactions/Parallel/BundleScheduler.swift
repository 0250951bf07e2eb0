import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcServing

/// Groups the bundles of this node's clients into transactions, and retries those that lose a conflict.
///
/// A transaction costs each of its shards two log entries, however many commands it has. So the bundles that arrive while one is
/// under way wait a moment, and go together. A **local** bundle, which keeps to one shard, costs one entry and leaves no key locked. So it
/// waits only for the end of the turn.
package final class BundleScheduler: CoordinatorPart {
    private struct Request {
        let bundle: CommandBundle
        let token: UInt64
        let consistency: Consistency
        let mayShare: Bool
        let mayRunLong: Bool
        let since: Instant
        let onOutcome: (Outcome) -> Void
    }

    private final class Transaction {
        let requests: [Request]
        let since: Instant
        /// It stays the same in all attempts, so that a transaction that keeps losing becomes the oldest.
        let age: Timestamp
        let slots: SlotSet
        let isLocal: Bool
        var attempt: BundleAttempt?
        var attemptCount: Int = 0
        var renewedAt: Instant
        var isDelayed: Bool = false
        /// True once a leader has told it to wait.
        var hasLongPart: Bool = false

        init(of requests: [Request], isLocal: Bool, since: Instant, age: Timestamp) {
            (self.requests, self.isLocal, self.since, self.age, renewedAt) = (requests, isLocal, since, age, since)
            var slots: SlotSet = SlotSet()
            for request in requests { for slot in request.bundle.slots { slots.insert(slot) } }
            self.slots = slots
        }

        var isWrite: Bool { requests[0].bundle.isWrite }
        var mayRunLong: Bool { requests.count == 1 && requests[0].mayRunLong }
    }

    /// A bundle waits for company for half the time that transactions have lately taken, within these bounds.
    private static let gatherTimes: ClosedRange<Duration> = .milliseconds(2) ... .milliseconds(50)
    /// A write waits for this node's transactions on the same slots, with which it would probably conflict, unless they are older than this.
    private static let overlapTime: Duration = .milliseconds(150)
    /// A group that has not got its locks by then is dissolved, since only one of its bundles may be waiting.
    private static let groupPatience: Duration = .milliseconds(300)
    /// For this long after a conflict, writes lock their keys before they are prepared.
    private static let contentionTime: Duration = .milliseconds(250)
    /// The delay of a longer bundle says little about any one of its slots.
    private static let hotBundleCommandsMax: Int = 16
    private static let groupCommandsMax: Int = 8_192
    private static let groupBytesMax: Int = 2 << 20

    private var reads: [Request] = []
    private var writes: [Request] = []
    private var local: [ShardID: [Request]] = [:]
    /// Oldest first.
    private var running: [Transaction] = []
    private var contendedUntil: Instant = .zero
    private var gatherTime: Duration = BundleScheduler.gatherTimes.lowerBound
    private var heardCut: UInt64 = 0
    /// When `startDue` has work.
    private(set) var dueAt: Instant?

    var isIdle: Bool { running.isEmpty && dueAt == nil }
    /// The highest `Cut` that this node or a leader is known to have heard of.
    var latestCut: UInt64 { replicator.has(.ignoreCuts) ? 0 : max(heardCut, service.latestCut) }

    func noteCut(_ number: UInt64) { heardCut = max(heardCut, number) }

    /// - Parameters:
    ///   - mayShare: false for a bundle that is likely to need the general route, and would hold the others up.
    ///   - mayRunLong: false for a pipeline, whose slow command is better off alone.
    ///   - onOutcome: gets `refused(.otherSlot)` if nothing was done because the bundle needs that route.
    func submit(
        _ bundle: CommandBundle, token: UInt64, _ consistency: Consistency, mayShare: Bool, mayRunLong: Bool,
        onOutcome: @escaping (Outcome) -> Void
    ) {
        let request: Request = Request(
            bundle: bundle, token: token, consistency: consistency,
            mayShare: mayShare && consistency != .all && bundle.watches.isEmpty, mayRunLong: mayRunLong, since: replicator.now,
            onOutcome: onOutcome)
        dueAt = replicator.now
        if let shard = onlyShard(of: bundle) { return local[shard, default: []].append(request) }
        if bundle.isWrite { writes.append(request) } else { reads.append(request) }
    }

    /// Nil also if the bundle is likely to wait for locks, for which it is better off in a large group.
    private func onlyShard(of bundle: CommandBundle) -> ShardID? {
        let (replica, hot): (Replica, SlotSet) = (replicator.replica(bundle.slots[0]), coordinator.crossSlot.hotSlots.all)
        guard replicator.now >= contendedUntil, bundle.slots.allSatisfy({ replica.holds($0) && !hot.contains($0) }) else {
            return nil
        }
        return running.contains { !$0.isLocal && bundle.slots.contains(where: $0.slots.contains) } ? nil : replica.shard
    }

    func startDue() {
        guard dueAt.map({ $0 <= replicator.now }) == true else { return }
        dueAt = nil
        for (_, requests) in exchange(&local, with: [:]).sorted(by: { $0.key < $1.key }) {
            for var rest in [requests.filter { !$0.bundle.isWrite }, requests.filter(\.bundle.isWrite)] {
                while !rest.isEmpty { rest = start(from: rest, avoiding: nil) }
            }
        }
        if mayStart(isWrite: true) { writes.insert(contentsOf: start(from: exchange(&writes, with: [])), at: 0) }
        if mayStart(isWrite: false) { reads.insert(contentsOf: start(from: exchange(&reads, with: [])), at: 0) }
        if !reads.isEmpty || !writes.isEmpty { dueAt = dueAt ?? replicator.now + Self.gatherTimes.lowerBound }
    }

    /// - Parameter behindLongWork: the attempts that a leader has told to wait.
    func onTick(behindLongWork: Set<RequestID>) {
        for transaction in running where transaction.mayRunLong && !behindLongWork.isEmpty {
            if let attempt = transaction.attempt, behindLongWork.contains(attempt.id.request) { transaction.hasLongPart = true }
        }
        for transaction in running where elapsed(transaction.since) >= HotSlots.delay && transaction.attempt?.isLocking == true {
            guard !exchange(&transaction.isDelayed, with: true) else { continue }
            for request in transaction.requests where request.bundle.slots.count <= Self.hotBundleCommandsMax {
                Set(request.bundle.slots).forEach(coordinator.crossSlot.hotSlots.noteDelay)
            }
        }
        for transaction in running where transaction.requests.count > 1 && elapsed(transaction.since) >= Self.groupPatience {
            if !isHot(transaction) || elapsed(transaction.since) >= HotSlots.patience { transaction.attempt?.withdraw() }
        }
        // A long transaction, or the line for a hot key, may take longer than a reservation lasts.
        for transaction in running where elapsed(transaction.renewedAt) >= replicator.settings.failoverAfter / 4 {
            guard transaction.mayRunLong || isHot(transaction) || transaction.attempt?.isLong == true else { continue }
            transaction.renewedAt = replicator.now
            transaction.attempt?.renew(hasLongPart: transaction.hasLongPart)
        }
    }

    /// - Returns: the attempts that have a bundle of a client that has left. They may have sent their prepares already.
    func withdrawAbandoned() -> Set<RequestID> {
        let attempts: [BundleAttempt] = running.filter { $0.requests.contains(where: isAbandoned) }.compactMap(\.attempt)
        for attempt in attempts { attempt.withdraw() }
        return Set(attempts.map(\.id.request))
    }

    private func isAbandoned(_ request: Request) -> Bool { coordinator.isAbandoned(request.token) }

    private func elapsed(_ since: Instant) -> Duration { replicator.now.since(since) }

    private func isHot(_ transaction: Transaction) -> Bool {
        guard case let hot = coordinator.crossSlot.hotSlots.all, !hot.isEmpty else { return false }
        return transaction.slots.contains(where: hot.contains)
    }

    private func mayStart(isWrite: Bool) -> Bool {
        !(isWrite ? writes : reads).isEmpty
            && running.last { $0.isWrite == isWrite && !$0.isLocal }.map { elapsed($0.since) >= gatherTime } != false
    }

    /// - Returns: the requests that wait on.
    private func start(from waiting: [Request]) -> [Request] {
        // A write that has waited long is passed by no other, and no longer yields to reads.
        let isOverdue: Bool = elapsed(waiting[0].since) >= Self.overlapTime
        var busy: SlotSet = SlotSet()
        for other in running where waiting[0].bundle.isWrite && !other.isLocal && elapsed(other.since) < Self.overlapTime {
            if other.isWrite || !isOverdue { busy.formUnion(other.slots) }
        }
        if isOverdue, waiting[0].bundle.slots.contains(where: busy.contains) { return waiting }
        // Hot slots have one group at a time, which then takes all that have gathered.
        let isHotGroupRunning: Bool = running.contains {
            $0.isWrite == waiting[0].bundle.isWrite && isHot($0) && elapsed($0.since) < HotSlots.patience
        }
        if isHotGroupRunning { busy.formUnion(coordinator.crossSlot.hotSlots.all) }
        return start(from: waiting, avoiding: busy)
    }

    /// Starts one group, and the requests that share nothing.
    /// - Parameter busy: nil for local bundles.
    private func start(from waiting: [Request], avoiding busy: SlotSet?) -> [Request] {
        var (group, alone, rest): ([Request], [Request], [Request]) = ([], [], [])
        var (count, size): (Int, Int) = (0, 0)
        for request in waiting {
            let bundle: CommandBundle = request.bundle
            let fits: Bool =
                count + bundle.slots.count <= Self.groupCommandsMax && size + bundle.commands.size <= Self.groupBytesMax
            if !fits && !group.isEmpty || busy.map({ !$0.isEmpty && bundle.slots.contains(where: $0.contains) }) == true {
                rest.append(request)
            } else if request.mayShare {
                group.append(request)
                (count, size) = (count + bundle.slots.count, size + bundle.commands.size)
            } else {
                alone.append(request)
            }
        }
        if !group.isEmpty { begin(group, isLocal: busy == nil) }
        for request in alone { begin([request], isLocal: busy == nil, locksFirst: true) }
        return rest
    }

    private func begin(_ requests: [Request], isLocal: Bool = false, locksFirst: Bool = false) {
        let transaction: Transaction = Transaction(
            of: requests, isLocal: isLocal, since: replicator.now, age: replicator.wallTime)
        running.append(transaction)
        attempt(transaction, locksFirst: locksFirst || replicator.now < contendedUntil)
    }

    private func attempt(_ transaction: Transaction, locksFirst: Bool) {
        if transaction.requests.contains(where: isAbandoned) {
            return onEnd(of: transaction, transaction.requests.count > 1 ? .unfit : .failed(.abandoned))
        }
        let id: TransactionID = TransactionID(startedAt: transaction.age, request: coordinator.crossSlot.nextID())
        let attempt: BundleAttempt = BundleAttempt(
            of: transaction.requests.map(\.bundle), as: id, transaction.requests[0].consistency, at: coordinator)
        transaction.attempt = attempt
        transaction.attemptCount += 1
        attempt.begin(isContended: locksFirst, isRetry: transaction.attemptCount > 1, mayRunLong: transaction.mayRunLong) {
            [unowned self, unowned transaction] in
            onEnd(of: transaction, $0)
        }
    }

    private func onEnd(of transaction: Transaction, _ end: BundleAttempt.End) {
        if case .overran = end {
            // Its own work says nothing about its slots.
            transaction.isDelayed = true
            return attempt(transaction, locksFirst: true)
        }
        let time: Duration = elapsed(transaction.since)
        if case .lost = end, coordinator.crossSlot.mayRetry(afterAttempts: transaction.attemptCount, in: time) {
            contendedUntil = replicator.now + Self.contentionTime
            return coordinator.crossSlot.retry(after: transaction.attemptCount) { [unowned self] in
                self.attempt(transaction, locksFirst: true)
            }
        }
        let (requests, attempt): ([Request], BundleAttempt?) = (transaction.requests, transaction.attempt)
        running.removeAll { $0 === transaction }
        if !transaction.isLocal {
            gatherTime = min(max((gatherTime * 3 + time / 2) / 4, Self.gatherTimes.lowerBound), Self.gatherTimes.upperBound)
        }
        if dueAt != nil { dueAt = replicator.now }
        conclude(requests, end, of: attempt)
    }

    private func conclude(_ requests: [Request], _ end: BundleAttempt.End, of attempt: BundleAttempt?) {
        switch end {
        case .done(let outcomes):
            coordinator.crossSlot.noteCompleted(requests.count)
            for (request, outcome) in zip(requests, outcomes) {
                if case .written(let version, _, _) = outcome, let attempt, attempt.isApplied {
                    let reported: KeyChange.Write = KeyChange.Write(
                        slot: request.bundle.slots[request.bundle.anchor], version: version)
                    let own: [KeyChange.Write] = requests.count == 1 && service.keyEvents.changes != nil ? attempt.writes : []
                    coordinator.replies.noteTransaction(request.token, writes: own, reported: reported)
                }
                request.onOutcome(outcome)
            }
        case .unfit where requests.count > 1 && requests.contains(where: isAbandoned):
            let others: [Request] = requests.filter { !isAbandoned($0) }
            for request in requests.filter(isAbandoned) { request.onOutcome(.abandoned) }
            if !others.isEmpty { begin(others, locksFirst: true) }
        // One bundle must not send the others down the general route.
        case .unfit where requests.count > 1: for request in requests { begin([request], locksFirst: true) }
        case .unfit, .overran: requests[0].onOutcome(.refused(.otherSlot))
        case .lost: for request in requests { request.onOutcome(.busy("other transactions kept taking the keys of this one")) }
        case .failed(let outcome): for request in requests { request.onOutcome(outcome) }
        }
    }
}

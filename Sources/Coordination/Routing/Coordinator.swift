import TorcBase
import TorcInterface
import TorcModel
import TorcReplication
import TorcRequests
import TorcServing
import TorcWire

/// Routes the requests of this node's clients, and retries them until they are answered or time out.
///
/// Invariant: a write keeps its request id through all retries, so it takes effect at most once. During a failover, clients see a delay.
///
/// Invariant: a shard's requests, except reads at `one`, reach each leader in the order of submission. So a pipeline reads its own writes.
/// A resent read runs again, so connections send no write behind it (`ConnectionOrder`), and later reads follow it (`ReadLines`).
/// A resent write does not run if a later one of its connection has (`WriteLines`).
///
/// After a long pause the node reads old requests, which their clients may have retried elsewhere, and whose ids may be forgotten. So for a
/// moment every write with a client's id counts as a retry.
package final class Coordinator: LocalCoordinator, RequestTaker {
    /// Well below the time for which request ids are kept (`RequestTable`).
    private static let sleepMin = Duration.seconds(5)

    package let service: ShardService
    let replicator: Replicator
    let outbox: any Outbox
    let replies: any Replies
    let origin: UInt64
    /// By request number. A client's retries have separate numbers, but share a request id.
    var inFlight: RequestsInFlight
    /// How many numbers are reserved for GETs that wait for a confirmation.
    var reserved = 0
    /// Refusals that are delivered at the end of the turn.
    var outcomes: [(token: UInt64, outcome: Outcome)] = []
    /// Nodes for which requests are gathered.
    var gathering: [RequestBuffer] = []
    var buffers: NodeTable<RequestBuffer> = NodeTable()
    /// The commands that this node has entered in its own logs in this turn, in case they have to be sent again.
    var ownCommands: SentRequests?
    /// The writes of this turn for shards that this node leads. They run together, before any other request reaches those shards.
    var ownWrites: SentRequests?
    var routes = Routes()
    /// Nil unless the node is cut off.
    package var isolation: Isolation?
    var fetched = FetchedReplies()
    package let provisional: HeldResponses
    let continuations: Continuations
    package let crossSlot: CrossSlotTransactions
    let storedCommits: StoredCommitRecovery
    let bundles: BundleScheduler
    let voteRecovery: VoteRecovery
    /// The request timeout, in microseconds.
    private let patience: UInt64
    /// The unsent requests of each shard, which later ones must not overtake.
    private(set) var stalled: [ShardID: Set<UInt64>] = [:]
    /// Requests that were handed back and are tried again soon.
    private var retryAt: [UInt64: Instant] = [:]
    var serial: SerialResends = SerialResends()
    var lines: ReadLines = ReadLines()
    var writeLines: WriteLines = WriteLines()
    /// For each lane, the token after the last request that was abandoned.
    var abandonedEnds: [Lane: UInt64] = [:]
    /// The shape that the connections go by. It follows `ShardService.isOneShard` at the end of a turn.
    package private(set) var isOneShard: Bool = false
    /// Called when the ring has become one shard, or several.
    package var onShapeChange: () -> Void = {}
    /// Called with a request's token when its timeout is put off: by its leader's `running`, or since older requests are ending.
    package var onToldToWait: (UInt64) -> Void = { _ in }
    private var progress: QueueProgress = QueueProgress()
    var calls = SampledTimes<UInt64>()
    /// Until then, a request that arrives may have been sent long ago.
    private var doubtsUntil = Instant.zero

    /// - Parameter origin: names this start of the node in request ids: random, never used before.
    package init(service: ShardService, outbox: any Outbox, replies: any Replies, origin: UInt64) {
        self.service = service
        replicator = service.replicator
        self.outbox = outbox
        self.replies = replies
        self.origin = RequestID.originOfNode(origin)
        inFlight = RequestsInFlight(of: replicator.me.node)
        patience = replicator.settings.requestTimeout.wholeMicroseconds
        provisional = HeldResponses(replicator)
        continuations = Continuations(service)
        crossSlot = CrossSlotTransactions(service)
        storedCommits = StoredCommitRecovery(service)
        bundles = BundleScheduler(service)
        voteRecovery = VoteRecovery(service)
        for part in [continuations, crossSlot, storedCommits, bundles, voteRecovery] { part.attach(to: self) }
        service.responder.coordinator = self
    }

    package var requestsInFlight: Int { inFlight.count + reserved }
    package var isIdle: Bool { requestsInFlight == 0 && crossSlot.isIdle }
    var hasRoom: Bool { requestsInFlight < Limits.requestsInFlightMax }
    /// True if just enough room is left for one request from every connection.
    package var isNearlyFull: Bool { requestsInFlight >= Limits.requestsInFlightMax / 4 * 3 }

    /// True if no request needs a tick within `span`.
    package func isIdle(for span: Duration) -> Bool {
        requestsInFlight == 0 && crossSlot.isIdle && !continuations.hasDeadline(within: span)
    }

    /// The deadline of a request that starts now.
    var nextDeadline: Instant { Instant(microseconds: replicator.now.microseconds &+ patience) }

    /// - Parameter slept: how long this node was paused.
    package func onTime(slept: Duration) {
        if slept >= Coordinator.sleepMin { doubtsUntil = replicator.now + replicator.settings.requestTimeout }
    }

    /// Prefetches the memory that these requests will need.
    package func prefetch(_ requests: UnsafeBufferPointer<RequestView>) {
        guard !routes.isEmpty else { return replicator.prefetch(requests) }
        requests.filtered({ !routes.contains($0.slot) || !$0.isInOrder }, { replicator.prefetch($0) })
    }

    /// Submits a request of any kind. `token` is answered once, perhaps before this returns.
    /// - Parameters:
    ///   - slot: defaults to the key's slot.
    ///   - request: the client's own id for a write, if it gave one.
    package func submit(
        _ operation: Operation, key: [UInt8], slot: Slot? = nil, consistency: Consistency, token: UInt64,
        request: ClientRequest? = nil
    ) {
        runOwnWrites()
        let isInDoubt = request != nil && replicator.now < doubtsUntil
        let isRetry = operation.isWrite && (isInDoubt || request?.isRetry == true)
        guard request?.id.isOwn != true else {
            let reason = "origin 0 names what nodes do by themselves; nothing was done"
            return replies.complete(token, with: .unavailable(reason), servedBy: replicator.me.node)
        }
        let slot = slot ?? Slot(key: key)
        if operation.namesOwnEntry(key: key) {
            return conclude(token, operation, in: slot, consistency, with: .refused(.reservedKey), servedBy: replicator.me.node)
        }
        if isolation != nil, let reason = cutOffReason(for: slot, needsMajority: consistency != .one || operation.isWrite) {
            let outcome: Outcome = isRetry ? .unknown(reason) : .unavailable(reason)
            return conclude(token, operation, in: slot, consistency, with: outcome, servedBy: replicator.me.node)
        }
        var operation: Operation = operation
        if spansSlots(operation, in: slot) {
            guard goesToAnchor(operation, isNamed: request != nil) else {
                let name: ClientRequest? = request.map { ClientRequest(id: $0.id, isRetry: isRetry) }
                return crossSlot.begin(operation, in: slot, consistency, token: token, as: name)
            }
            if service.layout.maySplit, case .procedure(var procedure) = operation {
                procedure.spansSlots = false
                operation = .procedure(procedure)
            }
        }
        if case .query(.openCut) = operation, !replicator.has(.markShardsUnlocked) {
            return crossSlot.openCut(in: slot, token: token)
        }
        if case .get = operation, !hasWaiting(in: slot, before: token),
            let outcome = service.readPath.readLocally(key, in: slot, at: consistency)
        {
            return replies.complete(token, with: outcome, servedBy: replicator.me.node)
        }
        guard hasRoom else {
            // An earlier attempt may have taken effect.
            let outcome: Outcome = isRetry ? .unknown(lackOfRoom) : .busy(lackOfRoom)
            return conclude(token, operation, in: slot, consistency, with: outcome, servedBy: replicator.me.node)
        }
        let isInLine: Bool = (consistency != .one || operation.isWrite) && !operation.isAboutSlot
        begin(operation, key: key, slot, consistency, token: token, as: request?.id, isRetry: isRetry, isInLine: isInLine)
    }

    var lackOfRoom: String { "this node has \(requestsInFlight) requests under way" }

    /// - Parameters:
    ///   - request: nil assigns a new id.
    ///   - isInLine: whether it is the next request of its connection (`ReadLines`).
    func begin(
        _ operation: Operation, key: [UInt8], _ slot: Slot, _ consistency: Consistency, token: UInt64,
        as request: RequestID? = nil, isRetry: Bool = false, isInLine: Bool = false
    ) {
        let number = inFlight.next
        let new = RequestInFlight(
            token: token, request: request ?? RequestID(origin: origin, number: number),
            slot: slot, key: key, operation: operation, consistency: consistency,
            deadline: nextDeadline, isRetry: isRetry)
        if isInLine { new.predecessor = enterLine(of: token, for: slot, isWrite: new.isWrite) }
        inFlight.append(new)
        dispatch(number, new)
    }

    /// Submits a request of the node itself. `take` gets the outcome once, perhaps before this returns.
    /// - Parameter request: names a write that another node may have sent for the same client.
    package func ask(
        _ operation: Operation, of name: [UInt8], in slot: Slot? = nil, consistency: Consistency = .quorum,
        as request: ClientRequest? = nil, _ take: @escaping (Outcome) -> Void
    ) {
        let number = inFlight.next
        let new = RequestInFlight(
            token: 0, request: request?.id ?? RequestID(origin: origin, number: number), slot: slot ?? Slot(key: name), key: name,
            operation: operation, consistency: consistency, deadline: nextDeadline, isRetry: request?.isRetry == true)
        new.onEnd = take
        inFlight.append(new)
        dispatch(number, new)
    }

    func hasWaiting(in slot: Slot, before token: UInt64) -> Bool {
        let shard: ShardID = replicator.shard(of: slot)
        return replicator.isReconfigured(shard) || (!stalled.isEmpty && stalled[shard] != nil)
            || service.parking.isBehindParked(Lane(ofToken: token), of: .coordinator, in: slot)
    }

    /// Sends the request if it can, and then the requests that were stalled behind it.
    func dispatch(_ number: UInt64, _ request: RequestInFlight) {
        endRetry(number)
        guard !serial.holds(number), request.heldAnswer == nil else { return }
        guard !isBehindAnother(number, request) else { return stall(number, request) }
        if send(number, request), request.isInOrder { resumeStalled(in: request.slot) }
    }

    /// Sends the slot's stalled requests, up to the first that still has to wait.
    func resumeStalled(in slot: Slot) {
        guard !stalled.isEmpty, case let shard = replicator.shard(of: slot), let waiting = stalled[shard],
            !replicator.isReconfigured(shard)
        else { return }
        for next in waiting.sorted() {
            guard retryAt[next] == nil, inFlight[next].map({ send(next, $0) }) ?? true else { return }
        }
    }

    /// True if an earlier request of the slot is stalled, or will be resent to a new leader at the end of this turn.
    private func isBehindAnother(_ number: UInt64, _ request: RequestInFlight) -> Bool {
        guard request.isInOrder, !replicator.has(.sendInAnyOrder) else { return false }
        let shard: ShardID = replicator.shard(of: request.slot)
        if replicator.isReconfigured(shard) { return true }
        guard !stalled.isEmpty else { return false }
        return stalled[shard]?.contains { $0 < number } ?? false
    }

    private func stall(_ number: UInt64, _ request: RequestInFlight) {
        guard request.heldAnswer == nil else { return }
        request.target = nil
        guard !serial.holds(number) else { return endStall(number, request) }
        guard request.isInOrder, case let shard = replicator.shard(of: request.slot), request.stalledIn != shard else { return }
        // This node may have learned since that the slot is in another shard.
        endStall(number, request)
        stalled[shard, default: []].insert(number)
        request.stalledIn = shard
    }

    private func endStall(_ number: UInt64, _ request: RequestInFlight) {
        guard let shard = request.stalledIn.take() else { return }
        stalled[shard]?.remove(number)
        if stalled[shard]?.isEmpty == true { stalled[shard] = nil }
    }

    /// Sends the request by the latest known configuration, or stalls it if that node is unreachable.
    private func send(_ number: UInt64, _ request: RequestInFlight) -> Bool {
        let replica = replicator.replica(request.slot)
        guard let server = server(for: request, replica) else {
            stall(number, request)
            replicator.failover.awaitLeader(of: replica.shard)
            return false
        }
        endStall(number, request)
        let epoch = replica.epoch
        let message = ForwardedRequest(
            number: number, request: request.request, slot: request.slot, epoch: epoch,
            firstEpoch: request.firstEpoch ?? epoch, isResend: request.firstEpoch != nil,
            consistency: request.consistency, key: request.key, operation: request.operation, lane: request.lane)
        if request.sentEpoch > 0 { request.wasResent = true }
        (request.target, request.staleAttempts) = (server, 0)
        request.firstEpoch = message.firstEpoch
        request.openSends += 1
        request.sentEpoch = epoch
        if message.isResend, request.isWrite { announceResends(of: request.lane, to: server) }
        if server == replicator.me.node {
            runOwnWrites()
            service.parking.admit(message, from: .coordinator)
        } else {
            sendGathered(to: server)
            outbox.send(.request(message), to: server)
        }
        return true
    }

    private func server(for request: RequestInFlight, _ replica: Replica) -> NodeID? {
        if request.consistency == .one, !request.isWrite {
            if service.clearance.mayShow(request.slot, of: replica) { return replicator.me.node }
            return replica.configuration?.members.first { replicator.isReachable($0) }?.node
        }
        guard let primary = replica.primary, replicator.isReachable(primary) else { return nil }
        return primary.node
    }

    package func onResponse(_ response: ForwardedResponse, from node: NodeID) {
        let number = response.number
        guard let request = inFlight[number], request.heldAnswer == nil else { return }
        switch response.result {
        case .outcome(.busy(let reason)) where request.openSends > 1 && !request.readsSnapshot,
            .outcome(.full(let reason)) where request.openSends > 1:
            guard request.target == node else { return }
            guard request.isWrite else { return retry(number) }
            // Another attempt would put it behind later requests.
            finish(number, with: .unknown(reason), servedBy: node)
        case .outcome(.unavailable(let reason)) where request.openSends > 1 && request.isWrite:
            finish(number, with: .unknown(reason), servedBy: node)
        case .outcome(let outcome):
            if request.isDeclined(by: outcome) { return askLeader(number) }
            if request.consistency == .one, request.isBehind(outcome), !replicator.has(.showWhatIsOlder) {
                return askLeader(number)
            }
            guard inFlight.isBehindAnother(number) else { return finish(number, with: outcome, servedBy: node) }
            let wasStalled: Bool = request.target == nil
            hold(outcome, of: number, servedBy: node)
            if wasStalled { resumeStalled(in: request.slot) }
        case .redirect(let configuration):
            // A request that is held after a split may wait for longer than shards remember ids, so it must not count as a retry.
            guard request.target == node || serial.holds(number) else { return }
            // Nothing was done there. Unless the request went elsewhere too, the next attempt counts as the first.
            request.openSends -= 1
            if request.openSends == 0 { request.firstEpoch = nil }
            replicator.adopter.adopt(configuration, from: node)
            onHandedBack(number, request)
        case .again:
            guard request.target == node else { return }
            onHandedBack(number, request)
        case .running:
            guard request.target == node else { return }
            request.deadline = max(request.deadline, nextDeadline)
            if let fetch = request.operation.fetch { crossSlot.onToldToWait(fetch.owner) }
            if case .crossSlot(.bundle(let step)) = request.operation, let part = step.runningPart {
                crossSlot.onToldToWait(part.owner)
            }
            if request.onEnd == nil { onToldToWait(request.token) }
            inFlight.setAside(number)
        }
    }

    /// A further attempt beside an open one could run after that one was refused, behind later writes.
    private func onHandedBack(_ number: UInt64, _ request: RequestInFlight) {
        if request.staleAttempts > 0 { request.staleAttempts -= 1 } else { retry(number) }
    }

    /// The request gets a new number, so that late answers of other copies are ignored.
    private func askLeader(_ number: UInt64) {
        guard let request = remove(number) else { return }
        request.askLeader()
        let next = inFlight.next
        inFlight.append(request)
        dispatch(next, request)
    }

    func finish(_ number: UInt64, with outcome: Outcome, servedBy node: NodeID) {
        guard let request = remove(number) else { return }
        if case .written(_, _, .reply(let reply?)) = outcome { fetched.note(reply, to: request) }
        repeatReads(behind: number, request)
        complete(request, with: outcome, servedBy: node)
        resumeBehind(request)
    }

    /// An earlier attempt may be answered while the request is stalled for a retry.
    func resumeBehind(_ request: RequestInFlight) {
        if request.target == nil { resumeStalled(in: request.slot) }
    }

    private func endRetry(_ number: UInt64) {
        if !retryAt.isEmpty { retryAt[number] = nil }
    }

    func remove(_ number: UInt64) -> RequestInFlight? {
        guard let request = inFlight[number] else { return nil }
        _ = inFlight.remove(number)
        forget(number, request)
        return request
    }

    func forget(_ number: UInt64, _ request: RequestInFlight) {
        endRetry(number)
        endStall(number, request)
    }

    /// Retries at once if a later configuration is known, and otherwise after a moment.
    private func retry(_ number: UInt64) {
        guard let request = inFlight[number] else { return }
        let known = replicator.replica(request.slot).epoch
        if known > request.sentEpoch { return dispatch(number, request) }
        stall(number, request)
        retryAt[number] = replicator.now + .milliseconds(10)
    }

    // MARK: What may let waiting requests go on

    /// To be called at the end of each turn: configurations may have changed in it.
    package func onTurn() {
        if !provisional.isEmpty { deliverProvisional() }
        if !outcomes.isEmpty { tellOutcomes() }
        if !lines.held.isEmpty { releaseHeldReads() }
        if continuations.isAnyDue { continuations.sendDue() }
        if crossSlot.dueAt != nil { crossSlot.onTurn() }
        if bundles.dueAt != nil { bundles.startDue() }
        if fetched.areMany { deleteFetchedReplies() }
        if calls.subject != nil { endCallIfAnswered() } else if calls.isDue { timeCall() }
        if !serial.isEmpty { resend(serial.takeDue(now: replicator.now, isInFlight: inFlight.contains)) }
        guard replicator.isAnyReconfigured else { return }
        if isOneShard != service.isOneShard { followShape() }
        let changed: SlotSet = replicator.configurations.slots(of: replicator.takeReconfigured())
        routes.remove(changed)
        continuations.onReconfigured(changed)
        resendInNewEpoch(inFlight.numbers { changed.contains($0.slot) })
    }

    private func resendInNewEpoch(_ numbers: [UInt64]) {
        lineUpWrites(among: numbers)
        let sent: [(write: RequestInFlight, node: NodeID, count: Int)] = numbers.compactMap { number in
            guard let request = inFlight[number], request.isWrite, request.lane != .own else { return nil }
            return request.target.map { (request, $0, request.staleAttempts + 1) }
        }
        resend(numbers)
        guard !replicator.has(.runOvertakenWrites) else { return }
        for (write, node, count) in sent where write.target == node { write.staleAttempts = count }
    }

    private func followShape() {
        lineUpWrites(among: inFlight.numbers(where: \.isWrite))
        isOneShard = service.isOneShard
        onShapeChange()
        guard !isOneShard, !replicator.has(.resendTogetherAfterSplit) else { return }
        let open: [UInt64] = inFlight.numbers { $0.onEnd == nil && $0.isInOrder }
        serial.begin(open.compactMap { number in inFlight[number].map { (number, $0.token) } })
        // The first of each line may use up a deadline of its own.
        extendDeadlines(of: open.filter(serial.holds), to: nextDeadline + replicator.settings.requestTimeout * 2)
    }

    private func extendDeadlines(of numbers: [UInt64], to time: Instant) {
        for number in numbers { if let request = inFlight[number] { request.deadline = max(request.deadline, time) } }
    }

    private func tellOutcomes() {
        let done = outcomes
        outcomes.removeAll(keepingCapacity: true)
        for item in done { replies.complete(item.token, with: item.outcome, servedBy: replicator.me.node) }
    }

    package func onSessionOpened(with node: NodeID) {
        buffers[node]?.requests = nil
        routes.removeAll()
        continuations.onSessionOpened(with: node)
        writeLines.onLinkChanged(with: node)
        resend(inFlight.waiting())
    }

    package func onSessionClosed(with node: NodeID) {
        buffers[node]?.requests = nil
        routes.removeAll()
        continuations.onLinkChanged()
        writeLines.onLinkChanged(with: node)
        let numbers = inFlight.numbers { $0.target == node }
        lineUpWrites(among: numbers)
        for number in numbers {
            inFlight[number]?.noteLoss(replicator.settings)
            if replicator.has(.interruptUnasked), case .procedure(let procedure) = inFlight[number]?.operation,
                procedure.isInquiry, procedure.isWrite
            {
                finish(number, with: .refused(.interrupted), servedBy: node)
            }
        }
        resend(numbers)
    }

    /// Stalls all of them first, so that none overtakes another.
    private func resend(_ numbers: [UInt64]) {
        for number in numbers {
            if let request = inFlight[number] { stall(number, request) }
        }
        let order = replicator.has(.sendInAnyOrder) ? numbers.reversed() : numbers
        for number in order {
            if let request = inFlight[number], request.target == nil { dispatch(number, request) }
        }
    }

    package func onTick() {
        let now = replicator.now
        if !replicator.hasNoPeers { calls.onTick() }
        continuations.onTick()
        crossSlot.onTick()
        deleteFetchedReplies()
        if !writeLines.isEmpty { endWriteLines() }
        if !serial.isEmpty { extendDeadlines(of: serial.takeAdvancing(), to: nextDeadline) }
        // Newer requests cannot be hopeless yet.
        let due = now + replicator.settings.requestTimeout * 3 / 4
        let advanced: UInt64? = progress.lastAdvanced(
            oldest: inFlight.oldest, now: now, patience: replicator.settings.requestTimeout / 2)
        let clock: Instant = replicator.timeoutClock
        for number in inFlight.numbers(dueBy: due, where: { $0.heldAnswer == nil && (clock >= $0.deadline || isHopeless($0)) }) {
            guard let advanced, let request = inFlight[number], !isHopeless(request) else {
                giveUp(number)
                continue
            }
            if number > advanced {
                if request.onEnd == nil { onToldToWait(request.token) }
            } else if !replicator.has(.waitBehindLaterRequests) {
                giveUp(number)
            }
        }
        progress.note(oldest: inFlight.oldest)
        awaitSilentLeaders(dueBy: due)
        for (number, time) in retryAt where now >= time { retryAt[number] = nil }
        resend(inFlight.waiting().filter { retryAt[$0] == nil })
    }

    /// When a turn is needed even if nothing happens.
    package var nextTurnAt: Instant? {
        continuations.isAnyDue || ownWrites != nil || lines.held.contains { !inFlight.isBehindAnother($0) }
            || serial.isAnyDue(isInFlight: inFlight.contains)
            ? replicator.now
            : service.nextTurnAt.orEarlier(crossSlot.dueAt).orEarlier(bundles.dueAt).map { max(replicator.now, $0) }
    }
}

extension Operation {
    /// True for a question of a job, such as a page of SCAN, of which a connection has many open in no order.
    fileprivate var isAboutSlot: Bool {
        switch self {
        case .query(.entries), .query(.entriesSince): false
        case .query: true
        default: false
        }
    }
}

import TorcBase
import TorcInterface
import TorcModel
import TorcRequests

/// Drives the commands that take more than one request.
///
///     attempt ── finds nothing ──▶ waits at the leader ── woken, or the leader is unreachable ──▶ due ──▶ attempt
///       │                            └── timeout, or the client is gone ──▶ a null array
///       └── partial reply ──▶ due ──▶ the next piece
///
/// Invariant: each continuation has a request in flight, is due to send one, or waits at a leader or for one.
final class Continuations: CoordinatorPart {
    private static let sendsPerTurnMax: Int = 64
    private static let bucketMicroseconds: UInt64 = 10_000

    fileprivate private(set) var items: [UInt64: Continuation] = [:]
    /// The command's token for each waiter number, except for a command's first waiter.
    private var tokens: [UInt64: UInt64] = [:]
    /// Counts down, so that waiter numbers never collide with tokens.
    private var nextNumber: UInt64 = .max
    /// Commands that are due for their next attempt, and for their next piece.
    private var woken: Deque<Continuation> = Deque()
    private var unfinished: Deque<Continuation> = Deque()
    /// True if some waiter may not be registered at its current leader.
    private var mayBeMisplaced: Bool = false
    /// Tokens that were cancelled before their first attempt ended.
    private var abandoned: [UInt64: Instant] = [:]
    /// Tokens by deadline, so that a tick visits only the overdue ones.
    private var buckets: [UInt64: Set<UInt64>] = [:]
    private var nextBucket: UInt64 = 0
    /// True once a command has blocked here. New leaders then ask this node for its waiters.
    private var answersRollCalls: Bool = false
    /// The roll calls whose epochs this node has not taken up yet.
    private var rollCalls: [(configuration: Configuration, leader: NodeID)] = []

    private var replies: any Replies { coordinator.replies }
    var isAnyDue: Bool { !woken.isEmpty || !unfinished.isEmpty }

    /// Whether a blocked command times out within `span`.
    func hasDeadline(within span: Duration) -> Bool {
        let last: UInt64 = (replicator.now + span).microseconds / Self.bucketMicroseconds
        return !buckets.isEmpty && stride(from: nextBucket, through: last, by: 1).contains { buckets[$0] != nil }
    }

    func onLinkChanged() { mayBeMisplaced = true }

    func onSessionOpened(with node: NodeID) {
        onLinkChanged()
        if answersRollCalls { replicator.send(.waiter(.hasWaiters), to: node) }
    }

    /// Queues the waiters of these slots again at once, so that they are ahead of the pushes that are being resent. A waiter whose attempt is
    /// under way needs its promise at the new leader too.
    func onReconfigured(_ slots: SlotSet) {
        if !items.isEmpty { registerAgain { $0.waiters.contains { slots.contains($0.slot) } } }
        for call in exchange(&rollCalls, with: []) { answerRollCall(for: call.configuration, from: call.leader) }
    }

    /// A shard that has split or merged is known only after another exchange with the leader.
    fileprivate func answerRollCall(for configuration: Configuration, from leader: NodeID) {
        let shard: ShardID = configuration.shard
        guard replicator.replica(shard).epoch >= configuration.epoch, !replicator.isReconfigured(shard) else {
            rollCalls.removeAll { $0.configuration.shard == shard && $0.configuration.epoch <= configuration.epoch }
            return rollCalls.append((configuration, leader))
        }
        registerMisplaced()
        replicator.send(.waiter(.registered(shard, configuration.epoch)), to: leader)
    }

    /// Answers the client, unless the reply says to block or to fetch another piece.
    func onOutcome(
        _ outcome: Outcome, of procedure: Procedure, in slot: Slot, _ consistency: Consistency, token: UInt64,
        servedBy node: NodeID, positions: [Slot: Version]
    ) {
        let known: Continuation? = items.isEmpty ? nil : items[token]
        guard let next = outcome.procedureReply?.sequel else {
            guard let known else { return replies.complete(token, with: outcome, servedBy: node) }
            if case .busy = outcome, restartReply(of: known) { return }
            return end(
                known, with: known.pieces.isEmpty ? outcome : outcome.resp.map { Outcome(reply: known.pieces + $0) } ?? outcome,
                node)
        }
        let item = known ?? Continuation(token, procedure, in: slot, consistency)
        if known == nil { begin(item, next, outcome, positions) }
        guard items.count <= Limits.requestsInFlightMax else {
            return end(item, with: .busy("too many commands wait at this node"), node)
        }
        switch next {
        case .wait(let wait):
            (item.procedure.commands, item.procedure.manner, item.queues) = ([wait.command], .woken(token), wait.lines)
            item.isWaiting = true
            if item.isCancelled { endWaiting(token) } else { register(item, afterAttempt: true) }
        case .rest(let rest):
            let piece = outcome.resp ?? []
            switch replies.take(piece, ofReplyTo: token) {
            case .taken: break
            case .withTheLast: item.pieces += piece
            case .unwanted: return end(item, with: .unavailable("its client is gone"), node)
            }
            guard item.pieces.count <= Limits.replyBytesMax else { return end(item, with: .refused(.procedureTooLarge), node) }
            item.procedure.manner = .piece(rest)
            // The leader may have begun a read at `one` too, and a copy would answer without its snapshot.
            if item.consistency == .one { item.consistency = .quorum }
            unfinished.append(item)
        }
    }

    /// A snapshot ends with its leader's epoch. The client has seen nothing of the reply yet, so the read can begin again.
    private func restartReply(of item: Continuation) -> Bool {
        guard case .piece = item.procedure.manner, item.waiters.isEmpty, item.restartsLeft > 0,
            replies.discardPieces(ofReplyTo: item.token)
        else { return false }
        (item.procedure.manner, item.pieces, item.restartsLeft) = (.alone, [], item.restartsLeft - 1)
        // At once, before the client can send a later command.
        send(item)
        return true
    }

    private func begin(_ item: Continuation, _ next: ProcedureReply.Sequel, _ outcome: Outcome, _ positions: [Slot: Version]) {
        items[item.token] = item
        guard case .wait(let wait) = next else { return }
        if !exchange(&answersRollCalls, with: true) {
            for node in [replicator.me.node] + replicator.peers.known where replicator.peers[node]?.isGateway != true {
                replicator.send(.waiter(.hasWaiters), to: node)
            }
        }
        var since: Version = .zero
        if case .written(let version, _, _) = outcome, positions.isEmpty { since = version }
        let slots: [Slot] = Set(wait.lines.map { item.procedure.database.slot(of: $0.name) }).sorted()
        for slot in slots { addWaiter(to: item, in: slot, since: positions[slot] ?? since) }
        item.isCancelled = abandoned[item.token] != nil
        guard wait.milliseconds > 0 else { return }
        let now: UInt64 = replicator.now.microseconds
        if buckets.isEmpty { nextBucket = now / Self.bucketMicroseconds }
        let bucket: UInt64 = (now + min(wait.milliseconds, Limits.ttlSecondsMax * 1_000) * 1_000) / Self.bucketMicroseconds + 1
        item.deadlineBucket = bucket
        buckets[bucket, default: []].insert(item.token)
    }

    private func addWaiter(to item: Continuation, in slot: Slot, since: Version) {
        let number: UInt64 = item.waiters.isEmpty ? item.token : nextNumber
        if number != item.token { (tokens[number], nextNumber) = (item.token, number - 1) }
        item.waiters.append(Continuation.Waiter(in: slot, number: number, since: since))
    }

    private func end(_ item: Continuation, with outcome: Outcome, _ node: NodeID) {
        items[item.token] = nil
        for waiter in item.waiters.dropFirst() { tokens[waiter.number] = nil }
        if let bucket = item.deadlineBucket {
            buckets[bucket]?.remove(item.token)
            if buckets[bucket]?.isEmpty == true { buckets[bucket] = nil }
        }
        item.waiters.forEach(withdraw)
        replies.complete(item.token, with: outcome, servedBy: node)
    }

    /// Called once a turn, so that other clients are served between the pieces of a reply.
    func sendDue() {
        for _ in 0..<min(woken.count, Self.sendsPerTurnMax) {
            guard let item = woken.popFirst() else { break }
            guard !item.isCancelled else {
                endWithNull(item)
                continue
            }
            // The woken waiter keeps its promise until the attempt has run. A cross-slot attempt takes several steps, so all its waiters do.
            for waiter in item.waiters where !item.procedure.spansSlots && waiter.number != item.procedure.wokenWaiter {
                withdraw(waiter)
            }
            send(item)
        }
        if let item = unfinished.popFirst() { send(item) }
    }

    private func send(_ item: Continuation) {
        coordinator.submit(.procedure(item.procedure), key: [], slot: item.slot, consistency: item.consistency, token: item.token)
    }

    // MARK: Waiting

    fileprivate func endWaiting(_ token: UInt64) {
        guard let item = items[token] else { return abandoned[token] = replicator.now }
        item.isCancelled = true
        if item.isWaiting { endWithNull(item) }
    }

    fileprivate func giveBack(_ procedure: Procedure, in slot: Slot, triesLeft: Int) {
        var procedure = procedure
        procedure.need = .nothing
        coordinator.ask(.procedure(procedure), of: [], in: slot) { [unowned self] outcome in
            switch outcome {
            case .written where outcome.resp?.first == UInt8(ascii: ":"): break
            // This loop is bounded: the script has a time limit, and the leader sends BUSY once a tick.
            case .busy(Outcome.busyScript): giveBack(procedure, in: slot, triesLeft: triesLeft)
            case .busy where triesLeft > 0, .unavailable where triesLeft > 0:
                giveBack(procedure, in: slot, triesLeft: triesLeft - 1)
            default:
                replicator.notice(
                    .warning("what was popped in slot \(slot) for a client that is gone may not have been put back"))
            }
        }
    }

    private func endWithNull(_ item: Continuation) {
        end(item, with: Outcome(reply: item.procedure.version.nullArray.withUTF8Buffer { Array($0) }), replicator.me.node)
    }

    fileprivate func onWake(_ number: UInt64) {
        if let item = items[tokens[number] ?? number] { wake(item, by: number) }
    }

    private func wake(_ item: Continuation, by number: UInt64) {
        guard item.isWaiting else { return }
        item.procedure.manner = .woken(number)
        (item.isWaiting, item.cutOffSince) = (false, nil)
        woken.append(item)
    }

    private func currentRegistration(for slot: Slot) -> Continuation.Registration? {
        let replica = replicator.replica(slot)
        guard let leader = replica.primary, replicator.isReachable(leader) else { return nil }
        return Continuation.Registration(node: leader.node, session: replicator.session(with: leader.node), epoch: replica.epoch)
    }

    private func reachesMajority(of slot: Slot) -> Bool {
        let members = replicator.configuration(of: slot)?.members ?? []
        return members.count(where: replicator.isReachable) > members.count / 2
    }

    /// - Parameter afterAttempt: if true, waiters that stayed queued are sent again, so that they can be woken again.
    private func register(_ item: Continuation, afterAttempt: Bool = false) {
        for waiter in item.waiters {
            guard case let registration = currentRegistration(for: waiter.slot),
                registration != waiter.registration || afterAttempt
            else { continue }
            if registration?.node != waiter.registration?.node { withdraw(waiter) }
            waiter.registration = registration
            guard let registration else { continue }
            let own: [Wait.Line] =
                item.waiters.count == 1 ? item.queues : item.queues.filter { Slot(key: $0.name) == waiter.slot }
            replicator.send(
                .waiter(.wait(.init(waiter.number, in: waiter.slot, since: waiter.since, own, toTry: item.procedure))),
                to: registration.node)
        }
        guard item.isWaiting, item.waiters.contains(where: { $0.registration == nil || !reachesMajority(of: $0.slot) }) else {
            return item.cutOffSince = nil
        }
        mayBeMisplaced = true
        for waiter in item.waiters where waiter.registration == nil {
            replicator.failover.awaitLeader(of: replicator.shard(of: waiter.slot))
        }
        let since = item.cutOffSince ?? replicator.now
        item.cutOffSince = since
        // The attempt will fail, and so give the client the reason.
        if replicator.now.since(since) > replicator.settings.requestTimeout { wake(item, by: item.token) }
    }

    private func withdraw(_ waiter: Continuation.Waiter) {
        if let registration = waiter.registration.take() {
            replicator.send(.waiter(.leave(waiter.number)), to: registration.node)
        }
    }

    private func isMisplaced(_ waiter: Continuation.Waiter) -> Bool {
        waiter.registration != currentRegistration(for: waiter.slot) || !reachesMajority(of: waiter.slot)
    }

    /// Visits waiters only when they time out or the routes have changed.
    func onTick() {
        let now = replicator.now
        while !buckets.isEmpty, nextBucket <= now.microseconds / Self.bucketMicroseconds {
            let overdue: [UInt64] = buckets.removeValue(forKey: nextBucket)?.sorted() ?? []
            nextBucket += 1
            overdue.forEach(endWaiting)
        }
        if !abandoned.isEmpty {
            abandoned = abandoned.filter { now.since($1) < replicator.settings.requestTimeout * 2 }
        }
        registerMisplaced()
    }

    private func registerMisplaced() {
        guard exchange(&mayBeMisplaced, with: false) else { return }
        registerAgain { $0.isWaiting && ($0.cutOffSince != nil || $0.waiters.contains(where: isMisplaced)) }
    }

    private func registerAgain(where isAffected: (Continuation) -> Bool) {
        guard !replicator.has(.leaveWaitersBehind) else { return }
        let misplaced: [Continuation] = items.values.filter(isAffected)
        func rank(_ item: Continuation) -> (Version, UInt64) { (item.waiters.first?.since ?? .zero, item.token) }
        for item in misplaced.sorted(by: { rank($0) < rank($1) }) { register(item) }
    }
}

extension Coordinator {
    /// Answers a blocked command as if it had timed out, unless an attempt in flight succeeds.
    package func endWaiting(_ token: UInt64) { continuations.endWaiting(token) }
    /// Pushes back the elements that were popped for a client that is gone.
    package func giveBack(_ procedure: Procedure, in slot: Slot) { continuations.giveBack(procedure, in: slot, triesLeft: 30) }
    /// True if the command is blocked and has no attempt in flight.
    package func isWaiting(_ token: UInt64) -> Bool { continuations.items[token]?.isWaiting == true }
    /// True if the command's first attempt found nothing. Another may be in flight.
    package func hasBlocked(_ token: UInt64) -> Bool { continuations.items[token]?.procedure.wokenWaiter != nil }
    package func onWake(_ number: UInt64) { continuations.onWake(number) }

    package func onRollCall(for configuration: Configuration, from leader: NodeID) {
        replicator.adopter.adopt(configuration, from: leader)
        continuations.answerRollCall(for: configuration, from: leader)
    }
}

extension Outcome {
    fileprivate var resp: ArraySlice<UInt8>? {
        var reply = procedureReply
        return reply?.next { _ in }
    }
}

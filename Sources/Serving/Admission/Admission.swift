import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// The gate in front of every shard. It decides whether work runs now, waits or goes elsewhere, always from the shard's `Obstacles`.
///
/// Invariants: a waiting request is passed by no later one from the same node, except for the steps that end a lock. It keeps its age
/// when its reason for waiting changes, and leaves the queue once its coordinator must have given it up.
package final class Admission: ServingPart {
    private enum Decision {
        case run(Leadership)
        /// A read at `one`, which any complete copy can answer.
        case readCopy
        /// Replication says when the shard serves again, or has a new epoch.
        case waitForShard
        /// For a lock, a majority, space in the log or a new turn. Such a request is tried again at every tick.
        case waitForTurn
        case redirect
        case refuse(String)
    }

    /// A write may wait this long for its majority before procedures are kept out.
    private static let stuckAfter: Duration = .milliseconds(100)

    private let queue: WaitQueue
    /// Parked requests that were refused because the disk was too slow.
    package private(set) var parkedRefusals: UInt64 = 0
    /// The shards in which a request waits for its turn.
    private(set) var blockedShards: ShardSet = ShardSet()
    /// The blocked shards whose logs were full.
    private var fullShards: [Replica] = []
    /// The last commit that was seen in shards whose writes have waited long.
    private var commits: [ShardID: (version: Version, seenAt: Instant)] = [:]

    init(_ replicator: Replicator, _ queue: WaitQueue) {
        self.queue = queue
        super.init(replicator)
    }

    // MARK: Deciding

    private func obstacles(in replica: Replica) -> Obstacles {
        guard let leadership = replica.leadership else { return .notServing }
        var found: Obstacles = lockTable.obstacles(in: replica)
        if leadership.isOpening { found.formUnion(.notServing) }
        if leadership.isClosing { found.formUnion(.closing) }
        if replica.isSealed { found.formUnion(.sealed) }
        if !replica.isComplete { found.formUnion(.incomplete) }
        if replica.isCorrupt { found.formUnion(.corrupt) }
        if replica.isDisputed { found.formUnion(.disputed) }
        if queue.hasAny(in: replica) { found.formUnion(.waiters) }
        return found
    }

    /// Whether the shard has none of these obstacles.
    func isClear(_ replica: Replica, _ relevant: Obstacles) -> Bool { !obstacles(in: replica).includeAny(relevant) }

    private func decide(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica) -> Decision {
        guard failure == nil else { return .refuse(responder.failureReason) }
        let isWrite: Bool = request.operation.isWrite
        if request.consistency == .one, !isWrite, mayReadCopy(replica) { return .readCopy }
        // This node will hear of the later configuration in a moment.
        if request.epoch > replica.epoch { return .waitForShard }
        guard let leadership = replica.leadership else { return .redirect }
        // Every request of an older epoch goes back. A resend must be able to trust its first epoch, and none may overtake one that
        // went back before.
        if request.epoch < replica.epoch, !has(.readUnderAnOlderEpoch) || isWrite && !request.isResend { return .redirect }
        let found: Obstacles = obstacles(in: replica)
        if found.contains(.disputed), !found.includeAny(.corrupt + .sealed), let reason = integrity.stopReason(replica) {
            return .refuse(reason)
        }
        if found.includeAny(isWrite ? .forWrite : .forRead) { return .waitForShard }
        if found.contains(.waiters), !has(.readBeforeHeldWrites),
            queue[replica]?.contains(where: { $0.origin == origin }) == true,
            !passesLock(request, replica)
        {
            return .waitForShard
        }
        return isBlocked(request, in: replica, by: found) ? .waitForTurn : .run(leadership)
    }

    /// True if writes wait and nothing is committed. Distant members and slow disks make every write wait, but commits go on then.
    func isStuck(_ replica: Replica) -> Bool {
        guard let since = replica.leadership?.waiting.oldestSince, now.since(since) > Self.stuckAfter else { return false }
        var last: (version: Version, seenAt: Instant) = commits[replica.shard] ?? (replica.log.commit, since)
        if last.version != replica.log.commit { last = (replica.log.commit, now) }
        commits[replica.shard] = last
        return now.since(last.seenAt) > Self.stuckAfter
    }

    // MARK: Admitting

    /// A request has arrived.
    @inline(__always)
    package func admit(_ request: ForwardedRequest, from origin: Origin) {
        guard replicator.isBeyondMemory else { return dispatch(request, from: origin) }
        parking.dispatchOrPark(HeldRequest(request: request, origin: origin, since: now))
    }

    /// - Parameters:
    ///   - since: when it began to wait, if it comes from the queue.
    ///   - isAttempt: do nothing if it needs a cold key, and leave that with `ColdReads`.
    func dispatch(_ request: ForwardedRequest, from origin: Origin, since: Instant? = nil, isAttempt: Bool = false) {
        let replica: Replica = replica(request.slot)
        switch decide(request, from: origin, replica) {
        case .run(let leadership) where request.operation.isWrite:
            writePath.write(request, from: origin, replica, leadership, isAttempt: isAttempt)
        case .run: readPath.startRead(request, from: origin, replica, isAttempt: isAttempt)
        case .readCopy: readPath.readCopy(request, from: origin, replica, isAttempt: isAttempt)
        case .waitForShard: hold(request, from: origin, replica, since: since)
        case .waitForTurn:
            slotLocks.noticeLock(in: replica)
            if lockTable.reservation(in: replica) != nil { reservations.noteWait(in: request.slot) }
            noteBlocked(replica)
            hold(request, from: origin, replica, since: since)
        case .redirect: responder.respond(replica.configuration.map { .redirect($0) } ?? .again, to: request.number, at: origin)
        case .refuse(let reason): responder.respond(.outcome(.unavailable(reason)), to: request.number, at: origin)
        }
    }

    // MARK: Waiting

    func waiting(in replica: Replica) -> [HeldRequest] {
        queue[replica].map { line in (0..<line.requests.count).map { line.requests[$0] } } ?? []
    }

    func isIdle(_ replica: Replica) -> Bool {
        isClear(replica, .waiters + .longCommand + .reservation)
    }

    func hold(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica, since: Instant? = nil) {
        guard queue[replica]?.requests.count ?? 0 < Limits.requestsInFlightMax else {
            let reason: String = "slot \(request.slot) is busy or changing hands, and too many requests wait for it"
            return responder.respond(.outcome(.busy(reason)), to: request.number, at: origin)
        }
        queue.append(HeldRequest(request: request, origin: origin, since: since ?? now), to: replica)
    }

    /// Takes back a request that was admitted and has had no effect. It goes ahead of those that came after it.
    func holdFirst(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica) {
        let first: HeldRequest = HeldRequest(request: request, origin: origin, since: now)
        for held in [first] + queue.takeAll(of: replica) { queue.append(held, to: replica) }
        blockedShards.insert(replica.shard)
    }

    /// The shard's state has changed: decides again on all that wait for it.
    func resume(_ replica: Replica) {
        for item in queue.takeAll(of: replica) where !isAbandoned(item) {
            dispatch(item.request, from: item.origin, since: item.since)
        }
    }

    private func noteBlocked(_ replica: Replica) {
        blockedShards.insert(replica.shard)
        if !replicator.hasRoom(replica), !fullShards.contains(where: { $0 === replica }) { fullShards.append(replica) }
    }

    /// Whether a full log is half empty again. Resuming walks the whole line, which pays only for many writes.
    var hasDrainedLog: Bool {
        fullShards.contains {
            $0.log.pendingCount <= Limits.pendingWritesPerSlotMax / 2 && $0.log.pendingBytes <= Limits.pendingBytesPerSlotMax / 2
        }
    }

    /// Call this when a lock is released, or a log has drained.
    func resumeBlocked() {
        guard !blockedShards.isEmpty else { return }
        fullShards = []
        // The oldest comes first, since one slot may use up every turn.
        let shards: [ShardID] = blockedShards.take().map { (queue[replica($0)]?.requests.first?.since ?? now, $0) }.sorted(by: <)
            .map(\.1)
        for replica in shards.map(replica) where replica.leadership != nil {
            if let line = queue[replica] { expire(line, isBlocked: true) }
            var held: ArraySlice<HeldRequest> = queue.takeAll(of: replica)[...]
            while let item = held.first, !isBlocked(item.request, in: replica, by: obstacles(in: replica)) {
                held.removeFirst()
                dispatch(item.request, from: item.origin, since: item.since)
            }
            // A lock that was just taken may be one that some of them must not wait for.
            for item in held {
                if passesLock(item.request, replica) {
                    dispatch(item.request, from: item.origin, since: item.since)
                } else {
                    queue.append(item, to: replica)
                }
            }
            if !held.isEmpty { noteBlocked(replica) }
        }
    }

    // MARK: Deadlines

    /// How long a request has waited, without local stalls and the time allowed for large values.
    private func age(of held: HeldRequest) -> Duration {
        held.origin == .coordinator
            ? replicator.timeoutClock.since(held.since) : now.since(held.since + replicator.sizeAllowance.span)
    }

    /// Whether its coordinator has given it up.
    private func isAbandoned(_ held: HeldRequest) -> Bool { age(of: held) >= settings.requestTimeout }

    /// Whether too little time is left to run it and answer. The margin is larger for a disk that is known to be slow, and largest
    /// behind large writes: a write that is appended too late ends with an unknown outcome.
    func isOverdue(_ held: HeldRequest, isParked: Bool) -> Bool {
        let isBehindLargeWrites: Bool = replica(held.request.slot).log.pendingBytes > Limits.pendingBytesPerSlotMax / 2
        return age(of: held) >= settings.requestTimeout / 8 * (isBehindLargeWrites ? 4 : isParked ? 6 : 7)
    }

    func onTick() {
        for line in queue.lines(with: { isOverdue($0, isParked: true) }) {
            expire(line, isBlocked: blockedShards.contains(line.key.shard))
        }
        resumeBlocked()
    }

    /// The one rule for deadlines: an overdue request is refused with its cause, so its client knows that nothing was done. During a change
    /// of leader it waits on instead, until its coordinator gives it up.
    private func expire(_ line: WaitQueue.Line, isBlocked: Bool) {
        let (replica, isParked): (Replica, Bool) = (replica(line.key.shard), line.key.isParked)
        guard line.contains(where: { isOverdue($0, isParked: isParked) }) else { return }
        let refusal: Outcome? = isParked ? nil : refusal(in: replica, isBlocked: isBlocked)
        queue.filter(line) { held in
            guard isOverdue(held, isParked: isParked) else { return true }
            guard let outcome = isParked ? shed(held) : refusal else { return !isAbandoned(held) }
            responder.respond(.outcome(outcome), to: held.request.number, at: held.origin)
            return false
        }
        if !isParked { replicator.attend(replica) }
    }

    /// Restarts the timeout of each request whose coordinator `isTold` to wait on.
    func renewWaiting(in replica: Replica, isTold: (HeldRequest) -> Bool) {
        queue.filter(queue[replica]) { held in
            if !isAbandoned(held), isTold(held) { held.since = now }
            return true
        }
    }

    /// - Parameter refusal: returns nil for a request that waits on.
    func refuseWaiting(in replica: Replica, with refusal: (HeldRequest) -> Outcome?) {
        queue.filter(queue[replica]) { held in
            guard let outcome = refusal(held) else { return true }
            responder.respond(.outcome(outcome), to: held.request.number, at: held.origin)
            return false
        }
    }

    /// Counts a request that the disk is too slow for, and returns its refusal.
    func shed(_ held: HeldRequest) -> Outcome {
        parkedRefusals += 1
        return .busy(
            stuckReason(replica(held.request.slot))
                ?? "the disk of \(me.node) cannot keep up; send less at a time, or give the nodes more -memory")
    }

    private func refusal(in replica: Replica, isBlocked: Bool) -> Outcome? {
        guard replica.leadership != nil else { return nil }
        if let reason = integrity.stopReason(replica) { return .unavailable(reason) }
        guard isBlocked else { return nil }
        if !replicator.hasRoom(replica) { return .busy("too many writes of slot \(replica.slot) are under way") }
        return .busy(
            stuckReason(replica) ?? lockReason(replica)
                ?? "slow scripts, or keys that change their database, keep \(me.node) busy")
    }

    private func stuckReason(_ replica: Replica) -> String? {
        isStuck(replica) ? "writes of slot \(replica.slot) wait for their majority" : nil
    }

    var bounds: [Bound] {
        [
            Bound(what: "held requests", count: queue.longestCount, max: Limits.requestsInFlightMax),
            Bound(what: "parked requests", count: queue.parkedCount, max: Limits.requestsInFlightMax),
            Bound(
                what: "slots wrongly taken for steadily led",
                count: census.steady.map(replica).count { !isFollowed($0, by: $0.memberCount - 1) }, max: 0),
        ]
    }
}

import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// The gate in front of every shard. It decides whether work runs now, waits or goes elsewhere, always from the shard's `Obstacles`.
///
/// Invariants: a waiting request is passed by no later one of its `WaitQueue.Sender`, except for the steps that end a lock. Other
/// connections of its node pass it only while locks hold just some of the keys. It keeps its age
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

    let queue: WaitQueue
    let lockTable: LockTable
    /// A copy of the setting, for the paths that every write takes.
    var isStandby: Bool = false
    /// Parked requests that were refused because the disk was too slow.
    package private(set) var parkedRefusals: UInt64 = 0
    /// The shards in which a request waits for its turn.
    private(set) var blockedShards: ShardSet = ShardSet()
    /// The blocked shards whose logs were full.
    private var fullShards: [Replica] = []
    /// The last commit that was seen in shards whose writes have waited long.
    private var commits: [ShardID: (version: Version, seenAt: Instant)] = [:]

    init(_ replicator: Replicator, _ queue: WaitQueue, _ lockTable: LockTable) {
        (self.queue, self.lockTable) = (queue, lockTable)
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
        if queue.hasAny(in: replica), !replica.isPartial { found.formUnion(.waiters) }
        return found
    }

    /// Whether the shard has none of these obstacles.
    func isClear(_ replica: Replica, _ relevant: Obstacles) -> Bool { !obstacles(in: replica).includeAny(relevant) }

    /// The same for work on one database in one slot, which the locks of others do not stop.
    func isClear(_ replica: Replica, _ relevant: Obstacles, for database: Database, in slot: Slot) -> Bool {
        var found: Obstacles = obstacles(in: replica)
        if found.includeAny(.locks) || lockTable.mayBlock(slot, replica) {
            found = found.subtracting(.locks) + lockTable.obstacles(at: lockTable.home(of: database, for: slot, replica), replica)
            if !lockTable.reservations(in: slot).isEmpty || heldKeyRules.holdsAnyKey(in: slot) { found.formUnion(.reservation) }
        }
        return !found.includeAny(relevant)
    }

    private func decide(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica, since: Instant?, awaited: Awaited?)
        -> Decision
    {
        guard failure == nil else { return .refuse(responder.failureReason) }
        let isWrite: Bool = request.operation.isWrite
        if request.consistency == .one, !isWrite, mayReadCopy(replica, in: request.slot) { return .readCopy }
        // This node will hear of the later configuration in a moment.
        if request.epoch > replica.epoch { return .waitForShard }
        guard let leadership = replica.leadership else { return .redirect }
        // Every request of an older epoch goes back. A resend must be able to trust its first epoch, and none may overtake one that
        // went back before.
        if request.epoch < replica.epoch, !has(.readUnderAnOlderEpoch) || isWrite && !request.isResend { return .redirect }
        var found: Obstacles = obstacles(in: replica)
        if found.contains(.disputed), !found.includeAny(.corrupt + .sealed), let reason = integrity.stopReason(replica) {
            return .refuse(reason)
        }
        // A backup's first read  of a shard appends a mark, which must not divide staged effects.
        let marksCut: Bool = backupCuts.mustMark(for: request, replica)
        if found.includeAny(isWrite || marksCut ? .forWrite : .forRead) { return .waitForShard }
        if isStandby, mirrorHold.holds(replica) {
            if mirrorHold.concerns(request, marksCut: marksCut) { return .waitForTurn }
            // The readers that wait must not keep out the writes that they wait for.
            found.subtract(.waiters)
        }
        if marksCut, backupCuts.hasUnresolvedLocks(replica) || !replicator.hasRoom(replica) { return .waitForTurn }
        if case .promise(let queues) = awaited, queues.holdsRequests,
            request.operation.isStep ? queues.awakeCount > 0 : queues.isPromised
        {
            return .waitForTurn
        }
        if hasPartialLocks(replica, found) || request.operation.isStep {
            let own: Obstacles = found.subtracting(.locks + .waiters) + locks(against: request, in: replica, awaited: awaited)
            let isHeld: Bool =
                isBlocked(request, in: replica, by: own) || followsOwnRequest(request, from: origin, replica)
                || keyLocks.blocks(request, awaited: awaited?.claim, since: since ?? now, replica)
            return isHeld ? .waitForTurn : .run(leadership)
        }
        if found.contains(.waiters), !has(.readBeforeHeldWrites),
            queue[replica]?.contains(where: { $0.origin == origin }) == true,
            !passesLock(request)
        {
            return .waitForShard
        }
        return isBlocked(request, in: replica, by: found) ? .waitForTurn : .run(leadership)
    }

    /// Whether requests of the shard may wait for locks that do not concern the others.
    private func hasPartialLocks(_ replica: Replica, _ found: Obstacles) -> Bool {
        replica.isPartial || found.includeAny(.locks) || lockTable.mayBlock(replica.firstSlot, replica)
            || found.contains(.waiters) && blockedClients.areAnyPromised
    }

    /// Whether an earlier request of its connection is waiting, or running as a long command.
    private func followsOwnRequest(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica) -> Bool {
        // The node's own requests include the steps of unrelated transactions, which must not wait for each other.
        guard !has(.passOwnLongCommands), request.lane != .own, !request.isOfWokenClient else { return false }
        let sender: WaitQueue.Sender = WaitQueue.Sender(of: request, from: origin, isPartial: replica.isPartial)
        return queue[replica]?.hasAny(of: sender) == true
            || longCommands.commands.contains {
                WaitQueue.Sender(of: $0.request, from: $0.origin, isPartial: replica.isPartial) == sender
                    && replica.holds($0.request.slot)
            }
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
    func dispatch(
        _ request: ForwardedRequest, from origin: Origin, since: Instant? = nil, awaited: Awaited? = nil, isAttempt: Bool = false
    ) {
        let replica: Replica = replica(request.slot)
        switch decide(request, from: origin, replica, since: since, awaited: awaited) {
        case .run(let leadership):
            if let since { blockedClients.promises.beginRetry(since: since, awaited: awaited) }
            if blockedClients.areAnyPromised, let queues = blockedClients.promises.obstacle(to: request) {
                executor.noteAwaited(.promise(queues))
            } else if request.operation.isWrite {
                writePath.write(request, from: origin, replica, leadership, isAttempt: isAttempt)
            } else {
                readPath.startRead(request, from: origin, replica, isAttempt: isAttempt)
            }
            if since != nil { blockedClients.promises.endRetry() }
            guard let needed = executor.takeAwaited() else {
                if let number = request.wokenWaiter { blockedClients.onAttempt(of: number, from: origin) }
                return
            }
            // It has come upon a lock, and has done nothing.
            if case .keys = needed { reservations.noteWait(in: request.slot) }
            if case .promise(let queues) = needed {
                // Most writes to an awaited key serve nobody, and then nothing has to wait.
                if blockedClients.isAnyDue { blockedClients.wakeWaiters() }
                guard queues.isPromised else { return dispatch(request, from: origin, since: since, isAttempt: isAttempt) }
                queues.heldSince = min(queues.heldSince ?? now, since ?? now)
            }
            noteBlocked(replica)
            hold(request, from: origin, replica, since: since, awaited: needed)
        case .readCopy: readPath.readCopy(request, from: origin, replica, isAttempt: isAttempt)
        case .waitForShard: hold(request, from: origin, replica, since: since)
        case .waitForTurn:
            for slot in replica.spansRing ? lockTable.lockedSlots(of: replica) : [request.slot] { slotLocks.noticeLock(in: slot) }
            if !lockTable.reservations(in: request.slot).isEmpty { reservations.noteWait(in: request.slot) }
            noteBlocked(replica)
            hold(request, from: origin, replica, since: since, awaited: awaited)
        case .redirect: responder.respond(replica.configuration.map { .redirect($0) } ?? .again, to: request.number, at: origin)
        case .refuse(let reason): responder.respond(.outcome(.unavailable(reason)), to: request.number, at: origin)
        }
    }

    // MARK: Waiting

    func hasWaiting(for slot: Slot, in replica: Replica) -> Bool {
        replica.isPartial ? queue.hasAny(in: slot) : queue.hasAny(in: replica)
    }

    func waiting(in replica: Replica) -> [HeldRequest] {
        queue[replica].map { line in (0..<line.requests.count).map { line.requests[$0] } } ?? []
    }

    func isIdle(_ replica: Replica) -> Bool {
        !queue.hasAny(in: replica) && isClear(replica, .longCommand)
    }

    func hold(
        _ request: ForwardedRequest, from origin: Origin, _ replica: Replica, since: Instant? = nil, awaited: Awaited? = nil
    ) {
        guard queue[replica]?.requests.count ?? 0 < Limits.requestsInFlightMax else {
            let reason: String = "slot \(request.slot) is busy or changing hands, and too many requests wait for it"
            return responder.respond(.outcome(.busy(reason)), to: request.number, at: origin)
        }
        queue.append(HeldRequest(request: request, origin: origin, since: since ?? now, awaited: awaited), to: replica)
    }

    /// Takes back a request that was admitted and has had no effect. It goes ahead of those that came after it.
    func holdFirst(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica, awaited: Awaited?) {
        let first: HeldRequest = HeldRequest(request: request, origin: origin, since: now, awaited: awaited)
        for held in [first] + queue.takeAll(of: replica) { queue.append(held, to: replica) }
        blockedShards.insert(replica.shard)
    }

    /// The shard's state has changed: decides again on all that wait for it.
    func resume(_ replica: Replica) {
        for item in queue.takeAll(of: replica) where !isAbandoned(item) { dispatch(item) }
    }

    private func dispatch(_ held: HeldRequest) {
        dispatch(held.request, from: held.origin, since: held.since, awaited: held.awaited)
    }

    private func noteBlocked(_ replica: Replica) {
        blockedShards.insert(replica.shard)
        if !replicator.hasRoom(replica), !fullShards.contains(where: { $0 === replica }) { fullShards.append(replica) }
    }

    /// Whether a full log is half empty again. Resuming walks the whole line, which pays only for many writes.
    var hasDrainedLog: Bool {
        fullShards.contains {
            $0.log.pendingCount <= settings.pendingWritesMax / 2 && $0.log.pendingBytes <= Limits.pendingBytesPerSlotMax / 2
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
            if blockedClients.areAny {
                held = held.filter(\.request.isOfWokenClient) + held.filter { !$0.request.isOfWokenClient }[...]
            }
            while let item = held.first, !hasPartialLocks(replica, obstacles(in: replica)),
                !isBlocked(item.request, in: replica, by: obstacles(in: replica))
            {
                held.removeFirst()
                dispatch(item)
            }
            // A lock that was just taken may be one that some of them must not wait for.
            let isPartlyLocked: Bool = hasPartialLocks(replica, obstacles(in: replica))
            for item in held {
                if isPartlyLocked || passesLock(item.request) { dispatch(item) } else { queue.append(item, to: replica) }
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
        queue.filter(line) { held in
            guard isOverdue(held, isParked: isParked) else { return true }
            guard let outcome = isParked ? shed(held) : refusal(in: held.request.slot, replica, isBlocked: isBlocked) else {
                return !isAbandoned(held)
            }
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

    private func refusal(in slot: Slot, _ replica: Replica, isBlocked: Bool) -> Outcome? {
        guard replica.leadership != nil else { return nil }
        if let reason = integrity.stopReason(replica) { return .unavailable(reason) }
        guard isBlocked else { return nil }
        if readPath.isFull { return .busy("too many large reads are under way") }
        if !replicator.hasRoom(replica) { return .busy("too many writes of slot \(replica.shard) are under way") }
        return .busy(
            stuckReason(replica) ?? lockReason(in: slot, replica)
                ?? "slow scripts, or keys that change their database, keep \(me.node) busy")
    }

    private func stuckReason(_ replica: Replica) -> String? {
        isStuck(replica) ? "writes of slot \(replica.shard) wait for their majority" : nil
    }

    var exceededBounds: [Bound] {
        let unfollowed: Int = census.steady.lazy.map(replica).count { !isFollowed($0, by: $0.memberCount - 1) }
        var found: [Bound] = []
        found.check("held requests", queue.longestCount, max: Limits.requestsInFlightMax)
        found.check("parked requests", queue.parkedCount, max: Limits.requestsInFlightMax)
        found.check("slots wrongly taken for steadily led", unfollowed, max: 0)
        return found
    }
}

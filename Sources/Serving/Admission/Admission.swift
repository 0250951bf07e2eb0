import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// The gate in front of every shard. It decides whether work runs now, waits or goes elsewhere, always from the shard's `Obstacles`.
///
/// Invariants: a waiting request is passed by no later one of its `WaitQueue.Sender`, except for the steps that end a lock. Other
/// connections of its node pass it only while locks hold just some of the keys. It keeps its age
/// when its reason for waiting changes, and leaves the queue once its coordinator must have given it up.
package final class Admission: ReplicatorAccess {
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

    /// Parked requests that were refused because the disk was too slow.
    package private(set) var parkedRefusals: UInt64 = 0

    package let replicator: Replicator
    private let config: ServingConfiguration
    let lockTable: LockTable
    private let queue: WaitQueue
    let runState: RunState
    private let responder: Responder
    let lockDrain: LockDrain
    private let blockedClients: BlockedClients
    private let mirrorHold: MirrorHold
    let clearance: Clearance
    let waitingRequests: WaitingRequests
    let heldReads: HeldReads
    let slotLocks: SlotLocks
    let reservations: Reservations
    let keyLocks: KeyLocks
    private let waker: Waker
    let backupCuts: BackupCuts
    private let readPath: ReadPath
    private let writePath: WritePath

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ queue: WaitQueue,
        _ runState: RunState, _ responder: Responder, _ lockDrain: LockDrain, _ blockedClients: BlockedClients,
        _ mirrorHold: MirrorHold, _ clearance: Clearance, _ waitingRequests: WaitingRequests, _ heldReads: HeldReads,
        _ slotLocks: SlotLocks, _ reservations: Reservations, _ keyLocks: KeyLocks, _ waker: Waker, _ backupCuts: BackupCuts,
        _ readPath: ReadPath, _ writePath: WritePath
    ) {
        (self.replicator, self.config, self.lockTable, self.queue) = (replicator, config, lockTable, queue)
        (self.runState, self.responder, self.lockDrain, self.blockedClients) = (runState, responder, lockDrain, blockedClients)
        (self.mirrorHold, self.clearance, self.waitingRequests) = (mirrorHold, clearance, waitingRequests)
        (self.heldReads, self.slotLocks, self.reservations, self.keyLocks) = (heldReads, slotLocks, reservations, keyLocks)
        (self.waker, self.backupCuts, self.readPath, self.writePath) = (waker, backupCuts, readPath, writePath)
    }

    // MARK: Deciding

    private func decide(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica, since: Instant?, awaited: Awaited?)
        -> Decision
    {
        guard failure == nil else { return .refuse(responder.failureReason) }
        let isWrite: Bool = request.operation.isWrite
        if request.consistency == .one, !isWrite, clearance.mayReadCopy(replica, in: request.slot) { return .readCopy }
        // This node will hear of the later configuration in a moment.
        if request.epoch > replica.epoch { return .waitForShard }
        guard let leadership = replica.leadership else { return .redirect }
        // Every request of an older epoch goes back. A resend must be able to trust its first epoch, and none may overtake one that
        // went back before.
        if request.epoch < replica.epoch, !has(.readUnderAnOlderEpoch) || isWrite && !request.isResend { return .redirect }
        var found: Obstacles = clearance.obstacles(in: replica)
        if found.contains(.disputed), !found.includeAny(.corrupt + .sealed), let reason = integrity.stopReason(replica) {
            return .refuse(reason)
        }
        // A backup's first read  of a shard appends a mark, which must not divide staged effects.
        let marksCut: Bool = backupCuts.mustMark(for: request, replica)
        if found.includeAny(isWrite || marksCut ? .forWrite : .forRead) { return .waitForShard }
        if config.isStandby, mirrorHold.holds(replica) {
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
            let own: Obstacles =
                found.subtracting(.locks + .waiters) + clearance.locks(against: request, in: replica, awaited: awaited)
            let isHeld: Bool =
                isBlocked(request, in: replica, by: own) || followsOwnRequest(request, from: origin, replica)
                || blocks(request, awaited: awaited?.claim, since: since ?? now, replica)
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
            || lockTable.longCommands.contains {
                WaitQueue.Sender(of: $0.request, from: $0.origin, isPartial: replica.isPartial) == sender
                    && replica.holds($0.request.slot)
            }
    }

    // MARK: Admitting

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
            if blockedClients.areAnyPromised,
                let queues = blockedClients.promises.obstacle(to: request, wakeWaiters: waker.wakeWaiters)
            {
                runState.noteAwaited(.promise(queues))
            } else if request.operation.isWrite {
                writePath.write(request, from: origin, replica, leadership, isAttempt: isAttempt)
            } else {
                readPath.startRead(request, from: origin, replica, isAttempt: isAttempt)
            }
            if since != nil { blockedClients.promises.endRetry() }
            guard let needed = runState.takeAwaited() else {
                if let number = request.wokenWaiter { blockedClients.onAttempt(of: number, from: origin) }
                return
            }
            // It has come upon a lock, and has done nothing.
            if case .keys = needed { reservations.noteWait(in: request.slot) }
            if case .promise(let queues) = needed {
                // Most writes to an awaited key serve nobody, and then nothing has to wait.
                if blockedClients.isAnyDue { waker.wakeWaiters() }
                guard queues.isPromised else { return dispatch(request, from: origin, since: since, isAttempt: isAttempt) }
                queues.heldSince = min(queues.heldSince ?? now, since ?? now)
            }
            waitingRequests.noteBlocked(replica)
            waitingRequests.hold(request, from: origin, replica, since: since, awaited: needed)
        case .readCopy: readPath.readCopy(request, from: origin, replica, isAttempt: isAttempt)
        case .waitForShard: waitingRequests.hold(request, from: origin, replica, since: since)
        case .waitForTurn:
            for slot in replica.spansRing ? lockTable.lockedSlots(of: replica) : [request.slot] { slotLocks.noticeLock(in: slot) }
            if !lockTable.reservations(in: request.slot).isEmpty { reservations.noteWait(in: request.slot) }
            waitingRequests.noteBlocked(replica)
            waitingRequests.hold(request, from: origin, replica, since: since, awaited: awaited)
        case .redirect: responder.respond(replica.configuration.map { .redirect($0) } ?? .again, to: request.number, at: origin)
        case .refuse(let reason): responder.respond(.outcome(.unavailable(reason)), to: request.number, at: origin)
        }
    }

    // MARK: Waiting

    /// The shard's state has changed: decides again on all that wait for it.
    func resume(_ replica: Replica) {
        for item in queue.takeAll(of: replica) where !dropIfAbandoned(item) { dispatch(item) }
    }

    /// Its coordinator may be waiting on behind older requests. It must not resend a write that later ones have overtaken.
    private func dropIfAbandoned(_ held: HeldRequest) -> Bool {
        guard waitingRequests.isAbandoned(held) else { return false }
        if held.request.lane != .own, held.request.operation.isWrite, !has(.runOvertakenWrites) {
            let reason: String = "slot \(held.request.slot) was changing hands for too long"
            responder.respond(.outcome(.unavailable(reason)), to: held.request.number, at: held.origin)
        }
        return true
    }

    func dispatch(_ held: HeldRequest) {
        // Its coordinator resends a write whose link has closed, and this attempt must not overtake the resent writes before it.
        let isSuperseded: Bool = held.request.lane != .own && held.request.operation.isWrite && !replicator.isOpen(held.origin)
        guard !isSuperseded || has(.runOvertakenWrites) else { return }
        dispatch(held.request, from: held.origin, since: held.since, awaited: held.awaited)
    }

    /// Call this when a lock is released, or a log has drained.
    func resumeBlocked() {
        guard !waitingRequests.blockedShards.isEmpty else { return }
        waitingRequests.fullShards = []
        // The oldest comes first, since one slot may use up every turn.
        let shards: [ShardID] = waitingRequests.blockedShards.take().map {
            (queue[replica($0)]?.requests.first?.since ?? now, $0)
        }.sorted(by: <)
            .map(\.1)
        for replica in shards.map(replica) where replica.leadership != nil {
            if let line = queue[replica] { expire(line, isBlocked: true) }
            var held: ArraySlice<HeldRequest> = Self.puttingOlderTransactionsFirst(queue.takeAll(of: replica))[...]
            if blockedClients.areAny {
                held = held.filter(\.request.isOfWokenClient) + held.filter { !$0.request.isOfWokenClient }[...]
            }
            while let item = held.first, !hasPartialLocks(replica, clearance.obstacles(in: replica)),
                !isBlocked(item.request, in: replica, by: clearance.obstacles(in: replica))
            {
                held.removeFirst()
                dispatch(item)
            }
            // A lock that was just taken may be one that some of them must not wait for.
            let isPartlyLocked: Bool = hasPartialLocks(replica, clearance.obstacles(in: replica))
            for item in held {
                if isPartlyLocked || passesLock(item.request) { dispatch(item) } else { queue.append(item, to: replica) }
            }
            if !held.isEmpty { waitingRequests.noteBlocked(replica) }
        }
    }

    // MARK: Deadlines

    func onTick() {
        for line in queue.lines(with: { waitingRequests.isOverdue($0, isParked: true) }) {
            expire(line, isBlocked: waitingRequests.blockedShards.contains(line.key.shard))
        }
        resumeBlocked()
    }

    /// The one rule for deadlines: an overdue request is refused with its cause, so its client knows that nothing was done. During a change
    /// of leader it waits on instead, until its coordinator gives it up.
    private func expire(_ line: WaitQueue.Line, isBlocked: Bool) {
        let (replica, isParked): (Replica, Bool) = (replica(line.key.shard), line.key.isParked)
        guard line.contains(where: { waitingRequests.isOverdue($0, isParked: isParked) }) else { return }
        queue.filter(line) { held in
            guard waitingRequests.isOverdue(held, isParked: isParked) else { return true }
            guard let outcome = isParked ? shed(held) : refusal(in: held.request.slot, replica, isBlocked: isBlocked) else {
                return !dropIfAbandoned(held)
            }
            responder.respond(.outcome(outcome), to: held.request.number, at: held.origin)
            return false
        }
        if !isParked { replicator.attend(replica) }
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
        if heldReads.isFull { return .busy("too many large reads are under way") }
        if !replicator.hasRoom(replica) { return .busy("too many writes of slot \(replica.shard) are under way") }
        return .busy(
            stuckReason(replica) ?? slotLocks.lockReason(in: slot, replica)
                ?? "slow scripts, or keys that change their database, keep \(me.node) busy")
    }

    private func stuckReason(_ replica: Replica) -> String? {
        clearance.isStuck(replica) ? "writes of slot \(replica.shard) wait for their majority" : nil
    }

    var exceededBounds: [Bound] {
        let unfollowed: Int = census.steady.lazy.map(replica).count { !clearance.isFollowed($0, by: $0.memberCount - 1) }
        var found: [Bound] = []
        found.check("held requests", queue.longestCount, max: Limits.requestsInFlightMax)
        found.check("parked requests", queue.parkedCount, max: Limits.requestsInFlightMax)
        found.check("slots wrongly taken for steadily led", unfollowed, max: 0)
        return found
    }
}

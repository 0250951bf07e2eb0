import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Holds the requests that cannot run yet, and knows how long they have waited. `Admission` decides when they go on.
package final class WaitingRequests: ReplicatorAccess {
    /// The shards in which a request waits for its turn.
    var blockedShards: ShardSet = ShardSet()
    /// The blocked shards whose logs were full.
    var fullShards: [Replica] = []
    /// The lines whose first request is a write for which the node has no capacity yet. They take turns.
    var awaitingAdmission: Deque<WaitQueue.Line> = Deque()
    /// Pending writes of one slot at which no more are admitted: its other members may be the slow ones.
    private static let admittedWritesPerSlotMax: Int = 512

    package let replicator: Replicator
    private let queue: WaitQueue
    private let responder: Responder

    init(_ replicator: Replicator, _ queue: WaitQueue, _ responder: Responder) {
        (self.replicator, self.queue, self.responder) = (replicator, queue, responder)
    }

    func hasWaiting(for slot: Slot, in replica: Replica) -> Bool {
        replica.isPartial ? queue.hasAny(in: slot) : queue.hasAny(in: replica)
    }

    func waiting(in replica: Replica) -> [HeldRequest] {
        queue[replica].map { line in (0..<line.requests.count).map { line.requests[$0] } } ?? []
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

    func noteBlocked(_ replica: Replica) {
        blockedShards.insert(replica.shard)
        if !replicator.hasRoom(replica), !fullShards.contains(where: { $0 === replica }) { fullShards.append(replica) }
    }

    /// Whether a full log is half empty again. Resuming walks the whole line, which pays only for many writes.
    var hasDrainedLog: Bool {
        fullShards.contains {
            $0.log.pendingCount <= settings.pendingWritesMax / 2 && $0.log.pendingBytes <= Limits.pendingBytesPerSlotMax / 2
        }
    }

    /// How long a request has waited, without local stalls and the time allowed for large values.
    private func age(of held: HeldRequest) -> Duration {
        held.origin == .coordinator
            ? replicator.timeoutClock.since(held.since) : now.since(held.since + replicator.sizeAllowance.span)
    }

    /// Whether its coordinator has given it up.
    func isAbandoned(_ held: HeldRequest) -> Bool { age(of: held) >= settings.requestTimeout }

    /// Whether too little time is left to run it and answer. The margin is larger for a disk that is known to be slow, and largest
    /// behind large writes: a write that is appended too late ends with an unknown outcome.
    func isOverdue(_ held: HeldRequest, isParked: Bool) -> Bool {
        let isBehindLargeWrites: Bool = replica(held.request.slot).log.pendingBytes > Limits.pendingBytesPerSlotMax / 2
        return age(of: held) >= settings.requestTimeout / 8 * (isBehindLargeWrites ? 4 : isParked ? 6 : 7)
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

    // MARK: Beyond memory

    /// Whether a write that has just arrived must wait for admission.
    @inline(__always)
    func mustAwaitAdmission(_ replica: Replica) -> Bool {
        replicator.isBeyondMemory && (!awaitingAdmission.isEmpty || isOverloaded(replica))
    }

    @inline(never)
    func isOverloaded(_ replica: Replica) -> Bool {
        guard let store = replicator.coldStore, store.isBeyondMemory else { return false }
        return replica.log.pendingCount >= Self.admittedWritesPerSlotMax || store.isOverloaded
    }
}

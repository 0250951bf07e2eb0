import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// The first stage of admission at a node that is beyond its memory. A request is *parked* here while threads fetch its cold keys, and
/// a write also while the node is overloaded.
///
/// Invariant: requests of one connection and slot pass the gate in the order in which they came. Nothing has been done with a parked
/// request, so to the rest of replication it is as if the network had delayed it.
///
/// Writes wait before the log, not in it. There they could not be refused any more, and once the queue outgrew the request timeout
/// every write would be carried out too late to be acknowledged.
package final class Parking: ServingPart {
    private let parked: ParkedRequests = ParkedRequests()
    /// Requests that were refused because they had been parked for too long.
    private var refusedCount: UInt64 = 0

    /// Pending writes of one slot at which no more are admitted: its other members may be the slow ones.
    private static let admittedWritesPerSlotMax: Int = 512
    /// After so many fetches a request reads on the loop. A collection needs one for each level of its trees.
    private static let roundsMax: Int = 32
    /// Requests of one connection whose declared keys are fetched together.
    private static let lookAheadMax: Int = 64

    private enum Obstacle {
        case fetch(UInt64)
        case overload
    }

    package var parkedCount: Int { parked.count }
    package var parkedRefusals: UInt64 { refusedCount }

    /// Whether the connection has a parked request in the slot, which its later ones must not pass.
    @inline(__always)
    package func isBehindParked(_ lane: Lane, of origin: Origin, in slot: Slot) -> Bool {
        replicator.isBeyondMemory && queue(lane, origin, slot) != nil
    }

    /// Whether a write that has just arrived must wait for admission.
    @inline(__always)
    func mustAwaitAdmission(_ replica: Replica) -> Bool {
        replicator.isBeyondMemory && (!parked.awaitingAdmission.isEmpty || isOverloaded(replica))
    }

    @inline(never)
    private func queue(_ lane: Lane, _ origin: Origin, _ slot: Slot) -> ParkedRequests.Queue? {
        parked.count == 0 || has(.passParkedRequests) ? nil : parked[ParkedRequests.Key(origin, lane, slot)]
    }

    @inline(never)
    private func isOverloaded(_ replica: Replica) -> Bool {
        replica.log.pendingCount >= Self.admittedWritesPerSlotMax || replicator.coldStore?.isOverloaded == true
    }

    func dispatchOrPark(_ item: HeldRequest) {
        let request: ForwardedRequest = item.request
        let key: ParkedRequests.Key = ParkedRequests.Key(item.origin, request.lane, request.slot)
        let isBehind: Bool = isBehindParked(request.lane, of: item.origin, in: request.slot)
        let isLate: Bool = !isBehind && needsAdmission(request) && mustAwaitAdmission(replica(request.slot))
        if !isBehind, !isLate, tryToDispatch(item, mayDrop: true) { return }
        guard parked.count < Limits.requestsInFlightMax else { return refuseParked(item) }
        let queue: ParkedRequests.Queue = parked.append(item, to: key)
        guard queue.requests.count == 1 else { return }
        if let obstacle = isLate ? .overload : fetchMisses(of: queue) {
            enlist(queue, obstacle)
        } else {
            workOff(queue)
        }
    }

    /// A write that comes again may only want its answer, and the node's own writes keep the ring going. One behind a long command is
    /// held instead, for as long as that takes: the command's effects may be what overloads the disk.
    private func needsAdmission(_ request: ForwardedRequest) -> Bool {
        guard request.operation.isWrite, !request.isResend, request.lane != .own,
            case let replica = replica(request.slot), replica.leadership != nil
        else { return false }
        return lockTable.longCommand(in: replica) == nil
    }

    /// - Returns: false if nothing was done, because the keys in `ColdReads.missedKeys` are cold.
    private func tryToDispatch(_ item: HeldRequest, mayDrop: Bool) -> Bool {
        // These change the state of a lock as they are computed.
        let isStep: Bool =
            switch item.request.operation {
            case .relocation: true
            case .crossSlot(let step): step.isWrite
            default: false
            }
        _ = cold.takeMissedKeys()
        admission.dispatch(item.request, from: item.origin, isAttempt: mayDrop && !isStep)
        return cold.missedKeys.isEmpty || has(.takeColdForMissing)
    }

    // MARK: Fetching

    /// Fetches what the first request has missed. The first time it adds the declared keys, also of the requests behind it.
    /// - Returns: nil if the store cannot fetch. The request will read on the loop then.
    private func fetchMisses(of queue: ParkedRequests.Queue) -> Obstacle? {
        var names: [[UInt8]] = cold.takeMissedKeys()
        if queue.rounds == 0 {
            queue.fetchingSince = now
            for index in 0..<min(queue.requests.count, Self.lookAheadMax) {
                names += declaredNames(of: queue.requests[index].request).filter { name in
                    name.withUnsafeBytes { cold.isCold($0, in: queue.key.slot) }
                }
            }
        }
        var seen: Set<[UInt8]> = []
        let fetch: UInt64? = replicator.coldStore?.fetch(names.filter { seen.insert($0).inserted }, in: queue.key.slot)
        queue.rounds = fetch == nil ? Self.roundsMax : queue.rounds + 1
        return fetch.map(Obstacle.fetch)
    }

    /// Keys that do not fit into memory together push each other out, round after round. Such a request reads on the loop before it is
    /// overdue, or it would be refused at every retry.
    private func mayFetchAgain(_ queue: ParkedRequests.Queue) -> Bool {
        queue.rounds < 2 || queue.rounds < Self.roundsMax && now.since(queue.fetchingSince) < settings.requestTimeout / 4
    }

    private func declaredNames(of request: ForwardedRequest) -> [[UInt8]] {
        switch request.operation {
        case .get, .write: [request.key]
        case .procedure(let procedure): procedure.isOf(request.slot) ? executor.runner?.declaredNames(of: procedure) ?? [] : []
        case .query, .batch, .relocation, .crossSlot: []
        }
    }

    // MARK: Going on

    private func enlist(_ queue: ParkedRequests.Queue, _ obstacle: Obstacle) {
        switch obstacle {
        case .fetch(let number):
            queue.fetch = number
            parked.fetching.append(queue)
        case .overload: parked.awaitingAdmission.append(queue)
        }
    }

    /// Takes up the queue's requests until one has to wait.
    private func workOff(_ queue: ParkedRequests.Queue) {
        while let item = queue.requests.first {
            // The coordinator of a closed session has sent it again.
            if item.origin == .coordinator || replicator.peers[item.origin] != nil,
                let obstacle = obstacle(to: item, firstOf: queue)
            {
                return enlist(queue, obstacle)
            }
            parked.removeFirst(of: queue)
        }
    }

    /// - Returns: nil if the request has been dealt with.
    private func obstacle(to item: HeldRequest, firstOf queue: ParkedRequests.Queue) -> Obstacle? {
        guard !isOverdue(item) else {
            refuseParked(item)
            return nil
        }
        if needsAdmission(item.request), isOverloaded(replica(queue.key.slot)) { return .overload }
        while !tryToDispatch(item, mayDrop: mayFetchAgain(queue)) {
            if let obstacle = fetchMisses(of: queue) { return obstacle }
        }
        return nil
    }

    /// At the end of each turn, and again when that has committed writes.
    func resume() {
        guard let store = replicator.coldStore else { return }
        let (parked, fetched): (ParkedRequests, UInt64) = (parked, store.takeFetched())
        while parked.fetching.first?.fetch ?? .max <= fetched, let queue = parked.fetching.popFirst() { workOff(queue) }
        for _ in 0..<parked.awaitingAdmission.count {
            guard !store.isOverloaded, let queue = parked.awaitingAdmission.popFirst() else { break }
            workOff(queue)
        }
    }

    // MARK: Giving up

    /// A request that is taken up later than this may not be answered before its coordinator gives up.
    private func isOverdue(_ item: HeldRequest) -> Bool { admission.age(of: item) >= settings.requestTimeout / 4 * 3 }

    private func refuseParked(_ item: HeldRequest) {
        refusedCount += 1
        let reason: String =
            admission.isStuck(replica(item.request.slot))
            ? "writes of slot \(item.request.slot) wait for their majority"
            : "the disk of \(me.node) cannot keep up; send less at a time, or give the nodes more -memory"
        responder.respond(.outcome(.busy(reason)), to: item.request.number, at: item.origin)
    }

    /// Every tick.
    func onTick() {
        let parked: ParkedRequests = parked
        refuseOverdue(in: &parked.fetching)
        refuseOverdue(in: &parked.awaitingAdmission)
    }

    private func refuseOverdue(in list: inout Deque<ParkedRequests.Queue>) {
        for _ in 0..<list.count {
            guard let queue = list.popFirst() else { break }
            while let item = queue.requests.first, isOverdue(item) {
                refuseParked(item)
                parked.removeFirst(of: queue)
            }
            if !queue.requests.isEmpty { list.append(queue) }
        }
    }
}

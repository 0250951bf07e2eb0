import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcWire

/// The first stage of admission at a node that is beyond its memory. It parks a request in the `WaitQueue` while threads fetch its cold keys, and
/// a write also while the node is overloaded.
///
/// Invariant: requests of one connection and shard pass the gate in the order in which they came. Nothing has been done with a parked
/// request, so to the rest of replication it is as if the network had delayed it.
///
/// Writes wait before the log, not in it. There they could not be refused any more, and once the queue outgrew the request timeout
/// every write would be carried out too late to be acknowledged.
package final class Parking: ReplicatorAccess {
    /// The lines that wait for a fetch, in the order of the fetches.
    private var fetching: Deque<(fetch: UInt64, line: WaitQueue.Line)> = Deque()

    /// After so many fetches a request reads on the loop. A collection needs one for each level of its trees.
    private static let roundsMax: Int = 32
    /// Requests of one connection whose declared keys are fetched together.
    private static let lookAheadMax: Int = 64

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let queue: WaitQueue
    private let runState: RunState
    private let responder: Responder
    private let cold: ColdReads
    private let clearance: Clearance
    private let waitingRequests: WaitingRequests
    private let admission: Admission

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ queue: WaitQueue, _ runState: RunState,
        _ responder: Responder, _ cold: ColdReads, _ clearance: Clearance, _ waitingRequests: WaitingRequests,
        _ admission: Admission
    ) {
        (self.replicator, self.config, self.queue, self.runState) = (replicator, config, queue, runState)
        (self.responder, self.cold, self.clearance, self.waitingRequests) = (responder, cold, clearance, waitingRequests)
        self.admission = admission
    }

    private enum Obstacle {
        case fetch(UInt64)
        case overload
    }

    package var parkedCount: Int { queue.parkedCount }

    /// Whether the connection has a parked request in the slot, which its later ones must not pass.
    @inline(__always)
    package func isBehindParked(_ lane: Lane, of origin: Origin, in slot: Slot) -> Bool {
        replicator.isBeyondMemory && line(lane, origin, slot) != nil
    }

    @inline(never)
    private func line(_ lane: Lane, _ origin: Origin, _ slot: Slot) -> WaitQueue.Line? {
        queue.parkedCount == 0 || has(.passParkedRequests)
            ? nil : queue[WaitQueue.Key(replicator.shard(of: slot), lane, of: origin)]
    }

    func dispatchOrPark(_ item: HeldRequest) {
        let request: ForwardedRequest = item.request
        let isBehind: Bool = isBehindParked(request.lane, of: item.origin, in: request.slot)
        let isLate: Bool = !isBehind && needsAdmission(request) && waitingRequests.mustAwaitAdmission(replica(request.slot))
        if !isBehind, !isLate, tryToDispatch(item, mayDrop: true) { return }
        guard queue.parkedCount < Limits.requestsInFlightMax else { return refuse(item) }
        let line: WaitQueue.Line = queue.append(item, to: replica(request.slot), isParked: true)
        guard line.requests.count == 1 else { return }
        if let obstacle = isLate ? .overload : fetchMisses(of: line) {
            enlist(line, obstacle)
        } else {
            workOff(line)
        }
    }

    /// A write that comes again may only want its answer, and the node's own writes keep the ring going. One behind a long command is
    /// held instead, for as long as that takes: the command's effects may be what overloads the disk.
    private func needsAdmission(_ request: ForwardedRequest) -> Bool {
        guard request.operation.isWrite, !request.isResend, request.lane != .own,
            case let replica = replica(request.slot), replica.leadership != nil
        else { return false }
        return !clearance.locks(against: request, in: replica).includeAny(.longCommand)
    }

    /// - Returns: false if nothing was done, because the keys in `ColdReads.missedKeys` are cold.
    private func tryToDispatch(_ item: HeldRequest, mayDrop: Bool) -> Bool {
        // These change the state of a lock as they are computed.
        let isStep: Bool =
            switch item.request.operation {
            case .lock: true
            case .crossSlot(.bundle(.prepare(let part, _, _))): !part.needsRun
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
    private func fetchMisses(of line: WaitQueue.Line) -> Obstacle? {
        guard !line.requests.isEmpty else { return nil }
        var records: [RecordKey] = cold.takeMissedKeys()
        if line.fetches.count == 0 {
            line.fetches.since = now
            for index in 0..<min(line.requests.count, Self.lookAheadMax) {
                records += declaredRecords(of: line.requests[index].request).filter { record in
                    record.name.withUnsafeBytes { cold.isCold($0, in: record.slot) }
                }
            }
        }
        var seen: Set<RecordKey> = []
        let bySlot: [Slot: [RecordKey]] = Dictionary(grouping: records.filter { seen.insert($0).inserted }, by: \.slot)
        // Fetches complete in the order of their numbers, so the last one stands for all.
        var fetch: UInt64?
        for (slot, records) in bySlot.sorted(by: { $0.key < $1.key }) {
            fetch = replicator.coldStore?.fetch(records.map(\.name), in: slot)
        }
        line.fetches.count = fetch == nil ? Self.roundsMax : line.fetches.count + 1
        return fetch.map(Obstacle.fetch)
    }

    /// Keys that do not fit into memory together push each other out, round after round. Such a request reads on the loop before it is
    /// overdue, or it would be refused at every retry.
    private func mayFetchAgain(_ line: WaitQueue.Line) -> Bool {
        line.fetches.count < 2
            || line.fetches.count < Self.roundsMax && now.since(line.fetches.since) < settings.requestTimeout / 4
    }

    private func declaredRecords(of request: ForwardedRequest) -> [RecordKey] {
        let replica: Replica = replica(request.slot)
        switch request.operation {
        case .get, .write: return [RecordKey(slot: request.slot, name: request.key)]
        case .procedure(let procedure) where request.operation.isOf(request.slot, replica):
            return (runState.runner?.declaredKeys(of: procedure, in: config.layout) ?? []).map { key, database in
                RecordKey(slot: replica.spansRing ? database.slot(of: key) : request.slot, name: database.name(of: key))
            }.filter { replica.holds($0.slot) }
        case .procedure, .query, .batch, .lock, .crossSlot, .mirror: return []
        }
    }

    // MARK: Going on

    private func enlist(_ line: WaitQueue.Line, _ obstacle: Obstacle) {
        switch obstacle {
        case .fetch(let number): fetching.append((number, line))
        case .overload: waitingRequests.awaitingAdmission.append(line)
        }
    }

    /// Dispatches the line's requests until one has to wait.
    private func workOff(_ line: WaitQueue.Line) {
        while let item = line.requests.first {
            // The coordinator of a closed session has sent it again.
            if replicator.isOpen(item.origin),
                let obstacle = obstacle(to: item, firstOf: line)
            {
                return enlist(line, obstacle)
            }
            queue.removeFirst(of: line)
        }
    }

    /// - Returns: nil if the request has been dealt with.
    private func obstacle(to item: HeldRequest, firstOf line: WaitQueue.Line) -> Obstacle? {
        guard !waitingRequests.isOverdue(item, isParked: true) else {
            refuse(item)
            return nil
        }
        if needsAdmission(item.request), waitingRequests.isOverloaded(replica(line.key.shard)) { return .overload }
        while !tryToDispatch(item, mayDrop: mayFetchAgain(line)) {
            if let obstacle = fetchMisses(of: line) { return obstacle }
        }
        return nil
    }

    /// At the end of each turn, and again when that has committed writes.
    func resume() {
        guard let store = replicator.coldStore else { return }
        let fetched: UInt64 = store.takeFetched()
        while fetching.first?.fetch ?? .max <= fetched, let line = fetching.popFirst()?.line { workOff(line) }
        for _ in 0..<waitingRequests.awaitingAdmission.count {
            guard !store.isOverloaded, let line = waitingRequests.awaitingAdmission.popFirst() else { break }
            workOff(line)
        }
    }

    private func refuse(_ held: HeldRequest) {
        responder.respond(.outcome(admission.shed(held)), to: held.request.number, at: held.origin)
    }

    /// Forgets the lines whose requests have all expired.
    func onTick() {
        for _ in 0..<fetching.count {
            if let next = fetching.popFirst(), !next.line.requests.isEmpty { fetching.append(next) }
        }
        for _ in 0..<waitingRequests.awaitingAdmission.count {
            if let line = waitingRequests.awaitingAdmission.popFirst(), !line.requests.isEmpty {
                waitingRequests.awaitingAdmission.append(line)
            }
        }
    }

    /// A request has arrived.
    @inline(__always)
    package func admit(_ request: ForwardedRequest, from origin: Origin) {
        guard replicator.isBeyondMemory else { return admission.dispatch(request, from: origin) }
        dispatchOrPark(HeldRequest(request: request, origin: origin, since: now))
    }
}

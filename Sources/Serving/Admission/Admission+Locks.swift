import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Which requests wait for a shard's locks, and how that is explained.
extension Admission {
    private static let warnedSlotsMax: Int = 3

    /// Whether the request has to wait although the shard is serving.
    func isBlocked(_ request: ForwardedRequest, in replica: Replica, by found: Obstacles) -> Bool {
        if has(.servePastLongCommands), case .write = request.operation, !found.contains(.storedLock) { return false }
        if found.includeAny(.locks), !has(.servePastLocks) { return !passesLock(request) }
        if heldReads.isFull, !request.operation.isWrite, !request.operation.isStep { return true }
        if !replicator.acceptsAllData, mayAddData(request.operation), replicator.capacity.expectsSpace(in: replica) {
            return true
        }
        switch request.operation {
        // A new reservation yields to the requests that waited for the last one, and to overdue upkeep.
        case .crossSlot(.fetch(let fetch)):
            return fetch.ticket == nil && (found.contains(.waiters) || reservations.mustPause(in: request.slot))
        // Without a majority, clients that retry would have their work done again and again, for replies that nobody gets.
        case .procedure(let procedure):
            return procedure.isWrite && (lacksSpace(request, replica) || clearance.isStuck(replica)) || runState.isTurnLong()
        case .crossSlot(.bundle(let step)): return step.isWrite && lacksSpace(request, replica)
        case .write, .batch, .mirror: return lacksSpace(request, replica)
        default: return false
        }
    }

    /// A script shows that only by running, and a transaction learns of a shortage when it fetches.
    private func mayAddData(_ operation: Operation) -> Bool {
        switch operation {
        case .procedure(let procedure): procedure.isWrite
        case .crossSlot(.fetch(let fetch)): !fetch.isShared
        case .crossSlot(.bundle(.run(_, let isShared))): !isShared
        default: Shortage.memory.forbids(operation)
        }
    }

    /// A retry that is in the log already needs only its answer.
    private func lacksSpace(_ write: ForwardedRequest, _ replica: Replica) -> Bool {
        !replicator.hasRoom(replica) && replica.findRequest(write.request) == nil
    }

    /// Whether the request passes both the lock and its waiters.
    func passesLock(_ request: ForwardedRequest) -> Bool {
        switch request.operation {
        // A fetch asks for further keys, unless it has lost its reservation.
        case .crossSlot(.fetch(let fetch)): fetch.ticket.map { reservations.reservation($0, in: request.slot) == nil } ?? false
        default: request.operation.isStep
        }
    }

    /// Says which requests wait for a transaction that has held its locks for more than a second.
    package var lockWarnings: [String] {
        let holders: some Sequence<Reservation> = waitingRequests.blockedShards.lazy.flatMap { [self] in
            reservations.all(in: replica($0))
        }
        let warnings: some Sequence<String> = holders.lazy.compactMap { [self] held -> String? in
            guard now.since(held.since) > .seconds(1),
                case let waiting = waitingRequests.waiting(in: replica(held.slot)).filter({ $0.request.slot == held.slot }),
                !waiting.isEmpty
            else { return nil }
            let nodes: Set<String> = Set(waiting.map { (replicator.peers[$0.origin]?.member?.node ?? me.node).text })
            return "\(waiting.count) requests from \(nodes.sorted().joined(separator: ", ")) wait in slot \(held.slot) for a "
                + "cross-slot transaction of \(held.coordinator), which has held it for \(now.since(held.since).wholeMilliseconds) ms"
        }
        return Array(warnings.prefix(Self.warnedSlotsMax))
    }
}

extension Operation {
    /// Whether the leader of `anchor` can serve it alone.
    func isOf(_ anchor: Slot, _ replica: Replica) -> Bool {
        replica.spansRing ? isOf(replica.slots, anchor: anchor) : isOf(anchor)
    }
}

import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Which requests wait for a shard's locks, and how that is explained.
extension Admission {
    private static let warnedSlotsMax: Int = 3

    /// Whether the request has to wait although the shard is serving.
    func isBlocked(_ request: ForwardedRequest, in replica: Replica, by found: Obstacles) -> Bool {
        if has(.servePastLongCommands), case .write = request.operation, !found.contains(.storedLock) { return false }
        if has(.servePastReservations), case .procedure = request.operation, !found.includeAny(.storedLock + .longCommand) {
            return false
        }
        if found.includeAny(.locks), !has(.servePastLocks) { return !passesLock(request, replica) }
        switch request.operation {
        // A new reservation yields to the requests that waited for the last one, and to overdue upkeep.
        case .crossSlot(.fetch(let fetch)):
            return fetch.ticket == nil && (found.contains(.waiters) || reservations.mustPause(in: replica))
        // Without a majority, clients that retry would have their work done again and again, for replies that nobody gets.
        case .procedure(let procedure):
            return procedure.isWrite && (lacksSpace(request, replica) || isStuck(replica)) || executor.isTurnLong()
        case .write, .batch: return lacksSpace(request, replica)
        default: return false
        }
    }

    /// A retry that is in the log already needs only its answer.
    private func lacksSpace(_ write: ForwardedRequest, _ replica: Replica) -> Bool {
        !replicator.hasRoom(replica) && replica.requests?.find(write.request) == nil
    }

    /// Whether the request passes both the lock and its waiters.
    func passesLock(_ request: ForwardedRequest, _ replica: Replica) -> Bool {
        if case .crossSlot(let step) = request.operation { return passesLock(step, replica) }
        guard case .relocation(let step) = request.operation, lockTable.longCommand(in: replica) == nil else { return false }
        guard case .lock(let relocation, let home) = step else { return true }
        // It counts as older than any transaction, which may be waiting for a slot that it has locked.
        if lockTable.reservation(in: replica) != nil, !lockTable.hasStoredLock(replica) { return true }
        // Two slots are locked in order, but all slots in any order. So the holder of one of two must not wait for a relocation that wants
        // all.
        return replica.requests?.find(request.request) != nil
            || home != nil && !relocation.isWide && slotLocks.lock(of: replica)?.relocation?.isWide == true
    }

    /// Whether the step goes ahead although the slot is locked.
    private func passesLock(_ step: CrossSlotStep, _ replica: Replica) -> Bool {
        guard case .fetch(let fetch) = step, fetch.ticket == nil else {
            return !step.isWrite || lockTable.longCommand(in: replica) == nil
        }
        return !lockTable.hasStoredLock(replica) && lockTable.reservation(in: replica).map { fetch.owner <= $0.owner } == true
    }

    /// Nil if the slot has no lock.
    func lockReason(_ replica: Replica) -> String? {
        let lock: SlotLock? = slotLocks.lock(of: replica)
        if let held = lockTable.reservation(in: replica), !held.isPrepared {
            return "slot \(replica.slot) waits for a cross-slot transaction of \(held.coordinator)"
        }
        if let lock, lock.intent != nil {
            return "slot \(replica.slot) waits for a cross-slot transaction, which slot \(lock.home.slot) has to decide"
        }
        guard let lock, let relocation = lock.relocation else {
            return lock == nil && lockTable.longCommand(in: replica) == nil
                ? nil : "slot \(replica.slot) waits for a long command"
        }
        let work = lock.state == .open && lock.home != lock.id ? ", which slot \(lock.home.slot) has to decide" : ""
        return "slot \(replica.slot) waits for the end of a \(relocation.commandName) between databases\(work)"
    }

    /// Says which requests wait for a transaction that has held its slot for more than a second.
    package var lockWarnings: [String] {
        let warnings: some Sequence<String> = blockedShards.lazy.compactMap { [self] shard -> String? in
            let waiting: [HeldRequest] = waiting(in: replica(shard))
            guard let held = lockTable.reservation(in: replica(shard)), !waiting.isEmpty, now.since(held.since) > .seconds(1)
            else { return nil }
            let nodes: Set<String> = Set(waiting.map { (replicator.peers[$0.origin]?.member?.node ?? me.node).text })
            return "\(waiting.count) requests from \(nodes.sorted().joined(separator: ", ")) wait in slot \(shard) for a "
                + "cross-slot transaction of \(held.coordinator), which has held it for \(now.since(held.since).wholeMilliseconds) ms"
        }
        return Array(warnings.prefix(Self.warnedSlotsMax))
    }
}

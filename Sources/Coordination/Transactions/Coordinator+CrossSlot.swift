import TorcBase
import TorcModel

extension Coordinator {
    /// True for a procedure or batch of database 0 that names keys of several slots, and for MOVE and COPY to another database.
    /// A shard of several slots runs all of these by itself.
    func spansShards(_ operation: Operation, in slot: Slot) -> Bool {
        guard !service.isOneShard else { return false }
        return switch operation {
        case .procedure(let procedure): procedure.spansSlots
        case .batch(let items): !operation.isOf(slot) && items.allSatisfy { Database(of: $0.key, in: slot) == .zero }
        case .relocation(.whole(.move)), .relocation(.whole(.copy)): true
        default: false
        }
    }

    /// Calls `submit` if its writes to these slots will be appended in one batch and commit together, as they do at a lone node.
    /// - Returns: whether it was called.
    package func submitTogether(in slots: some Sequence<Slot>, _ submit: () -> Void) -> Bool {
        guard replicator.hasNoPeers, !replicator.isBeyondMemory, replicator.acceptsAllData, !service.memory.isAnyDatabaseFull,
            !service.executor.isTurnLong(), requestsInFlight + Limits.batchWritesMax <= Limits.requestsInFlightMax,
            slots.allSatisfy({ service.admission.appendsAlone(in: $0) && !hasWaiting(in: $0, before: 0) })
        else { return false }
        service.executor.withoutTurnLimit(submit)
        return true
    }
}

import TorcModel
import TorcWire

/// Recovers a shard that has no complete copy left: only the lost members had the base of its epoch.
///
/// On the operator's order, one remaining copy counts as complete, however much it lacks. Its position is beyond any that a node
/// has reported, so versions never go backwards. The rest is an ordinary forced reconfiguration: the remaining members fetch that
/// copy and decide together.
///
/// Invariants:
/// - This happens only if the shard has lost its majority and this copy is incomplete.
/// - The copy counts once that is durable. The next configuration records it permanently (`Repair.source`).
/// - No resent request is assumed not to have run. The clients' marks that this copy knows are kept.
extension ForcedReconfiguration {
    func recover(_ replica: Replica, at position: Version) {
        guard let configuration = replica.configuration, hasLostMajority(configuration), !replica.isHeld,
            position >= configuration.base
        else { return }
        copier.endPull(of: replica)
        replica.suspendedCopy = nil
        // Pending entries may have been acknowledged to clients.
        replicator.advanceCommit(of: replica, to: replica.log.position)
        for entry in replica.log.entries(after: replica.log.start) {
            store.removeLogEntry(entry.version, of: replica.shard)
        }
        let requests = replica.requests?.kept ?? []
        replica.log = ShardLog(at: max(position, replica.log.position, replica.floor))
        let end = replica.log.position
        replica.forgetRequests(through: end, unmarked: UnmarkedRequests(clients: end, coordinators: end))
        replica.inheritedRequests = nil
        for request in requests { replicator.remember(request, in: replica) }
        integrity.forgetScrub(of: replica)
        integrity.acceptTable(replica)
        replica.generation &+= 1
        replica.holding = .whole
        replica.heldEpoch = replica.epoch
        replica.hasGap = false
        replica.acceptor.takeParked()
        replica.recoveredAt = (replica.epoch, replica.log.position)
        notice(
            .warning(
                "slot \(replica.shard) begins anew with the copy here, which is not complete: \(replica.keys) keys; "
                    + "it counts as all up to \(replica.log.position)"))
        replicator.saveRecord(of: replica)
        replicator.markProgress(of: replica)
        replicator.deferHeld(replica)
        attend(replica)
    }

    /// All members are lost and this node was not one of them, so no vote is needed.
    func decideAlone(_ replica: Replica, _ configuration: Configuration) {
        guard replica.recoverySource == me,
            let value = rules.successor(of: configuration, base: replica.log.position, above: replica.repairFloor)
        else { return }
        adopter.adopt(value)
        spreader.spread(value, of: replica.shard)
    }
}

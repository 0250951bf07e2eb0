import TorcModel
import TorcWire

/// Shards of which no complete copy is left: the lost members alone had all with which their epoch began.
///
/// On an operator's word one of the copies that are left, however much of it is missing, counts as complete from then
/// on: at a position beyond everything that any node names, so that the order of the shard goes on and never back. All
/// else is as in any repair: the members that are left get themselves what that copy has, and decide together.
///
/// Invariants:
/// - it is done for a shard that lost its majority, of which this copy is not complete, and for no other;
/// - the copy counts once that is durable; the configuration that follows names it (`Repair.source`) for ever;
/// - of no request that is sent again is it believed that it was not done; what was forgotten of each client, as far
///   as this copy knows, stays so.
extension ForcedReconfiguration {
    func beginAnew(_ replica: Replica, at position: Version) {
        guard let configuration = replica.configuration, hasLostMajority(configuration), !replica.isHeld,
            position >= configuration.base
        else { return }
        copier.endPull(of: replica)
        // What is only in the log may have been acknowledged.
        replicator.advanceCommit(of: replica, to: replica.log.position)
        for entry in replica.log.entries(after: replica.log.start) {
            store.removeLogEntry(entry.version, of: replica.shard)
        }
        let requests = replica.requests?.kept ?? []
        replica.log = ShardLog(at: max(position, replica.log.position, replica.floor))
        let end = replica.log.position
        replica.forgetRequests(through: end, unmarked: UnmarkedRequests(clients: end, coordinators: end))
        for request in requests { replicator.remember(request, in: replica) }
        integrity.forgetScrub(of: replica)
        integrity.takeAsItIs(replica)
        replica.generation &+= 1
        replica.holding = .whole
        replica.heldEpoch = replica.epoch
        replica.hasGap = false
        replica.acceptor.takeParked()
        replica.begunAnew = (replica.epoch, replica.log.position)
        notice(
            .warning(
                "slot \(replica.shard) begins anew with the copy here, which is not complete: \(replica.keys) keys; "
                    + "it counts as all up to \(replica.log.position)"))
        replicator.saveRecord(of: replica)
        replicator.markProgress(of: replica)
        replicator.deferHeld(replica)
        attend(replica)
    }

    /// No member is left, so nobody can contradict: not even this node was one.
    func decideAlone(_ replica: Replica, _ configuration: Configuration) {
        guard replica.repairSource == me, let value = repairs.successor(of: configuration, base: replica.log.position)
        else { return }
        epochs.adopt(value, of: replica)
        spreader.spread(value, of: replica.shard)
    }
}

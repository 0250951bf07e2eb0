import TorcReplication

extension Checks {
    /// A stale read would need a vote, a decision and a write within the overlap of a lease. The overlap itself shows much sooner.
    func checkLeases(on replica: Replica, at member: SimulatedNode) {
        guard replica.acceptor.accepted != nil, let primary = replica.configuration?.primary else { return }
        for node in world.nodes where node.member == primary && node !== member && !node.isClone && !member.isClone {
            guard let leader = node.process?.replicator, leader.configuration(of: replica.firstSlot)?.epoch == replica.epoch,
                leader.confirmations.countsOnLease(of: member.member, in: replica.shard, at: node.readClock())
            else { continue }
            world.fail(
                .lease,
                "\(member) has accepted a successor of epoch \(replica.epoch) of slot \(replica.firstSlot), led by \(node)")
        }
    }
}

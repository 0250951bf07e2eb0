import TorcBase
import TorcModel

/// Moves the leadership of a shard away from a corrupt copy. A corrupt leader serves nothing and a repair reads the whole
/// shard, so the leader first transfers the shard, as it would before a stop.
///
/// Invariant: leadership does not circulate. Only a leader that became corrupt while leading yields. A leader that could stay
/// transfers only to a member that has reported the same digest in this epoch, which a corrupt member does not do.
extension Reconfigurer {

    /// False during a dispute or after the operator has chosen a copy, since the other members are no better off then.
    func yieldsLeadership(in replica: Replica) -> Bool {
        replica.isCorrupt && replica.leadership?.becameCorrupt == true && !replica.isDisputed && replica.repairSource == nil
    }

    /// Whether `member` has to show its digest before it may lead. A learner's was proven with its copy.
    func awaitsDigest(of member: Member, in replica: Replica) -> Bool {
        guard !replicator.isStopping, !replica.isCorrupt, replica.isMember(member),
            replicator.targets(of: replica).contains(me)
        else { return false }
        return replica.votes.map { $0.digest(of: member) != $0.digest } ?? true
    }

    /// Brings the next comparison of digests forward if a successor is waiting for it: the preferred leader, or any target while
    /// this node is degraded.
    func hurryDigestCheck(of replica: Replica, _ leadership: Leadership) {
        let mustYield: Bool = fitness.isDegraded(me.node) && !has(.delayDegradedTransfers)
        let successors: ArraySlice<Member> = replicator.targets(of: replica).prefix(mustYield ? .max : 1)
        guard successors.contains(where: { leadership.isDeclared($0) && awaitsDigest(of: $0, in: replica) }) else { return }
        replica.nextDigestCheckAt = min(replica.nextDigestCheckAt, replica.votes.map { $0.since + settings.pullTimeout } ?? now)
        watch(replica)
    }
}

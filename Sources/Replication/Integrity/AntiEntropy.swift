import TorcBase
import TorcConsensus
import TorcModel
import TorcStore
import TorcWire

/// Compares the digests of a shard's members at one position. The leader sends its digest right after that commit position in the
/// stream, and each member replies with its own.
///
/// An outvoted member, even the leader, is repaired from another. If no digest has a majority, the shard stops and all members
/// scrub it, so that a corrupt copy detects itself.
final class AntiEntropy: OwnedByReplicator {
    let link: ReplicatorLink
    private let integrity: Integrity

    init(_ link: ReplicatorLink, _ integrity: Integrity) { (self.link, self.integrity) = (link, integrity) }

    // MARK: At the leader

    /// Must follow the turn's stream.
    func sendDigest(of replica: Replica, _ leadership: Leadership) {
        guard replica.isDigestCheckDue else { return }
        replica.isDigestCheckDue = false
        guard leadership.phase == .open, replica.isComplete, !replica.isCorrupt, replica.scrub?.source == nil else {
            return
        }
        replica.nextDigestCheckAt = now + (replica.isDisputed ? settings.pullTimeout : settings.antiEntropyInterval)
        // A sole member has nobody to ask, but may have a dispute to end.
        guard !replicator.isAlone(replica) || replica.isDisputed else { return replica.votes = nil }
        let report = replica.digestReport
        let asked = leadership.flows.filter {
            $0.isDeclared && $0.commitSent == report.position && replica.isMember($0.member)
        }.map(\.member)
        replica.votes = DigestVotes(own: report, asked: asked, since: now)
        replicator.flushStreams()
        for member in asked { send(.vouch(report), to: member.node) }
        // Read replicas check their copies but do not vote.
        for flow in leadership.flows where flow.isReader && flow.isDeclared && flow.commitSent == report.position {
            send(.vouch(report), to: flow.member.node)
        }
    }

    func step(_ replica: Replica) {
        guard !replica.isCorrupt else { return }
        evaluateVotes(replica)
        guard now >= replica.nextDigestCheckAt, !replica.isCorrupt else { return }
        replica.isDigestCheckDue = true
        replicator.hurryStream(of: replica)
    }

    func onMemberDigest(_ report: Vouch, from member: Member) {
        let replica = replica(report.shard)
        guard replica.epoch == report.epoch, replica.leadership != nil, replica.isMember(member), !replica.isCorrupt,
            let votes = replica.votes, votes.position == report.position
        else { return }
        votes.add(report.digest, of: member)
        evaluateVotes(replica)
    }

    private func evaluateVotes(_ replica: Replica) {
        guard let votes = replica.votes, let configuration = replica.configuration else { return }
        if votes.members(for: votes.digest).count + 1 >= configuration.majority {
            settle(replica)
            return orderRepair(votes.differing, of: replica)
        }
        if replica.isDisputed || !votes.differing.isEmpty { watch(replica) }
        guard !votes.differing.isEmpty else { return }
        if let digest = votes.winner(majority: configuration.majority) {
            integrity.markCorrupt(
                replica, "has digest \(votes.digest) at \(votes.position), and a majority has another, \(digest)")
        } else if votes.isAnsweredByAll || now.since(votes.since) > settings.pullTimeout {
            dispute(replica, votes)
        }
    }

    private func orderRepair(_ members: [Member], of replica: Replica) {
        for member in members where replica.votes?.told.contains(member) == false {
            replica.votes?.told.append(member)
            send(.mend(SlotEpoch(slot: replica.firstSlot, epoch: replica.epoch)), to: member.node)
        }
    }

    // MARK: At a member

    func onLeaderDigest(_ report: Vouch, from member: Member) {
        let replica = replica(report.shard)
        guard replica.epoch == report.epoch, replica.configuration?.primary == member, member != me,
            replica.isComplete, replica.pull == nil, !replica.isCorrupt, replica.log.commit == report.position
        else { return }
        let own = replica.digestReport
        if replicator.isReader {
            // The leader's copy may be the corrupt one. The members then outvote it, so wait for a second mismatch.
            guard own != report, replica.isDisputed else {
                integrity.mark(replica, isDisputed: own != report)
                return own != report ? integrity.requestScrub(of: replica) : ()
            }
            return integrity.markCorrupt(
                replica, "has digest \(own.digest) here, and \(report.digest) at its primary \(member.node)")
        }
        send(.verdict(own), to: member.node)
        integrity.mark(replica, isDisputed: own != report)
        guard own != report else { return }
        notice(
            .contradiction(
                "slot \(report.shard) has digest \(own.digest) here at \(report.position), and \(report.digest) at its "
                    + "primary \(member.node)"))
        integrity.requestScrub(of: replica)
    }

    /// This copy was outvoted. The order is ignored if the copy has since been repaired or found equal: repairing an intact copy
    /// could only import corruption.
    func onOutvoted(_ shard: ShardID, epoch: Epoch, from member: Member) {
        let replica = replica(shard)
        guard replica.epoch == epoch, replica.configuration?.primary == member, member != me, replica.isComplete,
            replica.isDisputed
        else { return }
        integrity.markCorrupt(replica, "has digest \(replica.tally.digest), and a majority has another")
    }
}

/// Stops a shard whose copies differ while no digest has a majority, so that the right copy cannot be told.
///
/// Invariant: from when the leader detects the dispute until a majority agrees again, writes and reads at `quorum` or `all` are
/// refused at once, with the reason. Members keep following the log. A member that has seen a differing digest records that
/// durably, so the shard stays stopped after a failover.
///
/// The dispute ends when a member's scrub finds its own copy corrupt, when an absent member returns, or when an operator picks a
/// copy (`chooseCopy`).
extension AntiEntropy {
    private func dispute(_ replica: Replica, _ votes: DigestVotes) {
        integrity.requestScrub(of: replica)
        replica.nextDigestCheckAt = min(replica.nextDigestCheckAt, now + settings.pullTimeout)
        guard !replica.isDisputed else { return }
        integrity.mark(replica, isDisputed: true)
        notice(.contradiction(integrity.disputeReason(replica)))
        if replica.leadership != nil { delegate?.onSuspend(of: replica) }
    }

    /// A majority has the same digest as the leader.
    private func settle(_ replica: Replica) {
        guard replica.isDisputed else { return }
        integrity.mark(replica, isDisputed: false)
        notice(.warning("slot \(replica.shard) goes on: a majority of its copies has the same digest again"))
        if replica.leadership != nil { delegate?.onResume(of: replica) }
    }
}

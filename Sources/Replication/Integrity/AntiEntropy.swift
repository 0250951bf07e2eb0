import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Compares the digests of a shard's members at one position. The leader sends its digest right after that commit position in the
/// stream, and each member replies with its own.
///
/// An outvoted member, even the leader, is repaired from another. If no digest has a majority, the shard stops and all members
/// scrub it, so that a corrupt copy detects itself.
final class AntiEntropy: ReplicationPart {
    // MARK: At the leader

    /// Must follow the turn's stream.
    func emitVouch(of replica: Replica, _ leadership: Leadership) {
        guard replica.owesVouch else { return }
        replica.owesVouch = false
        guard leadership.phase == .open, replica.isComplete, !replica.isCorrupt, replica.scrub?.source == nil else {
            return
        }
        replica.nextVouchAt = now + (replica.isDisputed ? settings.pullTimeout : settings.antiEntropyInterval)
        // A sole member has nobody to ask, but may have a dispute to end.
        guard !replicator.isAlone(replica) || replica.isDisputed else { return replica.votes = nil }
        let vouch = replica.digestReport
        let asked = leadership.flows.filter {
            $0.isDeclared && $0.commitSent == vouch.position && replica.isMember($0.member)
        }.map(\.member)
        replica.votes = DigestVotes(own: vouch, asked: asked, since: now)
        replicator.sendStreamsWhole()
        for member in asked { send(.vouch(vouch), to: member.node) }
        // Read replicas check their copies but do not vote.
        for flow in leadership.flows where flow.isReader && flow.isDeclared && flow.commitSent == vouch.position {
            send(.vouch(vouch), to: flow.member.node)
        }
    }

    func stepVouch(_ replica: Replica) {
        guard !replica.isCorrupt else { return }
        judge(replica)
        guard now >= replica.nextVouchAt, !replica.isCorrupt else { return }
        replica.owesVouch = true
        replicator.hurryStream(of: replica)
    }

    func onVerdict(_ vouch: Vouch, from member: Member) {
        let replica = replica(vouch.shard)
        guard replica.epoch == vouch.epoch, replica.leadership != nil, replica.isMember(member), !replica.isCorrupt,
            let votes = replica.votes, votes.position == vouch.position
        else { return }
        votes.add(vouch.digest, of: member)
        judge(replica)
    }

    private func judge(_ replica: Replica) {
        guard let votes = replica.votes, let configuration = replica.configuration else { return }
        if votes.members(for: votes.digest).count + 1 >= configuration.majority {
            settle(replica)
            return haveMended(votes.differing, of: replica)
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

    private func haveMended(_ members: [Member], of replica: Replica) {
        for member in members where replica.votes?.told.contains(member) == false {
            replica.votes?.told.append(member)
            send(.mend(SlotEpoch(slot: replica.slot, epoch: replica.epoch)), to: member.node)
        }
    }

    // MARK: At a member

    func onVouch(_ vouch: Vouch, from member: Member) {
        let replica = replica(vouch.shard)
        guard replica.epoch == vouch.epoch, replica.configuration?.primary == member, member != me,
            replica.isComplete, replica.pull == nil, !replica.isCorrupt, replica.log.commit == vouch.position
        else { return }
        let own = replica.digestReport
        if replicator.isReader {
            // The leader's copy may be the corrupt one. The members then outvote it, so wait for a second mismatch.
            guard own != vouch, replica.isDisputed else {
                integrity.mark(replica, isDisputed: own != vouch)
                return own != vouch ? scrubber.prioritize(replica) : ()
            }
            return integrity.markCorrupt(
                replica, "has digest \(own.digest) here, and \(vouch.digest) at its primary \(member.node)")
        }
        send(.verdict(own), to: member.node)
        integrity.mark(replica, isDisputed: own != vouch)
        guard own != vouch else { return }
        notice(
            .contradiction(
                "slot \(vouch.shard) has digest \(own.digest) here at \(vouch.position), and \(vouch.digest) at its "
                    + "primary \(member.node)"))
        scrubber.prioritize(replica)
    }

    /// This copy was outvoted. The order is ignored if the copy has since been repaired or found equal: repairing an intact copy
    /// could only import corruption.
    func onMend(_ shard: ShardID, epoch: Epoch, from member: Member) {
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
/// copy (`takeCopy`).
extension AntiEntropy {
    private func dispute(_ replica: Replica, _ votes: DigestVotes) {
        scrubber.prioritize(replica)
        replica.nextVouchAt = min(replica.nextVouchAt, now + settings.pullTimeout)
        guard !replica.isDisputed else { return }
        integrity.mark(replica, isDisputed: true)
        notice(.contradiction(stopWords(replica)))
        if replica.leadership != nil { delegate?.onSuspend(of: replica) }
    }

    /// A majority has the same digest as the leader.
    private func settle(_ replica: Replica) {
        guard replica.isDisputed else { return }
        integrity.mark(replica, isDisputed: false)
        notice(.warning("slot \(replica.shard) goes on: a majority of its copies has the same digest again"))
        if replica.leadership != nil { delegate?.onResume(of: replica) }
    }

    func stopWords(_ replica: Replica) -> String {
        "slot \(replica.shard) is stopped: its copies differ, and no digest has a majority "
            + "(\(votesWords(replica))); see REPAIR"
    }

    /// Each member's digest, as far as the leader knows.
    func votesWords(_ replica: Replica) -> String {
        let own = "digest \(replica.votes?.digest ?? replica.tally.digest) at \(me.node)"
        let others = (replica.configuration?.members ?? []).filter { $0 != me }.map { member in
            let digest = replica.votes?.digest(of: member)
            return digest.map { "digest \($0) at \(member.node)" } ?? "none known of \(member.node)"
        }
        return ([own] + others).joined(separator: ", ")
    }
}

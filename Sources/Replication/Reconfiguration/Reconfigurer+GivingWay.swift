import TorcBase
import TorcModel

/// Who leads a large shard while a copy of it is repaired. A corrupt leader serves nothing, and a mend reads all of the shard: so it
/// hands over first, as one that stops does.
///
/// Invariant: the lead does not go round. Only who became corrupt while it led gives way, and a leader that may stay gives the lead
/// to a member only once that has shown the same digest in this epoch, which a corrupt one does not.
extension Reconfigurer {
    private static let largePiecesMin = 64

    private func isLarge(_ replica: Replica) -> Bool { replica.bytes >= Self.largePiecesMin * settings.chunkBytesMax }

    /// Not where it is open whose copy is right, or an operator has said so: the others are no better off then.
    func givesWay(in replica: Replica) -> Bool {
        replica.isCorrupt && replica.leadership?.becameCorrupt == true && !replica.isDisputed && replica.mendSource == nil
            && isLarge(replica)
    }

    /// Whether `member` has to show its digest before it may lead. A learner's was proven with its copy.
    func awaitsDigest(of member: Member, in replica: Replica) -> Bool {
        guard isLarge(replica), !replicator.isStopping, !replica.isCorrupt, replica.isMember(member),
            replicator.targets[replica.slot].contains(me)
        else { return false }
        return replica.votes.map { $0.digest(of: member) != $0.digest } ?? true
    }

    /// Has digests compared soon where the one who should lead waits for that.
    func hurryVouch(of replica: Replica, _ leadership: Leadership) {
        guard isLarge(replica), let first = replicator.targets[replica.slot].first, leadership.isDeclared(first),
            awaitsDigest(of: first, in: replica)
        else { return }
        replica.nextVouchAt = min(replica.nextVouchAt, replica.votes.map { $0.since + settings.pullTimeout } ?? now)
        watch(replica)
    }
}

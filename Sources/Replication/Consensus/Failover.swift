import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Notices that a leader is unreachable, and proposes a successor once a majority agrees. Shards with waiting requests go first.
package final class Failover: ReplicationPart {
    private(set) var suspicions = Suspicions()
    private(set) var awaited = AwaitedShards()

    var isIdle: Bool { !awaited.isAnyUntold && !suspicions.isLookDue }
    func suspects(_ leader: Member) -> Bool { suspicions.contains(leader) }
    func noteProgress(from leader: Member) { suspicions.noteProgress(from: leader, now: now) }
    func stopAwaiting(_ shard: ShardID) { awaited.remove(shard) }
    func onSessionOpened(with member: Member) { suspicions.end(member) }
    func onRefused() { suspicions.hurry() }
    func onOwnPause() { suspicions.endAll() }

    /// Looks at every leader that this node backs up; the first living backup of a shard proposes itself,
    /// the others later, by rank. Nobody is bound before a majority says that it has not heard from the
    /// leader either.
    func watchLeaders() {
        // Now and then all the same: a leader may be gone without anybody having seen it go.
        let isDue = suspicions.beginLook(now: now, interval: settings.failoverAfter)
        guard isDue || isAnyLost || !suspicions.isEmpty else { return }
        var lost: Set<Member> = []
        for primary in replicator.configurations.led.primaries where primary != me {
            guard let since = lostSince(primary) else { continue }
            if takeOver(from: primary, since: since) { lost.insert(primary) }
        }
        suspicions.end { !lost.contains($0) && lostSince($0) == nil }
        for suspect in lost.sorted() { poll(about: suspect) }
    }

    /// - Returns: whether there is anything to be taken over from it.
    private func takeOver(from primary: Member, since: Instant) -> Bool {
        var later: [Replica] = []
        var last: [Replica] = []
        var isAny = false
        for shard in replicator.configurations.led.shards(of: primary) {
            let replica = replica(shard)
            guard !replica.isSealed, replica.proposer.proposal == nil, replica.isComplete, replica.isMember(me) else { continue }
            if !isAny { suspicions.begin(primary, since: since) }
            isAny = true
            // First what somebody waits for, then what somebody may soon ask for.
            if awaited.contains(shard) {
                failOverIfAgreed(replica, from: primary)
            } else if replica.keys > 0 || replica.log.count > 0 {
                later.append(replica)
            } else {
                last.append(replica)
            }
        }
        for replica in later { failOverIfAgreed(replica, from: primary) }
        if paxos.proposals.waiting.isEmpty { for replica in last { failOverIfAgreed(replica, from: primary) } }
        return isAny
    }

    private var isAnyLost: Bool {
        replicator.peers.all.contains { $0.lostSince(now: now, patience: replicator.silenceAllowed) != nil }
    }

    /// Since when that member, with that disk, is out of reach; nil: it is not.
    private func lostSince(_ member: Member) -> Instant? {
        // Who has not been heard since the start counts from there.
        let peer = replicator.peers[member.node] ?? PeerConnection(lastHeard: replicator.startedAt)
        if peer.isConnected, let present = peer.member, present != member { return peer.lastHeard }
        return peer.lostSince(now: now, patience: replicator.silenceAllowed)
    }

    /// What this node tells others who ask: has it heard from that member of late?
    private func isHeard(_ member: Member) -> Bool { member == me || lostSince(member) == nil }

    private static let pollIntervalMin = Duration.milliseconds(50)

    private func poll(about suspect: Member) {
        // Each answer leads here again.
        let pause = max(settings.failoverRankDelay, Self.pollIntervalMin)
        guard suspicions.mayPoll(about: suspect, now: now, pause: pause) else { return }
        for node in replicator.connectedPeers where node != suspect.node { send(.poll(suspect: suspect), to: node) }
    }

    /// Who asks has not heard from `suspect` either.
    func onPoll(about suspect: Member, from node: NodeID) {
        let heard = isHeard(suspect)
        send(.pollAnswer(suspect: suspect, heard: heard), to: node)
        if !heard { onPollAnswer(suspect, heard: false, from: node) }
    }

    func onPollAnswer(_ suspect: Member, heard: Bool, from node: NodeID) {
        suspicions.noteAnswer(about: suspect, heard: heard, from: node, now: now)
    }

    func failOverIfAgreed(_ replica: Replica, from primary: Member) {
        guard let configuration = replica.configuration, let suspicion = suspicions[primary], now >= replica.proposer.nextAt,
            suspicion.allowsTakeover(of: configuration, by: me, now: now, settings, isAlive: isAlive)
        else { return }
        paxos.propose(successors(of: configuration), for: replica)
    }

    /// The same members with a living leader first.
    func successors(of configuration: Configuration) -> [Member] {
        let primary: Member
        if replicator.isStopping, configuration.primary == me {
            primary = configuration.members.first { $0 != me && isAlive($0) } ?? me
        } else {
            // Who proposes is complete; of another only the leader is known to be so likely.
            primary = isAlive(configuration.primary) ? configuration.primary : me
        }
        return [primary] + configuration.members.filter { $0 != primary }
    }

    /// A request waits here for a leader of `shard` that can be reached.
    package func awaitLeader(of shard: ShardID) {
        guard let primary = replica(shard).primary, primary != me, !awaited.contains(shard) else { return }
        awaited.insert(shard)
        guard let successor = firstFollower(of: replica(shard)), successor != me else { return }
        awaited.tell(successor.node, of: shard)
    }

    /// Requests wait at another node, which takes this one for the first backup.
    func onAwaited(_ shards: [ShardID]) {
        for shard in shards where replica(shard).configuration != nil { awaited.insert(shard) }
        if !suspicions.isEmpty { suspicions.hurry() }
    }

    /// Once a turn, for all that began to wait in it.
    func sendAwaited() {
        for (node, shards) in awaited.takeUntold() { send(.awaited(shards), to: node) }
    }

    private func firstFollower(of replica: Replica) -> Member? {
        replica.configuration?.members.dropFirst().first(where: isAlive)
    }
}

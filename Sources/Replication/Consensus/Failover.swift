import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Notices that a leader is unreachable, and proposes a successor once a majority agrees. Shards with waiting requests go first.
package final class Failover: ReplicationPart {
    /// The leaders that seem unreachable. A suspicion binds no member: it only decides when to propose.
    private(set) var suspicions: [Member: LeaderSuspicion] = [:]
    /// True if something has happened since the last check that may lead to a failover.
    private(set) var isCheckDue: Bool = false
    private var nextCheckAt: Instant = .zero
    /// The shards in which a request waits for a leader.
    private(set) var awaited: ShardSet = ShardSet()
    /// Newly awaited shards, by the node that is expected to lead them next.
    private var unsentAwaited: [NodeID: [ShardID]] = [:]

    var hasUnsentAwaited: Bool { !unsentAwaited.isEmpty }
    var isIdle: Bool { !hasUnsentAwaited && !isCheckDue }

    func suspects(_ leader: Member) -> Bool { suspicions[leader] != nil }
    func noteProgress(from leader: Member) { suspicions[leader]?.lastProgress = now }
    func stopAwaiting(_ shard: ShardID) { awaited.remove(shard) }
    func onSessionOpened(with member: Member) { suspicions[member] = nil }
    func onRefused() { isCheckDue = true }
    func onOwnPause() { suspicions.removeAll() }

    /// Looks at every leader that this node backs up; the first living backup of a shard proposes itself,
    /// the others later, by rank. Nobody is bound before a majority says that it has not heard from the
    /// leader either.
    func watchLeaders() {
        // Now and then all the same: a leader may be gone without anybody having seen it go.
        let isDue: Bool = now >= nextCheckAt
        if isDue { nextCheckAt = now + settings.failoverAfter }
        isCheckDue = false
        guard isDue || isAnyLost || !suspicions.isEmpty else { return }
        var lost: Set<Member> = []
        for primary in replicator.configurations.led.primaries where primary != me {
            guard let since = lostSince(primary) else { continue }
            if takeOver(from: primary, since: since) { lost.insert(primary) }
        }
        suspicions = suspicions.filter { lost.contains($0.key) || lostSince($0.key) != nil }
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
            if !isAny, !suspects(primary) { suspicions[primary] = LeaderSuspicion(since: since) }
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
        if paxos.waiting.isEmpty { for replica in last { failOverIfAgreed(replica, from: primary) } }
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

    private static let pollIntervalMin = Duration.milliseconds(50)

    private func poll(about suspect: Member) {
        // Each answer leads here again.
        let pause = max(settings.failoverRankDelay, Self.pollIntervalMin)
        guard let suspicion = suspicions[suspect], suspicion.lastPoll.map({ now.since($0) >= pause }) ?? true else { return }
        suspicions[suspect]?.lastPoll = now
        for node in replicator.connectedPeers where node != suspect.node { send(.poll(suspect: suspect), to: node) }
    }

    /// Who asks has not heard from `suspect` either.
    func onPoll(about suspect: Member, from node: NodeID) {
        let heard: Bool = suspect == me || lostSince(suspect) == nil
        send(.pollAnswer(suspect: suspect, heard: heard), to: node)
        if !heard { onPollAnswer(suspect, heard: false, from: node) }
    }

    func onPollAnswer(_ suspect: Member, heard: Bool, from node: NodeID) {
        guard suspects(suspect) else { return }
        suspicions[suspect]?.agreed[node] = heard ? nil : now
        if !heard { isCheckDue = true }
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
        unsentAwaited[successor.node, default: []].append(shard)
    }

    /// Requests wait at another node, which takes this one for the first backup.
    func onAwaited(_ shards: [ShardID]) {
        for shard in shards where replica(shard).configuration != nil { awaited.insert(shard) }
        if !suspicions.isEmpty { isCheckDue = true }
    }

    /// Once a turn, for all that began to wait in it.
    func sendAwaited() {
        for (node, shards) in exchange(&unsentAwaited, with: [:]).sorted(by: { $0.key < $1.key }) {
            send(.awaited(shards), to: node)
        }
    }

    private func firstFollower(of replica: Replica) -> Member? {
        replica.configuration?.members.dropFirst().first(where: isAlive)
    }
}

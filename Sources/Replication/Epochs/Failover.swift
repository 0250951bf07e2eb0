import TorcBase
import TorcConsensus
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Notices that a leader is unreachable, and proposes a successor once a majority agrees. Shards with waiting requests go first.
package final class Failover: OwnedByReplicator {
    /// True if something has happened since the last check that may lead to a failover.
    private(set) var isCheckDue: Bool = false
    private var nextCheckAt: Instant = .zero
    /// Newly awaited shards, by the node that is expected to lead them next.
    private var unsentAwaited: [NodeID: [ShardID]] = [:]

    package let link: ReplicatorLink
    private let fitness: Fitness
    private let suspicions: Suspicions
    private let budget: ChangeBudget
    private let paxos: Paxos

    init(_ link: ReplicatorLink, _ fitness: Fitness, _ suspicions: Suspicions, _ budget: ChangeBudget, _ paxos: Paxos) {
        (self.link, self.fitness, self.suspicions, self.budget, self.paxos) = (link, fitness, suspicions, budget, paxos)
    }

    var hasUnsentAwaited: Bool { !unsentAwaited.isEmpty }
    var isIdle: Bool { !hasUnsentAwaited && !isCheckDue }

    func onSessionOpened(with member: Member) { suspicions.byLeader[member] = nil }
    func onRefused() { isCheckDue = true }
    func onOwnPause() { suspicions.byLeader.removeAll() }

    /// Checks the leaders that this node follows. A shard's first living follower proposes itself at once, the others later by
    /// rank. No member is sealed until a majority agrees that the leader is silent.
    func watchLeaders() {
        // Also check periodically: a leader may be gone without any event to show it.
        let isDue: Bool = now >= nextCheckAt
        if isDue { nextCheckAt = now + settings.failoverAfter }
        isCheckDue = false
        guard isDue || isAnyLost || !suspicions.byLeader.isEmpty else { return }
        var lost: Set<Member> = []
        for leader in replicator.configurations.led.leaders where leader != me {
            guard let since = lostSince(leader) else { continue }
            if failOver(from: leader, since: since) { lost.insert(leader) }
        }
        suspicions.byLeader = suspicions.byLeader.filter { lost.contains($0.key) || lostSince($0.key) != nil }
        for suspect in lost.sorted() { poll(about: suspect) }
    }

    /// - Returns: true if the leader has a shard that this node could fail over.
    private func failOver(from leader: Member, since: Instant) -> Bool {
        var later: [Replica] = []
        var last: [Replica] = []
        var isAny = false
        for shard in replicator.configurations.led.shards(of: leader) {
            let replica = replica(shard)
            guard !replica.isSealed, replica.proposer.proposal == nil, replica.isComplete, replica.isMember(me) else { continue }
            if !isAny, !suspicions.contains(leader) { suspicions.byLeader[leader] = LeaderSuspicion(since: since) }
            isAny = true
            // Shards with waiting requests go first, then those with data, then empty ones.
            if suspicions.awaited.contains(shard) {
                failOverIfAgreed(replica, from: leader)
            } else if replica.keys > 0 || replica.log.count > 0 {
                later.append(replica)
            } else {
                last.append(replica)
            }
        }
        for replica in later { failOverIfAgreed(replica, from: leader) }
        if budget.waiting.isEmpty { for replica in last { failOverIfAgreed(replica, from: leader) } }
        return isAny
    }

    private var isAnyLost: Bool {
        fitness.isAnyDegraded
            || replicator.peers.all.contains { $0.lostSince(now: now, patience: replicator.silenceAllowed) != nil }
    }

    /// Since when the member (the node with that disk) has been unreachable, or degraded for too long to lead; otherwise nil.
    private func lostSince(_ member: Member) -> Instant? {
        // The silence of a peer that was never heard counts from this node's start.
        let peer = replicator.peers[member.node] ?? PeerConnection(lastHeard: replicator.startedAt)
        if peer.isConnected, let present = peer.member, present != member { return peer.lastHeard }
        return peer.lostSince(now: now, patience: replicator.silenceAllowed) ?? fitness.transferDueSince(member)
    }

    private static let pollIntervalMin = Duration.milliseconds(50)

    private func poll(about suspect: Member) {
        // Every answer triggers another check, so polls need a minimum interval.
        let pause = max(settings.failoverRankDelay, Self.pollIntervalMin)
        guard let suspicion = suspicions.byLeader[suspect], suspicion.lastPoll.map({ now.since($0) >= pause }) ?? true else {
            return
        }
        suspicions.byLeader[suspect]?.lastPoll = now
        for node in replicator.connectedPeers where node != suspect.node { send(.poll(suspect: suspect), to: node) }
    }

    /// A poll implies that its sender has not heard from `suspect` either.
    func onPoll(about suspect: Member, from node: NodeID) {
        let heard: Bool = suspect == me || lostSince(suspect) == nil
        send(.pollAnswer(suspect: suspect, heard: heard), to: node)
        if !heard { onPollAnswer(suspect, heard: false, from: node) }
    }

    func onPollAnswer(_ suspect: Member, heard: Bool, from node: NodeID) {
        guard suspicions.contains(suspect) else { return }
        suspicions.byLeader[suspect]?.agreed[node] = heard ? nil : now
        if !heard { isCheckDue = true }
    }

    /// Proposes a successor for a shard whose leader is lost, or that a failed proposal has left sealed.
    func step(_ replica: Replica) {
        guard replica.isMember(me), let configuration = replica.configuration else { return }
        if replica.proposer.proposal != nil {
            watch(replica)
            if replica.proposer.isOverdue(now: now, timeout: settings.proposalTimeout) { paxos.giveUpProposal(of: replica) }
            return
        }
        let heardSealed = replica.leadership?.heardSealed.map { now.since($0) > settings.sealedPatience }
        if !replica.isSealed, configuration.primary != me, suspicions.contains(configuration.primary) {
            failOverIfAgreed(replica, from: configuration.primary)
        }
        let mustReopen: Bool = replica.mustReopen || replica.isRetired && replica.leadership != nil
        guard mustReopen || replica.isSealed || replica.leadership?.heardSealed != nil else { return }
        // After a start, 16,384 shards may be waiting. `scheduleWaiting` steps each in its turn, so they need no step in every
        // tick.
        if budget.startsLeft == 0, budget.waiting.contains(replica.shard) { return }
        watch(replica)
        guard now >= replica.proposer.nextAt, replica.isComplete, !replicator.isOnTrial,
            replicator.reachesMajority(of: configuration)
        else {
            return
        }
        if replica.isSealed || mustReopen || heardSealed == true {
            paxos.propose(successors(of: configuration), for: replica)
        }
    }

    private func failOverIfAgreed(_ replica: Replica, from leader: Member) {
        guard let configuration = replica.configuration, let suspicion = suspicions.byLeader[leader],
            now >= replica.proposer.nextAt,
            suspicion.allowsFailover(
                of: configuration, by: me, now: now, rankDelay: settings.failoverRankDelay, agreementTime: settings.failoverAfter,
                isAlive: isAlive)
        else { return }
        paxos.propose(successors(of: configuration), for: replica)
    }

    /// The same members with a living leader first.
    private func successors(of configuration: Configuration) -> [Member] {
        let leader: Member
        if replicator.isStopping || fitness.isDegraded(me.node), configuration.primary == me {
            leader = configuration.members.first { $0 != me && isAlive($0) && !fitness.isDegraded($0.node) } ?? me
        } else {
            // The proposer is complete. Of the other members, only the leader is likely to be.
            leader =
                isAlive(configuration.primary) && !fitness.isDegraded(configuration.primary.node) ? configuration.primary : me
        }
        return [leader] + configuration.members.filter { $0 != leader }
    }

    /// A local request is waiting for `shard` to have a reachable leader.
    package func awaitLeader(of shard: ShardID) {
        guard let leader = replica(shard).primary, leader != me, !suspicions.awaited.contains(shard) else { return }
        suspicions.awaited.insert(shard)
        guard let successor = firstFollower(of: replica(shard)), successor != me else { return }
        unsentAwaited[successor.node, default: []].append(shard)
    }

    /// Requests are waiting at another node, which expects this node to lead these shards next.
    func onAwaited(_ shards: [ShardID]) {
        for shard in shards where replica(shard).configuration != nil { suspicions.awaited.insert(shard) }
        if !suspicions.byLeader.isEmpty { isCheckDue = true }
    }

    /// Once a turn, for the shards that became awaited in it.
    func sendAwaited() {
        for (node, shards) in exchange(&unsentAwaited, with: [:]).sorted(by: { $0.key < $1.key }) {
            send(.awaited(shards), to: node)
        }
    }

    private func firstFollower(of replica: Replica) -> Member? {
        replica.configuration?.members.dropFirst().first(where: isAlive)
    }
}

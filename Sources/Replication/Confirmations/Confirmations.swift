import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Makes sure that this node still leads before it answers a read, by rounds of confirmations (`ReadRounds`) or by leases.
///
/// With leases, a member that confirms a leader also promises not to vote for its successor for `leaseTime`. While the promise
/// lasts, it stands in for the member's confirmation, and reads need no message.
///
/// Invariant: no member accepts a successor of a configuration while its leader may count on that member's lease. Leases are per node,
/// so the member fixes the end for a shard when it seals it: the leader hears of the seal before any later confirmation, and stops
/// counting that member for that shard.
///
/// This rests on the rates of two monotonic clocks differing by less than a tenth. Writes never rest on it.
///
/// Source: Gray and Cheriton, Leases, 1989.
package final class Confirmations: OwnedByReplicator {
    private var readRounds = ReadRounds()
    /// Whether this node asks for leases. It always grants them, so nodes need not switch at the same moment.
    package var usesLeases: Bool
    /// Reads the monotonic clock. The time of the turn will not do: the process may have been paused since it was read.
    private var clock: () -> Instant = { .zero }
    /// The end of the latest lease that this process has granted to each leader.
    private var grantedUntil: NodeTable<Instant> = NodeTable()
    /// Leases are not stored. Those that the previous process granted may hold until this time.
    private var inheritedUntil: Instant = .zero
    private var heldAccepts: [(accept: Accept, dueAt: Instant)] = []
    /// When the first of `heldAccepts` is due.
    private(set) var nextVoteAt: Instant?

    package let link: ReplicatorLink

    init(_ link: ReplicatorLink, _ settings: ReplicatorSettings) {
        self.link = link
        usesLeases = settings.alwaysUsesLeases
    }

    /// The round that a read which begins now has to wait for; the latest that was asked; the latest that any member has confirmed.
    package var nextRound: UInt64 { readRounds.next }
    package var askedRound: UInt64 { readRounds.asked }
    package var heardRound: UInt64 { readRounds.heard }
    var roundsForReads: UInt64 { readRounds.askedForReads }
    package var isRoundDue: Bool { readRounds.isDue }

    package func setClock(_ read: @escaping () -> Instant) { clock = read }
    package func noteRestart(at time: Instant) { inheritedUntil = time + settings.leaseTime }

    /// Asks the node in the next round, even if it has granted a lease.
    package func wantAnswer(from node: NodeID) { readRounds.wantSignOfLife(of: node) }

    func wantForReadReplica() {
        readRounds.beginQuestion()
        for peer in replicator.peers.all where peer.isConnected && !peer.isReader { readRounds.want(peer) }
    }

    // MARK: At the leader

    /// Confirms the round that was just asked by the leases that hold, and asks the other members.
    private func confirmByLeases() {
        // Every read of the round has arrived by now.
        let time: Instant = clock()
        let round: UInt64 = readRounds.asked
        for peer in readRounds.addressees {
            guard let node = peer.member?.node, peer.isConnected else { continue }
            let isLeased: Bool = peer.lease.holds(at: time)
            if isLeased { _ = readRounds.hear(round, from: peer) }
            if peer.lease.needsRenewal(at: time) {
                peer.lease.noteRequest(round, at: time)
                send(.leaseRequest(round: round), to: node)
            } else if !isLeased {
                send(.confirmRequest(round: round), to: node)
            }
        }
    }

    private var usableLeaseTime: Duration { has(.leaseWithoutMargin) ? settings.leaseTime : settings.leaseTime * 9 / 10 }

    /// Whether a read of the shard that came at `time` would rest on the lease of `member`. For the simulator.
    package func countsOnLease(of member: Member, in shard: ShardID, at time: Instant) -> Bool {
        let replica: Replica = replica(shard)
        guard usesLeases, !replica.isSealed, let flow = replica.leadership?.flow(to: member) else { return false }
        return flow.isDeclared && flow.peer.lease.holds(at: time)
    }

    // MARK: At a member

    func onLeaseRequest(_ round: UInt64, from node: NodeID) {
        grantedUntil[node] = clock() + settings.leaseTime
        send(.confirmation(round: round), to: node)
    }

    /// When a shard that is sealed now will be free of leases.
    func endOfLeases(on replica: Replica) -> Instant {
        guard let leader = replica.primary, !has(.acceptDuringLease) else { return .zero }
        return grantedUntil[leader.node] ?? .zero
    }

    /// A leader that proposes its own successor has sealed the shard before, so that proposal never waits.
    /// - Returns: true if `accept` has to wait for a lease; `releaseHeldAccepts` then retries it.
    func holdForLease(_ accept: Accept, of replica: Replica) -> Bool {
        guard replica.primary != me, replica.primary != accept.ballot.proposer else { return false }
        let end: Instant = max(replica.acceptor.leasedUntil, inheritedUntil)
        guard now < end else { return false }
        heldAccepts.append((accept, end))
        nextVoteAt = min(nextVoteAt ?? end, end)
        return true
    }

    func takeDueAccepts() -> [Accept] {
        let due: [Accept] = heldAccepts.filter { $0.dueAt <= now }.map(\.accept)
        heldAccepts.removeAll { $0.dueAt <= now }
        nextVoteAt = heldAccepts.lazy.map(\.dueAt).min()
        return due
    }

    /// Whether a majority has confirmed a round that began less than `asyncLagMax` ago. No later epoch was decided before that
    /// round.
    package func isInContact(_ leadership: Leadership, of replica: Replica, countsStopping: Bool) -> Bool {
        var count: Int = 1
        for flow in leadership.flows where flow.isDeclared && flow.isMember && flow.peer.contact.holds(at: now) {
            if countsStopping || !flow.peer.isStopping { count += 1 }
        }
        return count > replica.memberCount / 2
    }

    /// Asks the shard's members at the end of the turn whether this node still leads.
    package func want(for replica: Replica) {
        guard readRounds.begin(of: replicator.peers.confirmingCount), let leadership = replica.leadership else { return }
        for flow in leadership.flows where flow.isDeclared && !flow.isReader { readRounds.want(flow.peer) }
    }

    /// Sends one request to each peer, for all reads of the turn and for all shards that are about to lose a member.
    package func ask() {
        let unheard: [NodeID] = readRounds.takeUnheard()
        for node in unheard { readRounds.want(replicator.knownPeer(node)) }
        readRounds.ask()
        // A lease is no sign of life.
        if usesLeases, unheard.isEmpty {
            confirmByLeases()
        } else {
            for peer in readRounds.addressees {
                if let node = peer.member?.node { send(.confirmRequest(round: readRounds.asked), to: node) }
            }
        }
    }

    func onConfirmation(_ round: UInt64, from node: NodeID) {
        if let peer = replicator.peers[node] {
            if usesLeases { peer.lease.onConfirmation(round, usableFor: usableLeaseTime) }
            peer.contact.onConfirmation(round, usableFor: settings.asyncLagMax)
            if readRounds.hear(round, from: peer) { delegate?.onConfirmationsChanged() }
        }
    }

    package func isConfirmed(_ round: UInt64, _ replica: Replica, _ leadership: Leadership) -> Bool {
        guard replica.isComplete else { return false }
        if has(.readWithoutConfirmation) { return true }
        var confirmed = 1
        for flow in leadership.flows where flow.isDeclared && flow.isMember && flow.peer.confirmedRound >= round {
            confirmed += 1
        }
        return confirmed > replica.memberCount / 2
    }

    /// Asks the peer again before its last confirmation gets too old for `isInContact`.
    package func keepContact(with peer: PeerConnection) {
        guard peer.isConnected, !peer.isReader, peer.contact.needsRenewal(at: now), let node = peer.member?.node else { return }
        peer.contact.noteRequest(nextRound, at: now)
        wantAnswer(from: node)
    }
}

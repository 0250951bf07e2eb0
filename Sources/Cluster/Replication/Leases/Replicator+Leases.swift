import TorcBase
import TorcModel
import TorcWire

/// Read leases: a member that confirms a leader also promises not to vote for its successor for `leaseTime`. While the promise
/// lasts, it stands in for the member's confirmation, and reads need no message.
///
/// Invariant: no member accepts a successor of a configuration while its leader may count on that member's lease. Leases are per node,
/// so the member fixes the end for a slot when it seals it: the leader hears of the seal before any later confirmation, and stops
/// counting that member for that slot.
///
/// This rests on the rates of two monotonic clocks differing by less than a tenth. Writes never rest on it.
///
/// Source: Gray and Cheriton, Leases, 1989.
extension Replicator {
    // MARK: At the leader

    /// Confirms the round that was just asked by the leases that hold, and asks the other members.
    func confirmByLeases() {
        // Every read of the round has arrived by now.
        let time: Instant = leases.clock()
        let round: UInt64 = readRounds.asked
        for peer in readRounds.addressees {
            guard let node = peer.member?.node, peer.isConnected else { continue }
            let isLeased: Bool = peer.lease.holds(at: time)
            if isLeased { _ = readRounds.hear(round, from: peer) }
            if peer.lease.needsRenewal(at: time), features(node).contains(.leases) {
                peer.lease.noteRequest(round, at: time)
                send(.leaseRequest(round: round), to: node)
            } else if !isLeased {
                send(.confirmRequest(round: round), to: node)
            }
        }
    }

    var usableLeaseTime: Duration { has(.leaseWithoutMargin) ? settings.leaseTime : settings.leaseTime * 9 / 10 }

    /// Whether a read of the slot that came at `time` would rest on the lease of `member`. For the simulator.
    package func countsOnLease(of member: Member, in slot: Slot, at time: Instant) -> Bool {
        let replica: Replica = replica(slot)
        guard leases.isOn, !replica.isSealed, let flow = replica.leadership?.flow(to: member) else { return false }
        return flow.isDeclared && flow.peer.lease.holds(at: time)
    }

    // MARK: At a member

    func onLeaseRequest(_ round: UInt64, from node: NodeID) {
        leases.grant(to: node)
        send(.confirmation(round: round), to: node)
    }

    /// When a slot that is sealed now will be free of leases.
    func endOfLeases(on replica: Replica) -> Instant {
        guard let leader = replica.primary, !has(.acceptDuringLease) else { return .zero }
        return leases.end(for: leader.node)
    }

    /// A leader that proposes its own successor has sealed the slot before, so that proposal never waits.
    /// - Returns: true if `accept` has to wait for a lease; it is then taken up again by `releaseHeldAccepts`.
    func holdForLease(_ accept: Accept, of replica: Replica) -> Bool {
        guard replica.primary != me, replica.primary != accept.ballot.proposer else { return false }
        let end: Instant = max(replica.acceptor.leasedUntil, leases.inheritedUntil)
        guard now < end else { return false }
        leases.hold(accept, until: end)
        return true
    }

    func releaseHeldAccepts() {
        for accept in leases.takeDue(now: now) where accept.epoch == replica(accept.slot).epoch {
            onAccept(accept, from: accept.ballot.proposer.node)
        }
    }
}

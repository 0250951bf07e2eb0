import TorcModel

/// Which peers this node hears, and whether they are enough to serve clients.
///
/// A node is cut off if the members that it hears are a majority of no slot; or if they are a minority of the ring and a majority
/// of less than half of the slots. So the survivor of two nodes with one copy of each key keeps serving its half.
///
/// Invariant: a node calls itself cut off only after it has been running in that state for `failoverAfter`. Neither a failover
/// nor a pause of the node itself is enough.
extension RingNode {
    /// By then gossip has usually found out whether a silent node is dead.
    private static let brokenLinkSilenceMin: Duration = .seconds(5)

    /// Nil: this node is not cut off.
    package var isolation: Isolation? { coordinator.isolation }

    /// Why balancers should send no clients to this node, although it may hold all its slots; nil: they may.
    package var outage: String? {
        if let isolation {
            // A reader is there for reads at `one`, which it answers until its copy is too old.
            if let lag = replicator.lag, let lagMax = settings.replication.readerLagMax, lag <= lagMax { return nil }
            return isolation.reason
        }
        let slots = replicator.configuredReplicas
        let isLost = slots.contains { _ in true } && slots.allSatisfy { $0.configuration.map(replicator.hasLostMajority) ?? true }
        return isLost ? "every slot has lost its majority; see REPAIR" : nil
    }

    /// The living nodes to which this one has no direct link, each with the node that relays their traffic, if one does.
    package var brokenLinks: [(peer: NodeID, relay: NodeID?)] {
        peersToReach.compactMap { node in
            if let link = router.relayed[node] { return (node, link.relay) }
            let isBroken =
                reach.silence(of: node, now: now) >= Self.brokenLinkSilenceMin && liveness(of: node) == .alive
            return isBroken ? (node, nil) : nil
        }
    }

    var reachWarnings: [String] {
        if let isolation { return ["\(isolation.reason); start them, or check the network"] }
        return brokenLinks.map { peer, relay in
            let route = relay.map { "their traffic goes through \($0)" } ?? "no other node relays their traffic"
            return "\(me) and \(peer) do not reach each other, and \(route); check the network between them"
        }
    }

    /// Every tick.
    func watchReach() {
        guard settings.watchesReach, isInRing else { return }
        tendRelayedLinks()
        let quiet = peersToReach.filter(isQuiet)
        offerRelayedLinks(to: quiet)
        let candidate = isolation(without: quiet)
        let duration = reach.onTick(hasMajority: candidate == nil, now: now)
        setIsolation(duration >= max(replicator.silenceAllowed, Self.quietMax) ? candidate : nil)
    }

    /// A link has opened: clients need not wait for the next tick to be served again.
    func reviewIsolation() {
        if isolation != nil { setIsolation(isolation(without: peersToReach.filter(isQuiet))) }
    }

    func isQuiet(_ node: NodeID) -> Bool {
        let linkSilence = router.relayed[node].map { now.since($0.lastHeard) } ?? host.silence(of: node)
        return reach.silence(of: node, linkSilence: linkSilence, now: now) >= Self.quietMax
    }

    private var peersToReach: [NodeID] { ring.records.filter { $0.node != me && $0.status != .gone }.map(\.node) }

    private func isolation(without quiet: [NodeID]) -> Isolation? {
        guard !quiet.isEmpty, phase != .left else { return nil }
        let members = ring.records.filter { !$0.isReader && ($0.status == .active || $0.status == .leaving) }.map(\.node)
        let heard = members.count { !quiet.contains($0) }
        guard heard < members.count, 2 * heard <= members.count else { return nil }
        let isolation = Isolation(unheard: quiet.filter { ring.record(of: $0)?.isReader == false }.sorted())
        let isCutOff = reach.isCutOff(isolation, now: now) { [replicator] in
            var (slots, served) = (0, 0)
            for replica in replicator.configuredReplicas {
                slots += 1
                if replica.configuration.map(isolation.leavesMajority) == true { served += 1 }
            }
            return served == 0 || 2 * heard < members.count && 2 * served < slots
        }
        return isCutOff ? isolation : nil
    }

    private func setIsolation(_ new: Isolation?) {
        let wasCutOff = isolation != nil
        coordinator.isolation = new
        if let new, !wasCutOff { host.note(.warning(new.reason)) }
        if new == nil, wasCutOff { host.note(.info("this node reaches a majority again")) }
        if new != nil { coordinator.giveUpUnreachable() }
    }
}

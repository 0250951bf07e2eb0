import TorcControl
import TorcCoordination
import TorcModel
import TorcReplication

/// Which peers this node hears, and whether they are enough to serve clients.
///
/// A node is cut off if the members that it hears are a majority of no slot; or if they are a minority of the ring and a majority
/// of less than half of the slots. So the survivor of two nodes with one copy of each key keeps serving its half.
///
/// Invariant: a node calls itself cut off only after it has been running in that state for `failoverAfter`. Neither a failover
/// nor a pause of the node itself is enough.
final class Connectivity {
    /// By then gossip has usually found out whether a silent node is dead.
    private static let brokenLinkSilenceMin: Duration = .seconds(5)

    private unowned let local: any LocalNode
    private let reach: ReachWatch
    private let relays: Relays
    private let replicator: Replicator
    private let coordinator: Coordinator

    init(_ local: any LocalNode, reach: ReachWatch, relays: Relays, replicator: Replicator, coordinator: Coordinator) {
        (self.local, self.reach, self.relays, self.replicator, self.coordinator) = (local, reach, relays, replicator, coordinator)
    }

    /// Nil: this node is not cut off.
    private var isolation: Isolation? { coordinator.isolation }

    /// Why balancers should send no clients to this node, although it may hold all its slots; nil: they may.
    var outage: String? {
        if let isolation {
            // A reader is there for reads at `one`, which it answers until its copy is too old.
            if let lag = replicator.readReplicas.lag, let lagMax = replicator.settings.readerLagMax, lag <= lagMax { return nil }
            return isolation.reason
        }
        let slots = replicator.configuredReplicas
        let isLost =
            slots.contains { _ in true } && slots.allSatisfy { $0.configuration.map(replicator.forced.hasLostMajority) ?? true }
        return isLost ? "every slot has lost its majority; see REPAIR" : nil
    }

    /// The living nodes to which this one has no direct link, each with the node that relays their traffic, if one does.
    var brokenLinks: [(peer: NodeID, relay: NodeID?)] {
        peersToReach.compactMap { node in
            if let link = relays.link(to: node) { return (node, link.relay) }
            let isBroken =
                reach.silence(of: node, now: local.now) >= Self.brokenLinkSilenceMin && local.liveness(of: node) == .alive
            return isBroken ? (node, nil) : nil
        }
    }

    var warnings: [String] {
        if let isolation { return ["\(isolation.reason); \(isolation.advice)"] }
        return brokenLinks.map { peer, relay in
            let route = relay.map { "their traffic goes through \($0)" } ?? "no other node relays their traffic"
            return "\(local.me) and \(peer) do not reach each other, and \(route); check the network between them"
        }
    }

    /// The longest time for which any peer has been silent. A peer without a link counts as silent.
    var longestSilence: Duration { peersToReach.reduce(.zero) { max($0, linkSilence(of: $1)) } }

    func peers(silentFor span: Duration) -> [NodeID] { peersToReach.filter { linkSilence(of: $0) >= span } }

    private func linkSilence(of node: NodeID) -> Duration { replicator.silence(of: node) ?? Self.brokenLinkSilenceMin }

    func onTick(hasLeft: Bool) {
        relays.onTick()
        let quiet = peersToReach.filter(relays.isQuiet)
        relays.offerLinks(to: quiet)
        let candidate = hasLeft ? nil : isolation(without: quiet)
        let duration = reach.onTick(hasMajority: candidate == nil, now: local.now)
        setIsolation(duration >= max(replicator.silenceAllowed, ReachWatch.quietMax) ? candidate : nil)
    }

    /// A link has opened: clients need not wait for the next tick to be served again.
    func onLinkOpened(hasLeft: Bool) {
        if isolation != nil { setIsolation(hasLeft ? nil : isolation(without: peersToReach.filter(relays.isQuiet))) }
    }

    /// The node stays cut off until it is restarted.
    func onClaim(_ claim: Isolation.Claim) { setIsolation(Isolation(unheard: [], claim: claim)) }

    private var peersToReach: [NodeID] { local.ring.records.filter { $0.node != local.me && $0.status != .gone }.map(\.node) }

    private func isolation(without quiet: [NodeID]) -> Isolation? {
        guard !quiet.isEmpty else { return nil }
        let members = local.ring.records.filter { !$0.isReader && ($0.status == .active || $0.status == .leaving) }.map(\.node)
        let heard = members.count { !quiet.contains($0) }
        guard heard < members.count, 2 * heard <= members.count else { return nil }
        let isolation = Isolation(unheard: quiet.filter { local.ring.record(of: $0)?.isReader == false }.sorted())
        let isCutOff = reach.isCutOff(isolation, now: local.now) { [replicator] in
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
        guard isolation?.claim == nil else { return }
        let wasCutOff = isolation != nil
        coordinator.isolation = new
        if let new, !wasCutOff { local.note(.warning(new.claim == nil ? new.reason : "\(new.reason); \(new.advice)")) }
        if new == nil, wasCutOff { local.note(.info("this node reaches a majority again")) }
        if new != nil { coordinator.giveUpUnreachable() }
    }
}

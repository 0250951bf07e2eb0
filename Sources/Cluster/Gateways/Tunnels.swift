import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// A gateway's links to the other gateways. They carry what nodes tell each other about clients: subscriptions and published
/// messages, users, and commands such as CLIENT LIST.
///
/// Invariant: a tunnel is open as long as some node has a link to both ends, so the failure of one node loses nothing in it.
final class Tunnels: Outbox {
    private var tunnels: NodeTable<Tunnel> = NodeTable()
    /// Tunnels that may have something to send at the end of the turn.
    private var due: [Tunnel] = []
    /// The highest generation that any tunnel has had.
    private var lastGeneration: UInt64 = 0

    private unowned let local: any LinkEndpoint
    private unowned let router: LinkRouter

    init(_ local: any LinkEndpoint, router: LinkRouter) { (self.local, self.router) = (local, router) }

    var isAnyDue: Bool { !due.isEmpty }

    func silence(of gateway: NodeID) -> Duration? { tunnels[gateway]?.silence(now: local.now) }

    func unsentBytes(to gateway: NodeID) -> Int { tunnels[gateway]?.unacknowledgedBytes ?? 0 }

    func send(_ message: PeerMessage, to gateway: NodeID) {
        guard let tunnel = tunnels[gateway] else { return assertionFailure("routed to a closed tunnel") }
        tunnel.send(message)
        markDue(tunnel)
    }

    /// - Returns: true if that opened a tunnel.
    func addRoute(to gateway: NodeID, through node: NodeID) -> Bool {
        guard gateway != local.me, local.ring.record(of: gateway) == nil else { return false }
        tunnels[gateway]?.addRoute(node)
        guard tunnels[gateway] == nil, !local.isLinked(gateway), local.linkedGateways.count < Limits.gatewaysMax else {
            return false
        }
        open(to: gateway, generation: nil, routes: [node])
        return true
    }

    func removeRoute(to gateway: NodeID, through node: NodeID) {
        guard let tunnel = tunnels[gateway] else { return }
        tunnel.removeRoute(node, now: local.now, resends: !local.has(.neverResendInTunnels))
        if tunnel.routes.isEmpty { close(tunnel) } else { markDue(tunnel) }
    }

    func onLinkClosed(with node: NodeID) {
        for gateway in tunnels.sortedNodes { removeRoute(to: gateway, through: node) }
    }

    func onSegment(_ segment: TunnelSegment, through node: NodeID) {
        guard segment.destination == local.me, let tunnel = tunnels[segment.source] else { return }
        lastGeneration = max(lastGeneration, segment.generation)
        markDue(tunnel)
        switch tunnel.onSegment(segment, through: node, now: local.now) {
        case .messages(let messages):
            for message in messages where message.isAllowedInTunnel { local.receive(message, from: tunnel.peer) }
        case .restarted:
            close(tunnel)
            open(to: tunnel.peer, generation: segment.generation, routes: tunnel.routes)
            onSegment(segment, through: node)
        case .broken:
            close(tunnel)
            open(to: tunnel.peer, generation: nil, routes: tunnel.routes)
        }
    }

    func onTick(isQuiet: (NodeID) -> Bool) {
        guard !local.has(.neverResendInTunnels) else { return }
        for tunnel in tunnels.values where tunnel.replaceSilentRoute(now: local.now, isQuiet: isQuiet) { markDue(tunnel) }
    }

    func flush() {
        guard isAnyDue else { return }
        for tunnel in exchange(&due, with: []) where tunnels[tunnel.peer] === tunnel {
            tunnel.isDue = false
            tunnel.flush(now: local.now) { local.send(.gateway(.segment($0)), to: $1) }
        }
    }

    private func markDue(_ tunnel: Tunnel) {
        if !exchange(&tunnel.isDue, with: true) { due.append(tunnel) }
    }

    /// - Parameter generation: nil for a new one.
    private func open(to peer: NodeID, generation: UInt64?, routes: [NodeID]) {
        assert(tunnels[peer] == nil && !routes.isEmpty)
        if generation == nil { lastGeneration &+= 1 }
        tunnels[peer] = Tunnel(from: local.me, to: peer, generation: generation ?? lastGeneration, routes: routes)
        router.route(peer, through: self)
        local.openLink(throughTunnelTo: peer)
    }

    private func close(_ tunnel: Tunnel) {
        local.closeLink(with: tunnel.peer)
        tunnels[tunnel.peer] = nil
        router.route(tunnel.peer, through: nil)
    }
}

extension PeerMessage {
    fileprivate var isAllowedInTunnel: Bool {
        switch self {
        case .channels, .users, .settings, .question(_, .command), .answer: true
        default: false
        }
    }
}

import TorcBase
import TorcModel
import TorcWire

/// A gateway's links to the other gateways. They carry what nodes tell each other about clients: subscriptions and published
/// messages, users, and commands such as CLIENT LIST.
///
/// Invariant: a tunnel is open as long as some node has a link to both ends, so the failure of one node loses nothing in it.
extension RingNode {
    func addRoute(to gateway: NodeID, through node: NodeID) {
        guard gateway != me, ring.record(of: gateway) == nil else { return }
        if let tunnel = router.tunnels[gateway] { return tunnel.addRoute(node) }
        guard !links.contains(gateway), linkedGateways.count < Limits.gatewaysMax else { return }
        openTunnel(to: gateway, generation: nil, routes: [node])
        if !isInRing { channels.expect(gateway) }
    }

    func removeRoute(to gateway: NodeID, through node: NodeID) {
        guard let tunnel = router.tunnels[gateway] else { return }
        tunnel.removeRoute(node, now: now, resends: !replicator.has(.neverResendInTunnels))
        if tunnel.routes.isEmpty { close(tunnel) } else { router.markDue(tunnel) }
    }

    /// The link to `node` has closed.
    func removeRoutes(through node: NodeID) {
        for gateway in router.tunnels.sortedNodes { removeRoute(to: gateway, through: node) }
    }

    func onSegment(_ segment: TunnelSegment, through node: NodeID) {
        guard segment.destination == me, let tunnel = router.tunnels[segment.source] else { return }
        let highest: UInt64 = max(gateway?.lastGeneration ?? 0, segment.generation)
        gateway?.lastGeneration = highest
        router.markDue(tunnel)
        switch tunnel.onSegment(segment, through: node, now: now) {
        case .messages(let messages):
            for message in messages where message.isAllowedInTunnel { receive(message, from: tunnel.peer) }
        case .restarted:
            close(tunnel)
            openTunnel(to: tunnel.peer, generation: segment.generation, routes: tunnel.routes)
            onSegment(segment, through: node)
        case .broken:
            close(tunnel)
            openTunnel(to: tunnel.peer, generation: nil, routes: tunnel.routes)
        }
    }

    /// Every tick.
    func tendTunnels() {
        guard !replicator.has(.neverResendInTunnels) else { return }
        for tunnel in router.tunnels.values
        where tunnel.replaceSilentRoute(now: now, isQuiet: { reach.silence(of: $0, now: now) >= Self.quietMax }) {
            router.markDue(tunnel)
        }
    }

    /// At the end of a turn.
    func flushTunnels() {
        for tunnel in router.takeDueTunnels() { tunnel.flush(now: now) { send(.gateway(.segment($0)), to: $1) } }
    }

    /// - Parameter generation: nil for a new one.
    private func openTunnel(to peer: NodeID, generation: UInt64?, routes: [NodeID]) {
        if generation == nil { gateway?.lastGeneration &+= 1 }
        router.tunnels[peer] = Tunnel(from: me, to: peer, generation: generation ?? gateway?.lastGeneration ?? 0, routes: routes)
        links.open(to: peer, .ofGateway)
        // Also without users: a first message makes the other end notice a new generation.
        send(users.map { .users(.number($0.number)) } ?? .keepAlive, to: peer)
        channels.onLinkOpened(with: peer, features: .ofGateway)
    }

    private func close(_ tunnel: Tunnel) {
        closeLink(toGateway: tunnel.peer)
        router.tunnels[tunnel.peer] = nil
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

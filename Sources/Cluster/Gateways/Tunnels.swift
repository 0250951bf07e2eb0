import TorcBase
import TorcModel
import TorcWire

/// A gateway's links to the other gateways. They carry what nodes tell each other about clients: subscriptions and published
/// messages, users, and commands such as CLIENT LIST.
///
/// Invariant: a tunnel is open as long as some node has a link to both ends, so the failure of one node loses nothing in it.
final class Tunnels {
    /// The highest generation that any tunnel has had.
    private var lastGeneration: UInt64 = 0

    private unowned let local: any LinkEndpoint
    private unowned let router: LinkRouter

    init(_ local: any LinkEndpoint, router: LinkRouter) { (self.local, self.router) = (local, router) }

    private func stream(to gateway: NodeID) -> RelayedStream? { router.stream(to: gateway, as: .tunnel) }

    func silence(of gateway: NodeID) -> Duration? { stream(to: gateway)?.silence(now: local.now) }

    /// - Returns: true if that opened a tunnel.
    func addRoute(to gateway: NodeID, through node: NodeID) -> Bool {
        guard gateway != local.me, local.ring.record(of: gateway) == nil else { return false }
        stream(to: gateway)?.addRoute(node)
        guard stream(to: gateway) == nil, !local.isLinked(gateway), local.linkedGateways.count < Limits.gatewaysMax else {
            return false
        }
        open(to: gateway, generation: nil, routes: [node])
        return true
    }

    func removeRoute(to gateway: NodeID, through node: NodeID) {
        guard let tunnel = stream(to: gateway) else { return }
        tunnel.removeRoute(node, now: local.now, resends: !local.has(.neverResendInTunnels))
        if tunnel.routes.isEmpty { router.close(tunnel, at: local) } else { router.markDue(tunnel) }
    }

    func onLinkClosed(with node: NodeID) {
        router.forEachStream(as: .tunnel) { removeRoute(to: $0.peer, through: node) }
    }

    func onMessage(_ envelope: RelayMessage, through node: NodeID) {
        guard case .tunnel(let segment) = envelope.body, envelope.destination == local.me,
            let tunnel = stream(to: envelope.source)
        else { return }
        lastGeneration = max(lastGeneration, envelope.link)
        router.markDue(tunnel)
        switch tunnel.onSegment(segment, of: envelope.link, through: node, now: local.now) {
        case .messages(let messages):
            for message in messages where message.isAllowedInTunnel { local.receive(message, from: tunnel.peer) }
        case .restarted:
            router.close(tunnel, at: local)
            open(to: tunnel.peer, generation: envelope.link, routes: tunnel.routes)
            onMessage(envelope, through: node)
        case .broken:
            router.close(tunnel, at: local)
            open(to: tunnel.peer, generation: nil, routes: tunnel.routes)
        }
    }

    func onTick(isQuiet: (NodeID) -> Bool) {
        guard !local.has(.neverResendInTunnels) else { return }
        router.forEachStream(as: .tunnel) { if $0.replaceSilentRoute(now: local.now, isQuiet: isQuiet) { router.markDue($0) } }
    }

    /// - Parameter generation: nil for a new one.
    private func open(to peer: NodeID, generation: UInt64?, routes: [NodeID]) {
        invariant(stream(to: peer) == nil && !routes.isEmpty, "a gateway has one tunnel to a peer, with a route")
        if generation == nil { lastGeneration &+= 1 }
        let generation: UInt64 = generation ?? lastGeneration
        router.open(
            RelayedStream(from: local.me, to: peer, as: .tunnel, generation: generation, routes: routes, now: local.now))
        local.openLink(throughTunnelTo: peer)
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

import TorcModel
import TorcWire

/// The outbox of a node: sends a message over the relayed link to its receiver if there is one, through the tunnel to another
/// gateway, and else over the direct link.
final class LinkRouter: Outbox {
    var relayed: NodeTable<RelayedLink> = NodeTable()
    /// Empty unless this node is a gateway.
    var tunnels: NodeTable<Tunnel> = NodeTable()
    private var dueTunnels: [Tunnel] = []
    /// The host keeps the node alive, not the other way round.
    private unowned let host: any NodeHost

    init(_ host: any NodeHost) { self.host = host }

    func send(_ message: PeerMessage, to node: NodeID) {
        if !tunnels.isEmpty, let tunnel = tunnels[node] {
            tunnel.send(message)
            return markDue(tunnel)
        }
        guard !relayed.isEmpty, let link = relayed[node] else { return host.send(message, to: node) }
        for piece in link.wrap(message) { host.send(.relay(piece), to: link.relay) }
    }

    func unsentBytes(to node: NodeID) -> Int {
        tunnels[node]?.unacknowledgedBytes ?? host.unsentBytes(to: relayed[node]?.relay ?? node)
    }

    var isAnyTunnelDue: Bool { !dueTunnels.isEmpty }

    /// The tunnel may have something to send at the end of the turn.
    func markDue(_ tunnel: Tunnel) {
        if !exchange(&tunnel.isDue, with: true) { dueTunnels.append(tunnel) }
    }

    func takeDueTunnels() -> [Tunnel] {
        for tunnel in dueTunnels { tunnel.isDue = false }
        return exchange(&dueTunnels, with: []).filter { tunnels[$0.peer] === $0 }
    }
}

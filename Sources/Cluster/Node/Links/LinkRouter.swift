import TorcControl
import TorcModel
import TorcReplication
import TorcWire

/// The outbox of a node. A message takes the direct link, unless `Relays` or `Tunnels` carries the peer's traffic through a third node.
///
/// Invariant: a peer has at most one detour.
final class LinkRouter: Outbox {
    private var detours: NodeTable<any Outbox> = NodeTable()
    /// The host keeps the node alive, not the other way round.
    private unowned let host: any NodeHost

    init(_ host: any NodeHost) { self.host = host }

    var hasDetours: Bool { !detours.isEmpty }
    var knownPeers: [NodeID] { detours.sortedNodes }

    /// - Parameter detour: nil for the direct link.
    func route(_ node: NodeID, through detour: (any Outbox)?) { detours[node] = detour }

    func send(_ message: PeerMessage, to node: NodeID) {
        guard hasDetours, let detour = detours[node] else { return host.send(message, to: node) }
        detour.send(message, to: node)
    }

    func unsentBytes(to node: NodeID) -> Int { detours[node]?.unsentBytes(to: node) ?? host.unsentBytes(to: node) }
}

/// The node at the end of a detour. It treats such a link like a direct one.
protocol LinkEndpoint: LocalNode {
    func hello(to node: NodeID?) -> Hello
    func judge(_ hello: Hello) -> Welcome
    func objection(to ring: RingID, of record: RingRecord, _ features: PeerFeatures) -> String?
    func openLink(with record: RingRecord, features: PeerFeatures)
    /// A tunnel has no handshake.
    func openLink(throughTunnelTo gateway: NodeID)
    func closeLink(with node: NodeID)
    func receive(_ message: PeerMessage, from node: NodeID)
    func onPartOfMessage(of bytes: Int, from node: NodeID)
}

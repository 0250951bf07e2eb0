import TorcControl
import TorcCoordination
import TorcModel
import TorcWire

/// How a node of the ring serves the gateways that dial it: it tells them of the ring and of each other, and forwards what they send
/// to each other. `Gateway` is the other side.
///
/// Invariants:
/// - A gateway has no ring record. It counts in no majority, clock, history or placement, and nothing that it says changes a
///   slot's configuration.
/// - All that a node knows of a gateway goes when their link closes.
final class GatewayHub {
    /// A gateway that does not read is sent no more segments of others. They send them again later.
    private static let segmentBacklogMax: Int = 8 * 1024 * 1024

    /// The ring's gateways, as this node has heard of them before it enters the ring.
    private var announced: [NodeID] = []
    private unowned let local: any LocalNode
    private let router: LinkRouter

    init(_ local: any LocalNode, router: LinkRouter) { (self.local, self.router) = (local, router) }

    /// The records come last: with them the gateway knows everything that it needs to serve.
    func welcome(_ gateway: NodeID) {
        let others: [NodeID] = local.linkedGateways.filter { $0 != gateway }
        local.send(.gateway(.arrived(others)), to: gateway)
        local.send(.gateway(.records(local.ring.records)), to: gateway)
        for other in others { local.send(.gateway(.arrived([gateway])), to: other) }
    }

    func broadcast(_ message: GatewayMessage) {
        for gateway in local.linkedGateways { local.send(.gateway(message), to: gateway) }
    }

    /// Among the first messages on a link between two nodes of the ring, so that one that is starting knows whom to expect.
    func announceGateways(to node: NodeID) {
        if !local.linkedGateways.isEmpty { local.send(.gateway(.arrived(local.linkedGateways)), to: node) }
    }

    /// This node has entered the ring, and the gateways are about to dial it. Its publishers and subscribers wait for them.
    func expectGateways(in channels: ChannelRouter) {
        for gateway in exchange(&announced, with: []) where !local.has(.publishBeforeGatewaysLink) { channels.expect(gateway) }
    }

    func onMessage(_ message: GatewayMessage) {
        if case .arrived(let gateways) = message, !local.isInRing { announced = gateways }
    }

    /// Passes on a segment of a tunnel.
    func forward(_ message: RelayMessage, from gateway: NodeID) {
        guard message.source == gateway, local.linkedGateways.contains(message.destination),
            router.unsentBytes(to: message.destination) < Self.segmentBacklogMax
        else { return }
        local.send(.relay(message), to: message.destination)
    }
}

extension PeerMessage {
    /// Whether a gateway may send it. Anything else from a gateway is dropped.
    var isAllowedFromGateway: Bool {
        switch self {
        case .keepAlive, .request, .requests, .waiter, .awaited, .configurationDigest, .channels, .users, .settings, .question,
            .answer, .statusRequest, .clockQuestion, .relay, .withdraw, .withdrawalsSent, .resentWrites:
            true
        default: false
        }
    }
}

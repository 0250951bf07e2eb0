import TorcBase
import TorcModel
import TorcWire

/// How a node of the ring serves the gateways that dial it: it tells them of the ring, carries out their requests, and forwards
/// what they send to each other. `RingNode+AsGateway` is the other side.
///
/// Invariants:
/// - A gateway has no ring record. It counts in no majority, clock, history or placement, and nothing that it says changes a
///   slot's configuration.
/// - All that a node knows of a gateway goes when their link closes.
extension RingNode {
    /// A gateway that does not read is sent no more segments of others. They send them again later.
    private static let segmentBacklogMax: Int = 8 * 1024 * 1024

    /// The gateways with a link to this node, sorted. At a gateway, those at the end of a tunnel.
    package var linkedGateways: [NodeID] { links.gateways }

    // MARK: Links

    func judge(gateway hello: Hello) -> Welcome {
        guard let ringID, let membership, phase != .left else { return .refused(reason: "it is in no ring yet", isFinal: false) }
        var rules: HandshakeRules = HandshakeRules(own: membership.ownRecord, ring: ringID, replicas: replicas)
        rules.level = sharedSettings?.level ?? .one
        let others: Int = linkedGateways.count { $0 != hello.record.node }
        if let objection = rules.objection(toGateway: hello, namesake: ring.record(of: hello.record.node), others: others) {
            return .refused(reason: objection.reason, isFinal: objection.isFinal)
        }
        return .accepted(ring: ringID, replicas: UInt8(clamping: replicas), record: membership.ownRecord)
    }

    func openLink(toGateway record: RingRecord, _ features: PeerFeatures) {
        let gateway: NodeID = record.node
        let others: [NodeID] = linkedGateways
        links.open(to: gateway, features)
        // The records come last: with them the gateway knows everything that it needs to serve.
        introduceUsers(to: gateway)
        tellSettings(to: gateway)
        send(.gateway(.arrived(others)), to: gateway)
        send(.gateway(.records(ring.records)), to: gateway)
        for other in others { send(.gateway(.arrived([gateway])), to: other) }
        replicator.onSessionOpened(withGateway: record.member)
        channels.onLinkOpened(with: gateway, features: .ofGateway)
    }

    func closeLink(toGateway gateway: NodeID) {
        links.close(to: gateway)
        knownUsers.numbers[gateway] = nil
        surveys.forget(gateway)
        replicator.onSessionClosed(withGateway: gateway)
        channels.onLinkClosed(with: gateway)
        if !settings.isGateway { tellGateways(.departed(gateway)) }
    }

    func tellGateways(_ message: GatewayMessage) {
        for gateway in linkedGateways { send(.gateway(message), to: gateway) }
    }

    /// Among the first messages on a link between two nodes of the ring, so that one that is starting knows whom to expect.
    func introduceGateways(to node: NodeID) {
        if !linkedGateways.isEmpty, features(of: node).contains(.gateways) { send(.gateway(.arrived(linkedGateways)), to: node) }
    }

    /// This node has entered the ring, and the gateways are about to dial it. Its publishers and subscribers wait for them.
    func expectGateways() {
        for gateway in exchange(&announcedGateways, with: []) where !replicator.has(.publishBeforeGatewaysLink) {
            channels.expect(gateway)
        }
    }

    // MARK: Messages

    func onGatewayMessage(_ message: GatewayMessage, from node: NodeID) {
        guard !settings.isGateway else { return onMessageAsGateway(message, from: node) }
        switch message {
        case .arrived(let gateways) where membership == nil: announcedGateways = gateways
        case .segment(let segment) where segment.source == node && links.isGateway(segment.destination):
            if router.unsentBytes(to: segment.destination) < Self.segmentBacklogMax {
                send(.gateway(message), to: segment.destination)
            }
        case .records, .arrived, .departed, .segment: break
        }
    }

    /// Every place that still holds something about a node that is neither in the ring nor linked. For tests of the second invariant.
    package var tracesOfStrangers: [String] {
        let tables: [(name: String, nodes: [NodeID])] = [
            ("links", links.everLinked), ("peers", replicator.peers.known), ("users", knownUsers.numbers.sortedNodes),
            ("disks", disks.nodes), ("clocks", ownClock.nodes), ("offers", offers.accepted.sortedNodes),
            ("relayed links", router.relayed.sortedNodes), ("tunnels", router.tunnels.sortedNodes), ("channels", channels.nodes),
        ]
        return tables.flatMap { name, nodes in
            nodes.filter { ring.record(of: $0) == nil && !links.contains($0) }.map { "\($0) in \(name)" }
        }
    }
}

extension PeerMessage {
    /// Whether a gateway may send it. Anything else from a gateway is dropped.
    var isAllowedFromGateway: Bool {
        switch self {
        case .keepAlive, .request, .requests, .waiter, .awaited, .configurationDigests, .channels, .users, .settings, .question,
            .answer, .statusRequest, .clockQuestion, .gateway(.segment):
            true
        default: false
        }
    }
}

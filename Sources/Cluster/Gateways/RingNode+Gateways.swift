import TorcModel
import TorcWire

/// Wires links that have a gateway at either end (`GatewayHub`, `Gateway`).
extension RingNode {
    func openLink(toGateway record: RingRecord) {
        links.open(to: record.node, isGateway: true)
        replicatedUsers.onLinkOpened(with: record.node)
        replicatedSettings.send(to: record.node)
        hub.welcome(record.node)
        replicator.onSessionOpened(withGateway: record.member)
        channels.onLinkOpened(with: record.node, isGateway: true)
    }

    func openLink(throughTunnelTo gateway: NodeID) {
        links.open(to: gateway, isGateway: true)
        // Also without users: a first message makes the other end notice a new generation.
        send(users.map { .users(.number($0.number)) } ?? .keepAlive, to: gateway)
        channels.onLinkOpened(with: gateway, isGateway: true)
    }

    func closeLink(toGateway gateway: NodeID, silentProcess: UInt64?) {
        links.close(to: gateway)
        replicatedUsers.forget(gateway)
        surveys.onLinkClosed(with: gateway)
        replicator.onSessionClosed(withGateway: gateway)
        channels.onLinkClosed(with: gateway, silentProcess: silentProcess)
        if !settings.isGateway { hub.broadcast(.departed(gateway)) }
    }

    func onGatewayMessage(_ message: GatewayMessage, from node: NodeID) {
        guard let tunnels = gateway?.tunnels else { return hub.onMessage(message) }
        switch message {
        case .records(let records): learn(records)
        case .arrived(let gateways):
            for other in gateways where tunnels.addRoute(to: other, through: node) && !isInRing { channels.expect(other) }
        case .departed(let other): tunnels.removeRoute(to: other, through: node)
        }
    }

    func onTunnelMessage(_ message: RelayMessage, from node: NodeID) {
        guard message.isOfTunnel else { return }
        if let tunnels = gateway?.tunnels { tunnels.onMessage(message, through: node) } else { hub.forward(message, from: node) }
    }

    /// Every table that still mentions a node that is neither in the ring nor linked. For tests of `GatewayHub`'s invariants.
    package var tracesOfStrangers: [String] {
        let tables: [(name: String, nodes: [NodeID])] = [
            ("peers", replicator.peers.known), ("users", replicatedUsers.knownPeers),
            ("disks", diskGuard.knownPeers), ("clocks", ownClock.nodes), ("relays", relays.knownPeers),
            ("detours", router.knownPeers), ("channels", channels.nodes),
        ]
        return tables.flatMap { name, nodes in
            nodes.filter { ring.record(of: $0) == nil && !links.contains($0) }.map { "\($0) in \(name)" }
        }
    }

    // MARK: As a gateway

    func openLinkAsGateway(to record: RingRecord) {
        if let absence = gateway?.fatalAbsence {
            host.note(.warning("the ring is in reach again after \(absence.wholeMilliseconds) ms; starting anew"))
            return end(code: RingNode.startsAnew)
        }
        links.open(to: record.node, isGateway: false)
        // The node waits for this number before it answers a command about users.
        if let users { send(.users(.number(users.number)), to: record.node) }
        introduceClock(to: record.node)
        replicator.onSessionOpened(with: record.member, now: now)
        coordinator.onSessionOpened(with: record.node)
        channels.onLinkOpened(with: record.node)
        connectivity.onLinkOpened(hasLeft: false)
    }

    private func learn(_ records: [RingRecord]) {
        let isFirst: Bool = ringID == nil
        if isFirst {
            ringID = joiningRing
            gateway?.onContact()
        }
        for record in records where record.node != me && ring.record(of: record.node).map(record.supersedes) ?? true {
            onRecord(record)
            // A node that has started again should not have to wait for the next retry.
            host.redial(record.node)
            relays.hurryOffer(to: record.node)
            if isFirst, record.status != .gone, record.status != .down { channels.expect(record.node) }
        }
    }

    /// Every tick.
    func tend(_ gateway: Gateway) {
        gateway.onTick()
        guard phase == .joining, gatewayUnreadiness == nil else { return }
        isInRing = true
        isRingDirty = true
        phase = .ready
        onUsers(true)
        host.note(.info("gateway \(me) serves ring \(ringID?.description ?? "") with its \(ring.nodeCount) nodes"))
        host.nodeIsReady(activeNodes: activeCount)
    }

    /// What it still waits for before it serves; nil if nothing.
    var gatewayUnreadiness: String? {
        guard ringID != nil else { return "word of the ring from one of its nodes" }
        guard replicator.configurations.slots.count >= settings.slots?.count ?? Slot.count else {
            return "the leaders of all slots"
        }
        return channels.isExpecting ? "the subscriptions at other nodes" : nil
    }

    /// There is nothing to hand over.
    func stopGateway() {
        host.note(.info("stops"))
        router.flush(now: now)
        end(code: 0)
    }
}

import TorcBase
import TorcModel
import TorcWire

/// This node as a gateway: it holds no data and is not in the ring's records. It dials every node of the ring, learns from them who
/// leads each slot, and coordinates its clients' requests as any node does.
///
///     joining ── knows the ring, every slot, and all subscriptions ──▶ ready ── a signal, or the ring was lost ──▶ over
///
/// Invariant: a gateway never brings old knowledge back into a ring. One that has been out of touch with all nodes starts anew,
/// since the ring may have been restored from a backup in the meantime.
extension RingNode {
    /// Longer than a request lives, and than it takes to count as cut off: by then its clients have been sent away.
    private static let absenceMax: Duration = .seconds(2)
    /// About when gossip would say the same.
    private static let deadAfter: Duration = .seconds(5)

    // MARK: Links to the ring

    func refuseAsGateway(_ hello: Hello) -> Welcome {
        let reason: String =
            hello.record.member == settings.member ? KnownRefusal.itself.rawValue : "it is a gateway: -join a node of the ring"
        return .refused(reason: reason, isFinal: false)
    }

    func openLinkAsGateway(to record: RingRecord, _ features: PeerFeatures) {
        if let contact = gateway?.lastContact, now.since(contact) > Self.absenceMax {
            host.note(.warning("the ring is in reach again after \(now.since(contact).wholeMilliseconds) ms; starting anew"))
            return end(code: RingNode.startsAnew)
        }
        links.open(to: record.node, features)
        // The node waits for this number before it answers a command about users.
        if let users { send(.users(.number(users.number)), to: record.node) }
        introduceClock(to: record.node)
        replicator.onSessionOpened(with: record.member, now: now)
        coordinator.onSessionOpened(with: record.node)
        channels.onLinkOpened(with: record.node)
        reviewIsolation()
    }

    func onMessageAsGateway(_ message: GatewayMessage, from node: NodeID) {
        switch message {
        case .records(let records): learn(records)
        case .arrived(let gateways): for gateway in gateways { addRoute(to: gateway, through: node) }
        case .departed(let gateway): removeRoute(to: gateway, through: node)
        case .segment(let segment): onSegment(segment, through: node)
        }
    }

    private func learn(_ records: [RingRecord]) {
        let isFirst: Bool = ringID == nil
        if isFirst {
            ringID = joiningRing
            gateway?.lastContact = now
        }
        for record in records where record.node != me && record.supersedes(ring.record(of: record.node)) {
            onRecord(record)
            // A node that has started again should not have to wait for the next retry.
            host.redial(record.node)
            offers.made[record.node]?.repeatAt = now
            if isFirst, record.status != .gone, record.status != .down { channels.expect(record.node) }
        }
    }

    /// A gateway takes no part in gossip, and goes by its own links.
    func livenessAsGateway(of node: NodeID) -> Liveness {
        let silence: Duration = reach.silence(of: node, now: now)
        if silence >= Self.deadAfter { return .dead }
        return links.contains(node) && silence < Self.quietMax ? .alive : .suspect
    }

    // MARK: Lifecycle

    /// Every tick.
    func tendGateway() {
        let silence: Duration? = linkedNodes.compactMap(replicator.silence).min()
        // After a pause, what is read may be old, and its links may have closed long ago.
        if let silence, silence < Self.quietMax, !isInRing || !reach.hasJustResumed(now: now) { gateway?.lastContact = now }
        tendTunnels()
        guard phase == .joining, gatewayUnreadiness == nil else { return }
        gateway?.hasEntered = true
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
        flushTunnels()
        end(code: 0)
    }
}

extension RingRecord {
    fileprivate func supersedes(_ other: RingRecord?) -> Bool { other.map { supersedes($0) } ?? true }
}

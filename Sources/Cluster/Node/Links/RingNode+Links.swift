import TorcModel
import TorcWire

/// Open links to other nodes. Of each pair of nodes at most one is open at a time;
/// which of two that cross is kept is for the host to say. The host's inputs are about direct links: a relayed link
/// (`Relays`) may be the open one instead.
extension RingNode {
    /// A handshake succeeded: the link to the node of `record` carries messages from now on.
    package func onLinkOpened(with record: RingRecord, isGateway: Bool) {
        noteActivity()
        relays.onDirectLinkOpened(with: record, isGateway: isGateway)
    }

    func openLink(with record: RingRecord, isGateway: Bool) {
        relays.cancelOffers(with: record.node)
        for name in [record.node.text, record.address.description] { protocolRefusals.forget(name) }
        guard !settings.isGateway else { return openLinkAsGateway(to: record) }
        guard !isGateway else { return openLink(toGateway: record) }
        links.open(to: record.node, isGateway: false)
        replicatedUsers.onLinkOpened(with: record.node)
        hub.announceGateways(to: record.node)
        // Ring records may be sent on a link that is still held, and a node joins on the first that it gets.
        if layout != .sharded || service.parameters.clusterCommands != .auto { replicatedSettings.send(to: record.node) }
        introduceClock(to: record.node)
        heldLinks.hold(record)
        diskGuard.onLinkOpened(with: record)
        connectivity.onLinkOpened(hasLeft: phase == .left)
    }

    func releaseLink(to node: NodeID) {
        guard diskGuard.isCleared(with: node), let link = heldLinks.release(node) else { return }
        takeUpLink(with: link.record)
        for message in link.messages where linkedNodes.contains(node) { receive(message, from: node) }
    }

    private func takeUpLink(with record: RingRecord) {
        // Before the records: by both together a node that joins knows what it is to hold.
        replicatedSettings.send(to: record.node)
        if let membership {
            membership.merge([record], now: now)
            membership.onContact(record.node, now: now)
            carryOutEffects()
            // A node that joins knows nothing to compare.
            let isJoining = record.status == .joining
            if isJoining { sendFoundingPlan(to: record.node) }
            let word = isJoining ? membership.exchangeOfAll() : membership.exchangeOpening()
            send(.records(word), to: record.node)
        }
        replicator.onSessionOpened(with: record.member, now: now)
        coordinator.onSessionOpened(with: record.node)
        channels.onLinkOpened(with: record.node)
    }

    /// Whether there is an open link to `node` on which nothing that counts is said or taken yet.
    package func isHeld(_ node: NodeID) -> Bool { heldLinks.holds(node) }

    /// The open link to `node` ended.
    package func onLinkClosed(with node: NodeID) { relays.onDirectLinkClosed(with: node) }

    func closeLink(with node: NodeID) {
        handle(lateRequests.onLinkClosed(with: node), from: node)
        let silentProcess: UInt64? = silence(of: node) ?? .zero >= ReachWatch.quietMax ? process(of: node) : nil
        guard !links.isGateway(node) else { return closeLink(toGateway: node, silentProcess: silentProcess) }
        links.close(to: node)
        diskGuard.onLinkClosed(with: node)
        _ = heldLinks.release(node)
        addressProblems.forget(node)
        surveys.onLinkClosed(with: node)
        replicator.onSessionClosed(with: node, now: now)
        coordinator.onSessionClosed(with: node)
        channels.onLinkClosed(with: node, silentProcess: silentProcess)
        membership?.onDisconnect(node, now: now)
        relays.onLinkClosed(with: node)
        gateway?.tunnels.onLinkClosed(with: node)
    }

    /// Gateways hear of no lives. The incarnation serves there, although it also rises when a node refutes a suspicion.
    func process(of node: NodeID) -> UInt64 { diskGuard.life(of: node) ?? ring.record(of: node)?.incarnation ?? 0 }

    /// Nobody accepts connections where `node` should be.
    package func onLinkRefused(by node: NodeID) {
        diskGuard.stopAwaiting(node)
        replicator.onRefused(node, now: now)
        channels.stopExpecting(node)
    }

    package func send(_ message: PeerMessage, to node: NodeID) {
        if links.contains(node) { router.send(message, to: node) }
    }

    func announceOwnRecord() {
        guard let membership else { return }
        for node in linkedNodes { send(.records(membership.exchangeOfOwn()), to: node) }
    }
}

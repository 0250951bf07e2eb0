import TorcBase
import TorcModel
import TorcWire

/// Links that run through a third node, where the direct link between two nodes is broken.
///
/// A relayed link takes the place of the direct one and carries everything: requests, replication, wake-ups and published messages.
/// To the rest of the node a change of route is one link that closes and another that opens, so order and deduplication work as
/// they do after any reconnection.
///
///     A ── offer ──▶ relay ──▶ B     A has not heard B for `quietMax`
///     A ◀── relay ◀── accept ── B    if A still has not heard B, it drops the direct link and opens the relayed one
///     A ── data 0 ─▶ relay ──▶ B     B does the same
///
/// Invariants:
/// - Messages of a peer are taken from one link at a time, and never from an earlier one.
/// - A link is given up only for one that has just carried messages both ways. The host keeps dialling the peer, and its new direct
///   link waits as a standby until a message arrives on it.
/// - A relay forwards over direct links only, so nothing travels in circles.
extension RingNode {
    /// Every link carries a keep-alive four or five times a second.
    static let quietMax: Duration = .milliseconds(500)
    private static let keepAliveTicks: Int = 4
    private static let offerInterval: Duration = .milliseconds(200)
    /// Well below the time for which slots remember requests: a request that a relay has held for longer must not arrive.
    private static let relayedSilenceMax: Duration = .seconds(5)
    /// A relay ends relayed links before their data costs it its own link to the receiver.
    private static let forwardingBacklogMax: Int = Limits.peerOutputBytesMax / 4 * 3

    /// The relayed link to `node`; nil: the link is direct, or there is none.
    package func relayedLink(to node: NodeID) -> (id: UInt64, relay: NodeID)? { router.relayed[node].map { ($0.id, $0.relay) } }

    // MARK: Every tick

    func tendRelayedLinks() {
        offers.removeExpired(now: now)
        for node in router.relayed.sortedNodes {
            guard let link = router.relayed[node] else { continue }
            link.idleTicks += 1
            if now.since(link.lastHeard) > Self.relayedSilenceMax {
                end(link)
            } else if link.idleTicks >= Self.keepAliveTicks {
                send(.keepAlive, to: node)
            }
        }
    }

    /// - Parameter quiet: the nodes that have not been heard for `quietMax`.
    func offerRelayedLinks(to quiet: [NodeID]) {
        for node in offers.made.sortedNodes where !quiet.contains(node) { offers.made[node] = nil }
        guard !quiet.isEmpty, !replicator.has(.neverRelay) else { return }
        let candidates = linkedNodes.filter { canForward(to: $0) && !quiet.contains($0) }
        // Writes should not have to wait for a reader.
        let readers = candidates.filter { ring.record(of: $0)?.isReader == true }
        let relays = candidates.filter { !readers.contains($0) } + readers
        guard !relays.isEmpty else { return }
        for node in quiet where now >= offers.made[node]?.repeatAt ?? now { offerLink(to: node, through: relays) }
    }

    private func offerLink(to node: NodeID, through relays: [NodeID]) {
        let current = offers.made[node].flatMap { now.since($0.since) < RelayOffers.lifetime / 2 ? $0 : nil }
        var offer = current ?? RelayOffers.Made(link: offers.newLink(), since: now, repeatAt: now)
        offer.repeatAt = now + (liveness(of: node) == .dead ? RelayOffers.lifetime / 2 : Self.offerInterval)
        let attempt = offers.made[node] == nil ? 0 : offers.attempts[node] ?? 0
        offers.attempts[node] = attempt + 1
        offers.made[node] = offer
        let message = RelayMessage(from: me, to: node, link: offer.link, .offer(hello(to: node)))
        host.send(.relay(message), to: relays[attempt % relays.count])
    }

    private func canForward(to node: NodeID) -> Bool { router.relayed[node] == nil && features(of: node).contains(.relays) }

    // MARK: Messages

    /// - Parameter neighbour: the node at the other end of the direct link on which it came.
    func onRelay(_ message: RelayMessage, from neighbour: NodeID) {
        guard settings.watchesReach else { return }
        guard message.destination == me else { return forward(message, from: neighbour) }
        guard isInRing, message.source != neighbour, message.source != me else { return }
        switch message.body {
        case .offer(let hello): onOffer(message, hello, through: neighbour)
        case .accept(let ring, let record, let features):
            guard let offer = offers.made[message.source], offer.link == message.link, record.node == message.source,
                now.since(offer.since) < RelayOffers.lifetime, isQuiet(record.node),
                objection(to: ring, of: record, features) == nil
            else { return }
            openRelayedLink(message.link, to: record, features, through: neighbour)
        case .data(let sequence, let isLast, let bytes):
            if sequence == 0 { openAcceptedLink(message, through: neighbour) }
            guard let link = link(of: message, through: neighbour) else {
                return host.send(.relay(message.reply(.close)), to: neighbour)
            }
            onPiece(bytes, sequence: sequence, isLast: isLast, on: link)
        case .close:
            if let link = link(of: message, through: neighbour), !replicator.has(.relayPastGaps) { end(link) }
        }
    }

    private func forward(_ message: RelayMessage, from neighbour: NodeID) {
        guard message.source == neighbour else { return }
        // An earlier release could not decode a gateway's offer.
        guard !links.isGateway(neighbour) || features(of: message.destination).contains(.gateways) else { return }
        if canForward(to: message.destination), host.unsentBytes(to: message.destination) < Self.forwardingBacklogMax {
            host.send(.relay(message), to: message.destination)
        } else if case .data = message.body {
            host.send(.relay(message.reply(.close)), to: neighbour)
        }
    }

    private func onOffer(_ message: RelayMessage, _ hello: Hello, through relay: NodeID) {
        let node = message.source
        guard hello.record.node == node else { return }
        // If this node was only paused, the peer hears it again and keeps its link. An answer could overtake the keep-alive, so
        // the peer has to repeat its offer.
        send(.keepAlive, to: node)
        guard !reach.hasJustResumed(now: now) else { return }
        // Of two offers that cross, that of the lower id goes on.
        guard offers.made[node] == nil || node < me, case .accepted(let ring, _, let record, let features) = judge(hello)
        else { return }
        offers.made[node] = nil
        offers.accepted[node] = RelayOffers.Accepted(link: message.link, hello: hello, since: now)
        host.send(.relay(message.reply(.accept(ring, record, features))), to: relay)
    }

    /// The offer is judged again, since another process may have introduced itself under that id in the meantime.
    private func openAcceptedLink(_ message: RelayMessage, through relay: NodeID) {
        guard let offer = offers.accepted[message.source], offer.link == message.link,
            now.since(offer.since) < RelayOffers.lifetime, case .accepted = judge(offer.hello)
        else { return }
        openRelayedLink(offer.link, to: offer.hello.record, offer.hello.features, through: relay)
    }

    private func link(of message: RelayMessage, through relay: NodeID) -> RelayedLink? {
        router.relayed[message.source].flatMap { $0.id == message.link && $0.relay == relay ? $0 : nil }
    }

    private func onPiece(_ bytes: [UInt8], sequence: UInt64, isLast: Bool, on link: RelayedLink) {
        guard now.since(link.lastHeard) <= Self.relayedSilenceMax else { return end(link) }
        switch link.onPiece(bytes, sequence: replicator.has(.relayPastGaps) ? nil : sequence, isLast: isLast, now: now) {
        case .message(let message): receive(message, from: link.peer)
        case .partial: onPartOfMessage(of: link.partialBytes, from: link.peer)
        case .broken: end(link)
        }
    }

    // MARK: Opening and closing

    private func openRelayedLink(_ id: UInt64, to record: RingRecord, _ features: PeerFeatures, through relay: NodeID) {
        let node = record.node
        host.dropLink(to: node)
        if links.contains(node) { closeLink(with: node) }
        router.relayed[node] = RelayedLink(id: id, from: me, to: node, through: relay, now: now)
        host.note(.warning("the link to \(node) is broken; its traffic goes through \(relay)"))
        router.send(.keepAlive, to: node)
        openLink(with: record, features: features)
    }

    /// Ends a relayed link. Its standby takes over, if it has one.
    func end(_ link: RelayedLink) {
        // Whatever is sent while the link closes must not reach the standby.
        closeLink(with: link.peer)
        router.relayed[link.peer] = nil
        guard let standby = link.standby else { return host.note(.info("the link to \(link.peer) through \(link.relay) ended")) }
        host.note(.info("the link to \(link.peer) is direct again"))
        openLink(with: standby.record, features: standby.features)
    }

    func endRelayedLinks(through relay: NodeID) {
        guard !replicator.has(.relayPastGaps) else { return }
        for node in router.relayed.sortedNodes {
            if let link = router.relayed[node], link.relay == relay { end(link) }
        }
    }
}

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
final class Relays {
    private static let keepAliveTicks: Int = 4
    private static let offerInterval: Duration = .milliseconds(200)
    /// Well below the time for which slots remember requests: a request that a relay has held for longer must not arrive.
    private static let relayedSilenceMax: Duration = .seconds(5)
    /// A relay ends relayed links before their data costs it its own link to the receiver.
    private static let forwardingBacklogMax: Int = Limits.peerOutputBytesMax / 4 * 3
    /// As a direct link does, a relayed one ends when the peer falls too far behind.
    private static let backlogMax: Int = Limits.peerOutputBytesMax + Limits.peerBurstBytesMax

    /// Direct links to relayed peers that have completed their handshake, but on which nothing has been heard yet.
    private var standbys: NodeTable<(record: RingRecord, isGateway: Bool)> = NodeTable()
    private var offers: RelayOffers
    private unowned let local: any LinkEndpoint
    private unowned let host: any NodeHost
    private unowned let router: LinkRouter
    private let reach: ReachWatch

    init(_ local: any LinkEndpoint, host: any NodeHost, router: LinkRouter, reach: ReachWatch, life: UInt64) {
        (self.local, self.host, self.router, self.reach, offers) = (local, host, router, reach, RelayOffers(life: life))
    }

    var knownPeers: [NodeID] { offers.accepted.sortedNodes + standbys.sortedNodes }

    private func stream(to node: NodeID) -> RelayedStream? { router.stream(to: node, as: .link) }

    /// Nil if the link is direct, or there is none.
    func link(to node: NodeID) -> (id: UInt64, relay: NodeID)? { stream(to: node).map { ($0.generation, $0.routes[0]) } }

    func isQuiet(_ node: NodeID) -> Bool {
        let linkSilence: Duration? = stream(to: node).map { local.now.since($0.lastHeard) } ?? host.silence(of: node)
        return reach.silence(of: node, linkSilence: linkSilence, now: local.now) >= ReachWatch.quietMax
    }

    // MARK: Direct links

    func onDirectLinkOpened(with record: RingRecord, isGateway: Bool) {
        guard stream(to: record.node) != nil else { return local.openLink(with: record, isGateway: isGateway) }
        standbys[record.node] = (record, isGateway)
    }

    func onDirectLinkClosed(with node: NodeID) {
        guard stream(to: node) != nil else { return local.closeLink(with: node) }
        standbys[node] = nil
    }

    func onDirectMessage(from node: NodeID) {
        if let link = stream(to: node) { end(link) }
    }

    // MARK: Every tick

    func onTick() {
        offers.removeExpired(now: local.now)
        router.forEachStream(as: .link) { link in
            link.idleTicks += 1
            if local.now.since(link.lastHeard) > Self.relayedSilenceMax || link.unacknowledgedBytes > Self.backlogMax {
                end(link)
            } else if link.idleTicks >= Self.keepAliveTicks {
                local.send(.keepAlive, to: link.peer)
            }
        }
    }

    /// - Parameter quiet: the nodes that have not been heard for `quietMax`.
    func offerLinks(to quiet: [NodeID]) {
        for node in offers.made.sortedNodes where !quiet.contains(node) { offers.made[node] = nil }
        guard !quiet.isEmpty, !local.has(.neverRelay) else { return }
        let candidates = local.linkedNodes.filter { canForward(to: $0) && !quiet.contains($0) }
        // Writes should not have to wait for a reader.
        let readers = candidates.filter { local.ring.record(of: $0)?.isReader == true }
        let relays = candidates.filter { !readers.contains($0) } + readers
        guard !relays.isEmpty else { return }
        for node in quiet where local.now >= offers.made[node]?.repeatAt ?? local.now { offerLink(to: node, through: relays) }
    }

    private func offerLink(to node: NodeID, through relays: [NodeID]) {
        let current = offers.made[node].flatMap { local.now.since($0.since) < RelayOffers.lifetime / 2 ? $0 : nil }
        var offer = current ?? RelayOffers.Made(link: offers.newLink(), since: local.now, repeatAt: local.now)
        offer.repeatAt = local.now + (local.liveness(of: node) == .dead ? RelayOffers.lifetime / 2 : Self.offerInterval)
        let attempt = offers.made[node] == nil ? 0 : offers.attempts[node] ?? 0
        offers.attempts[node] = attempt + 1
        offers.made[node] = offer
        let message = RelayMessage(from: local.me, to: node, link: offer.link, .offer(local.hello(to: node)))
        host.send(.relay(message), to: relays[attempt % relays.count])
    }

    private func canForward(to node: NodeID) -> Bool { stream(to: node) == nil && local.isLinked(node) }

    func hurryOffer(to node: NodeID) { offers.made[node]?.repeatAt = local.now }

    func cancelOffers(with node: NodeID) { offers.cancel(with: node) }

    // MARK: Messages

    /// - Parameter neighbour: the node at the other end of the direct link on which it came.
    func onMessage(_ message: RelayMessage, from neighbour: NodeID) {
        guard message.destination == local.me else { return forward(message, from: neighbour) }
        guard local.isInRing, message.source != neighbour, message.source != local.me else { return }
        switch message.body {
        case .offer(let hello): onOffer(message, hello, through: neighbour)
        case .accept(let ring, let record):
            guard let offer = offers.made[message.source], offer.link == message.link, record.node == message.source,
                local.now.since(offer.since) < RelayOffers.lifetime, isQuiet(record.node),
                local.objection(to: ring, of: record) == nil
            else { return }
            openRelayedLink(message.link, to: record, isGateway: false, through: neighbour)
        case .data(let segment):
            if segment.offset == 0 { openAcceptedLink(message, through: neighbour) }
            guard let link = link(of: message, through: neighbour) else {
                return host.send(.relay(message.reply(.close)), to: neighbour)
            }
            onSegment(segment, on: link)
        case .tunnel: break
        case .close:
            if let link = link(of: message, through: neighbour), !local.has(.relayPastGaps) { end(link) }
        }
    }

    private func forward(_ message: RelayMessage, from neighbour: NodeID) {
        guard message.source == neighbour else { return }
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
        local.send(.keepAlive, to: node)
        guard !reach.hasJustResumed(now: local.now) else { return }
        // Of two offers that cross, that of the lower id goes on.
        guard offers.made[node] == nil || node < local.me,
            case .accepted(let ring, _, let record) = local.judge(hello)
        else { return }
        offers.made[node] = nil
        offers.accepted[node] = RelayOffers.Accepted(link: message.link, hello: hello, since: local.now)
        host.send(.relay(message.reply(.accept(ring, record))), to: relay)
    }

    /// The offer is judged again, since another process may have introduced itself under that id in the meantime.
    private func openAcceptedLink(_ message: RelayMessage, through relay: NodeID) {
        guard let offer = offers.accepted[message.source], offer.link == message.link,
            local.now.since(offer.since) < RelayOffers.lifetime, case .accepted = local.judge(offer.hello)
        else { return }
        openRelayedLink(offer.link, to: offer.hello.record, isGateway: offer.hello.isGateway, through: relay)
    }

    private func link(of message: RelayMessage, through relay: NodeID) -> RelayedStream? {
        stream(to: message.source).flatMap { $0.generation == message.link && $0.routes[0] == relay ? $0 : nil }
    }

    private func onSegment(_ segment: RelayMessage.Segment, on link: RelayedStream) {
        guard local.now.since(link.lastHeard) <= Self.relayedSilenceMax else { return end(link) }
        if link.isBehindGap(segment) {
            guard local.has(.relayPastGaps) else { return end(link) }
            link.skipGap(before: segment)
        }
        guard case .messages(let messages) = link.onSegment(segment, of: link.generation, through: link.routes[0], now: local.now)
        else { return end(link) }
        router.markDue(link)
        for message in messages where stream(to: link.peer) === link { local.receive(message, from: link.peer) }
        if link.partialBytes > 0, stream(to: link.peer) === link { local.onPartOfMessage(of: link.partialBytes, from: link.peer) }
    }

    // MARK: Opening and closing

    private func openRelayedLink(_ id: UInt64, to record: RingRecord, isGateway: Bool, through relay: NodeID) {
        let node: NodeID = record.node
        invariant(relay != node, "a relayed link runs through a third node")
        host.dropLink(to: node)
        if local.isLinked(node) { local.closeLink(with: node) }
        standbys[node] = nil
        router.open(RelayedStream(from: local.me, to: node, as: .link, generation: id, routes: [relay], now: local.now))
        local.note(.warning("the link to \(node) is broken; its traffic goes through \(relay)"))
        router.send(.keepAlive, to: node)
        local.openLink(with: record, isGateway: isGateway)
    }

    /// Ends a relayed link. Its standby takes over, if it has one.
    private func end(_ link: RelayedStream) {
        router.close(link, at: local)
        guard let standby = standbys[link.peer].take() else {
            return local.note(.info("the link to \(link.peer) through \(link.routes[0]) ended"))
        }
        local.note(.info("the link to \(link.peer) is direct again"))
        local.openLink(with: standby.record, isGateway: standby.isGateway)
    }

    func onLinkClosed(with relay: NodeID) {
        guard !local.has(.relayPastGaps) else { return }
        router.forEachStream(as: .link) { if $0.routes[0] == relay { end($0) } }
    }
}

import TorcBase
import TorcControl
import TorcModel
import TorcReplication
import TorcWire

/// The outbox of a node. A message takes the direct link, unless `Relays` or `Tunnels` has opened a `RelayedStream` to the peer.
///
/// Invariant: a peer has at most one such detour.
final class LinkRouter: Outbox {
    private var detours: NodeTable<RelayedStream> = NodeTable()
    /// Streams that may have segments to send at the end of the turn.
    private var due: [RelayedStream] = []
    /// The host keeps the node alive, not the other way round.
    private unowned let host: any NodeHost

    init(_ host: any NodeHost) { self.host = host }

    var hasDetours: Bool { !detours.isEmpty }
    var isAnyDue: Bool { !due.isEmpty }
    var knownPeers: [NodeID] { detours.sortedNodes }

    func stream(to node: NodeID, as kind: RelayedStream.Kind) -> RelayedStream? {
        detours[node].flatMap { $0.kind == kind ? $0 : nil }
    }

    /// Visits them in the order of their peers' ids. `body` may close any of them.
    func forEachStream(as kind: RelayedStream.Kind, _ body: (RelayedStream) -> Void) {
        for node in knownPeers { stream(to: node, as: kind).map(body) }
    }

    func open(_ stream: RelayedStream) { detours[stream.peer] = stream }

    func close(_ stream: RelayedStream, at local: any LinkEndpoint) {
        // Whatever is sent while the link closes must not reach a direct link that stands by.
        local.closeLink(with: stream.peer)
        detours[stream.peer] = nil
    }

    func send(_ message: PeerMessage, to node: NodeID) {
        guard hasDetours, let stream = detours[node] else { return host.send(message, to: node) }
        send(message, on: stream)
    }

    @inline(never)
    private func send(_ message: PeerMessage, on stream: RelayedStream) {
        stream.enqueue(message)
        // A link's messages leave at once, as on a direct one: they may carry a tunnel's segments, or be the node's last words.
        if stream.kind == .link { flush(stream, now: host.readClock()) } else { markDue(stream) }
    }

    func unsentBytes(to node: NodeID) -> Int {
        detours[node]?.unacknowledgedBytes ?? host.unsentBytes(to: node)
    }

    func markDue(_ stream: RelayedStream) {
        if !exchange(&stream.isDue, with: true) { due.append(stream) }
    }

    /// Sends the segments that are due.
    func flush(now: Instant) {
        for stream in exchange(&due, with: []) where detours[stream.peer] === stream {
            stream.isDue = false
            flush(stream, now: now)
        }
    }

    /// The route of a tunnel may itself be a relayed link. That of a link is direct.
    private func flush(_ stream: RelayedStream, now: Instant) {
        stream.flush(now: now) { if stream.kind == .link { host.send(.relay($0), to: $1) } else { send(.relay($0), to: $1) } }
    }
}

/// The node at the end of a detour. It treats such a link like a direct one.
protocol LinkEndpoint: LocalNode {
    func hello(to node: NodeID?) -> Hello
    func judge(_ hello: Hello) -> Welcome
    func objection(to ring: RingID, of record: RingRecord) -> String?
    func openLink(with record: RingRecord, isGateway: Bool)
    /// A tunnel has no handshake.
    func openLink(throughTunnelTo gateway: NodeID)
    func closeLink(with node: NodeID)
    func receive(_ message: PeerMessage, from node: NodeID)
    func onPartOfMessage(of bytes: Int, from node: NodeID)
}

import TorcBase
import TorcModel
import TorcWire

/// This node's end of a stream of messages that a third node forwards.
///
/// Invariant: within a generation, an end delivers the other end's messages in order, once and without gaps, whichever nodes
/// lose, delay or repeat parts of them.
final class RelayedStream {
    enum Kind {
        /// Of `Relays`. It has one route, and ends at the first gap.
        case link
        /// Of `Tunnels`. It resends what is unacknowledged on the next route.
        case tunnel
    }

    enum Arrival: Equatable {
        /// In order; often none.
        case messages([PeerMessage])
        /// The other end has started a new generation, and this end must do the same.
        case restarted
        /// The stream does not decode.
        case broken
    }

    /// A route that brings no acknowledgement for so long is replaced.
    static let patience: Duration = .milliseconds(250)
    /// Bytes that may be under way unacknowledged.
    private static let window: UInt64 = 1024 * 1024
    private static let lengthBytes: Int = 4

    let peer: NodeID
    let kind: Kind
    /// Tells this stream from earlier ones between the same nodes.
    private(set) var generation: UInt64
    /// The nodes that have a link to both ends. The first one is in use.
    private(set) var routes: [NodeID]
    /// Whether it is on the router's list for the end of the turn.
    var isDue: Bool = false
    /// Ticks since a message was queued.
    var idleTicks: Int = 0
    /// When the last segment arrived.
    private(set) var lastHeard: Instant

    private let me: NodeID
    /// The outgoing stream from `outputStart` on: for each message a length of 32 bits, then the message.
    private var output: [UInt8] = []
    private var outputStart: UInt64 = 0
    private var sent: UInt64 = 0
    private var acknowledged: UInt64 = 0
    /// Since when an acknowledgement is awaited, and since when on the present route; nil if none is.
    private var waiting: (since: Instant, onRouteSince: Instant)?
    /// After a timeout only one segment is sent, since the peer itself may be paused.
    private var isProbing: Bool = false

    private var input: [UInt8] = []
    private var received: UInt64 = 0
    /// The node through which data has come that is not acknowledged yet.
    private var acknowledgementRoute: NodeID?

    init(from me: NodeID, to peer: NodeID, as kind: Kind, generation: UInt64, routes: [NodeID], now: Instant) {
        self.kind = kind
        self.me = me
        self.peer = peer
        self.generation = generation
        self.routes = routes
        lastHeard = now
    }

    private var end: UInt64 { outputStart + UInt64(output.count) }

    var unacknowledgedBytes: Int { Int(end - acknowledged) }

    /// How much of an unfinished message has arrived.
    var partialBytes: Int { input.count }

    /// For how long the peer has owed an acknowledgement. An idle tunnel carries no keep-alives.
    func silence(now: Instant) -> Duration { waiting.map { now.since($0.since) } ?? .zero }

    // MARK: Routes

    func addRoute(_ node: NodeID) {
        if !routes.contains(node) { routes.append(node) }
    }

    /// - Parameter resends: false is a defect.
    func removeRoute(_ node: NodeID, now: Instant, resends: Bool = true) {
        if routes.first == node, resends { rewind(now: now) }
        routes.removeAll { $0 == node }
    }

    /// Moves on to the next route, a quiet one last, if the present one has brought no acknowledgement in time.
    /// - Returns: whether there is something to send again.
    func replaceSilentRoute(now: Instant, isQuiet: (NodeID) -> Bool) -> Bool {
        guard let waiting, now.since(waiting.onRouteSince) >= Self.patience, let first = routes.first else { return false }
        let rotated: [NodeID] = routes.dropFirst() + [first]
        routes = rotated.filter { !isQuiet($0) } + rotated.filter(isQuiet)
        isProbing = true
        rewind(now: now)
        return true
    }

    private func rewind(now: Instant) {
        sent = acknowledged
        waiting?.onRouteSince = now
    }

    // MARK: Segments

    func enqueue(_ message: PeerMessage) {
        var writer: ByteWriter = ByteWriter()
        writer.writeFramed(message)
        output += writer.bytes
        idleTicks = 0
    }

    /// Hands out what the window allows, and the acknowledgement that is owed, each with the node to send it through.
    func flush(now: Instant, _ transmit: (RelayMessage, NodeID) -> Void) {
        guard let route = routes.first else { return }
        let limit: UInt64 = min(end, acknowledged + (isProbing ? UInt64(RelayMessage.Segment.bytesMax) : Self.window))
        while sent < limit {
            let (start, count): (Int, Int) = (Int(sent - outputStart), min(Int(limit - sent), RelayMessage.Segment.bytesMax))
            transmit(message(Array(output[start..<start + count])), route)
            sent += UInt64(count)
            if waiting == nil { waiting = (now, now) }
            if acknowledgementRoute == route { acknowledgementRoute = nil }
        }
        // Back the way the data came: that route is known to work.
        if let node = acknowledgementRoute.take() { transmit(message([]), node) }
    }

    private func message(_ bytes: [UInt8]) -> RelayMessage {
        let segment: RelayMessage.Segment = RelayMessage.Segment(acknowledged: received, offset: sent, bytes: bytes)
        return RelayMessage(from: me, to: peer, link: generation, kind == .link ? .data(segment) : .tunnel(segment))
    }

    func isBehindGap(_ segment: RelayMessage.Segment) -> Bool { segment.offset > received }

    /// Only a mutant does that.
    func skipGap(before segment: RelayMessage.Segment) { received = segment.offset }

    func onSegment(_ segment: RelayMessage.Segment, of theirs: UInt64, through node: NodeID, now: Instant) -> Arrival {
        lastHeard = now
        if theirs > generation {
            // Both ends choose a generation when they open. An end that has heard nothing yet just takes the higher one.
            guard received == 0, acknowledged == 0 else { return .restarted }
            generation = theirs
            rewind(now: now)
        }
        if !segment.bytes.isEmpty { acknowledgementRoute = node }
        guard theirs == generation else { return .messages([]) }
        guard segment.acknowledged <= end else { return .broken }
        onAcknowledgement(segment.acknowledged, now: now)
        guard segment.offset <= received, received - segment.offset < UInt64(segment.bytes.count) else { return .messages([]) }
        let news: ArraySlice<UInt8> = segment.bytes[Int(received - segment.offset)...]
        input += news
        received += UInt64(news.count)
        return takeMessages()
    }

    private func onAcknowledgement(_ count: UInt64, now: Instant) {
        guard count > acknowledged else { return }
        acknowledged = count
        sent = max(sent, count)
        isProbing = false
        waiting = sent > count ? (now, now) : nil
        // Only once half of the buffer is dead, so that a long backlog is not moved for every segment.
        let dead: Int = Int(count - outputStart)
        guard 2 * dead >= output.count else { return }
        output = Array(output[dead...])
        outputStart = count
    }

    private func takeMessages() -> Arrival {
        var messages: [PeerMessage] = []
        var start: Int = 0
        while input.count - start >= Self.lengthBytes {
            let length: Int = (0..<Self.lengthBytes).reduce(0) { $0 | Int(input[start + $1]) << (8 * $1) }
            guard length <= Limits.frameBytesMax else { return .broken }
            let body: Range<Int> = (start + Self.lengthBytes)..<(start + Self.lengthBytes + length)
            guard body.upperBound <= input.count else { break }
            guard let message: PeerMessage = decode(body) else { return .broken }
            messages.append(message)
            start = body.upperBound
        }
        if start > 0 { input = Array(input[start...]) }
        return .messages(messages)
    }

    private func decode(_ range: Range<Int>) -> PeerMessage? {
        var reader: ByteReader = ByteReader(input, in: range)
        guard let message: PeerMessage = try? reader.read(), reader.isAtEnd else { return nil }
        return message
    }
}

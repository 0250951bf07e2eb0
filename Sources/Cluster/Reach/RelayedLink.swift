import TorcBase
import TorcModel
import TorcWire

/// This node's end of a link that runs through a third node.
///
/// Invariant: it delivers what a direct link would: the other end's messages in order and without gaps, until it ends.
final class RelayedLink {
    enum Arrival: Equatable {
        case message(PeerMessage)
        /// More pieces of the message follow.
        case partial
        /// A piece was lost, or the message does not decode. The link must end.
        case broken
    }

    let id: UInt64
    let peer: NodeID
    let relay: NodeID
    /// A direct link to the peer that has completed its handshake, but on which nothing has been heard yet.
    var standby: (record: RingRecord, features: PeerFeatures)?
    /// Ticks since something was sent.
    var idleTicks: Int = 0
    private(set) var lastHeard: Instant
    private let me: NodeID
    private var sent: UInt64 = 0
    private var received: UInt64 = 0
    private var pieces: [UInt8] = []

    init(id: UInt64, from me: NodeID, to peer: NodeID, through relay: NodeID, now: Instant) {
        self.id = id
        self.me = me
        self.peer = peer
        self.relay = relay
        lastHeard = now
    }

    /// What has arrived of an unfinished message.
    var partialBytes: Int { pieces.count }

    /// What to send to the relay so that the peer receives `message`.
    func wrap(_ message: PeerMessage) -> [RelayMessage] {
        var writer = ByteWriter()
        writer.write(message)
        let bytes = writer.bytes
        idleTicks = 0
        return stride(from: 0, to: bytes.count, by: RelayMessage.pieceBytesMax).map { start in
            let end = min(start + RelayMessage.pieceBytesMax, bytes.count)
            let body = RelayMessage.Body.data(sequence: sent, isLast: end == bytes.count, Array(bytes[start..<end]))
            sent += 1
            return RelayMessage(from: me, to: peer, link: id, body)
        }
    }

    /// - Parameter sequence: nil: it is not checked, which is a defect.
    func onPiece(_ bytes: [UInt8], sequence: UInt64?, isLast: Bool, now: Instant) -> Arrival {
        guard sequence ?? received == received, pieces.count + bytes.count <= Limits.frameBytesMax else { return .broken }
        received += 1
        lastHeard = now
        pieces += bytes
        guard isLast else { return .partial }
        var reader = ByteReader(pieces)
        pieces = []
        guard let message: PeerMessage = try? reader.read(), reader.isAtEnd else { return .broken }
        return .message(message)
    }
}

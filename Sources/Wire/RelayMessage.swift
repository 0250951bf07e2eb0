import TorcBase
import TorcModel

/// Part of a link between two nodes, or of a tunnel between two gateways, that runs through a third node. That relay forwards the
/// message unchanged and keeps no state.
package struct RelayMessage: Equatable, Sendable {
    package enum Body: Equatable, Sendable {
        /// Proposes the link. Neither end gives up its present link yet.
        case offer(Hello)
        /// The answer to an offer. The first `data` of the node that made the offer opens the link.
        case accept(RingID, RingRecord)
        case data(Segment)
        /// A tunnel has no handshake, and no other kind of message.
        case tunnel(Segment)
        /// The link is unknown at its other end, or the relay cannot forward its data.
        case close
    }

    /// Part of the byte stream from the source, with an acknowledgement of the opposite direction.
    package struct Segment: Equatable, Sendable {
        /// Large messages travel in parts, so that the far end hears something while they are under way.
        package static let bytesMax: Int = 64 * 1024

        /// How many bytes the source has received.
        package let acknowledged: UInt64
        /// Of the first of `bytes` in the source's stream.
        package let offset: UInt64
        /// Empty in a bare acknowledgement.
        package let bytes: [UInt8]

        package init(acknowledged: UInt64, offset: UInt64, bytes: [UInt8]) {
            (self.acknowledged, self.offset, self.bytes) = (acknowledged, offset, bytes)
        }
    }

    package let source: NodeID
    package let destination: NodeID
    /// Tells the stream from earlier ones. The node that offers a link chooses it; that of a tunnel rises whenever one end starts again.
    package let link: UInt64
    package let body: Body

    package init(from source: NodeID, to destination: NodeID, link: UInt64, _ body: Body) {
        self.source = source
        self.destination = destination
        self.link = link
        self.body = body
    }

    package var isOfTunnel: Bool { if case .tunnel = body { true } else { false } }

    /// A message of the same link in the opposite direction.
    package func reply(_ body: Body) -> RelayMessage { RelayMessage(from: destination, to: source, link: link, body) }
}

/// The numbers are on the wire: do not change them.
extension RelayMessage: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(source)
        writer.write(destination)
        writer.write(link)
        switch body {
        case .offer(let hello):
            writer.write(UInt8(1))
            writer.write(hello)
        case .accept(let ring, let record):
            writer.write(UInt8(2))
            writer.write(ring.rawValue)
            writer.write(record)
        case .data(let segment):
            writer.write(UInt8(3))
            writer.write(segment)
        case .tunnel(let segment):
            writer.write(UInt8(5))
            writer.write(segment)
        case .close: writer.write(UInt8(4))
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        source = try reader.read()
        destination = try reader.read()
        link = try reader.readUInt64()
        switch try reader.readUInt8() {
        case 1: body = .offer(try reader.read())
        case 2:
            let ring = RingID(rawValue: try reader.readUInt64())
            body = .accept(ring, try reader.read())
        case 3: body = .data(try reader.read())
        case 4: body = .close
        case 5: body = .tunnel(try reader.read())
        default: throw .invalid("kind of relay message")
        }
    }
}

extension RelayMessage.Segment: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(acknowledged)
        writer.write(offset)
        writer.write(bytes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(acknowledged: reader.readUInt64(), offset: reader.readUInt64(), bytes: reader.readBytes(max: Self.bytesMax))
    }
}

import TorcBase
import TorcModel

/// Part of a link between two nodes that runs through a third, the relay. The relay forwards the message
/// unchanged and keeps no state.
package struct RelayMessage: Equatable, Sendable {
    package enum Body: Equatable, Sendable {
        /// Proposes the link. Neither end gives up its present link yet.
        case offer(Hello)
        /// The answer to an offer. The first `data` of the node that made the offer opens the link.
        case accept(RingID, RingRecord)
        /// A piece of an encoded `PeerMessage`. Each direction numbers its pieces from 0.
        case data(sequence: UInt64, isLast: Bool, [UInt8])
        /// The link is unknown at its other end, or the relay cannot forward its data.
        case close
    }

    /// Large messages travel in pieces, so that the far end hears something while they are under way.
    package static let pieceBytesMax: Int = 64 * 1024

    package let source: NodeID
    package let destination: NodeID
    /// Chosen by the node that made the offer, and never used again.
    package let link: UInt64
    package let body: Body

    package init(from source: NodeID, to destination: NodeID, link: UInt64, _ body: Body) {
        self.source = source
        self.destination = destination
        self.link = link
        self.body = body
    }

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
            // A `Hello` has optional fields at its end, so it needs a length.
            var inner = ByteWriter()
            inner.write(hello)
            writer.write(UInt8(1))
            writer.write(inner.bytes)
        case .accept(let ring, let record):
            writer.write(UInt8(2))
            writer.write(ring.rawValue)
            writer.write(record)
        case .data(let sequence, let isLast, let bytes):
            writer.write(UInt8(3))
            writer.write(sequence)
            writer.write(isLast)
            writer.write(bytes)
        case .close: writer.write(UInt8(4))
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        source = try reader.read()
        destination = try reader.read()
        link = try reader.readUInt64()
        switch try reader.readUInt8() {
        case 1:
            var inner = ByteReader(try reader.readBytes(max: Hello.bytesMax))
            body = .offer(try inner.read())
        case 2:
            let ring = RingID(rawValue: try reader.readUInt64())
            body = .accept(ring, try reader.read())
        case 3:
            let sequence = try reader.readUInt64()
            let isLast = try reader.readBool()
            body = .data(sequence: sequence, isLast: isLast, try reader.readBytes(max: Self.pieceBytesMax))
        case 4: body = .close
        default: throw .invalid("kind of relay message")
        }
    }
}

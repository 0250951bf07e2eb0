import TorcBase
import TorcModel

/// What gateways and the nodes of a ring tell each other.
package enum GatewayMessage: Equatable, Sendable {
    /// To a gateway, which takes no part in gossip: all ring records on a new link, and later those that change.
    case records([RingRecord])
    /// These gateways have a link to the sender. A new link starts with all of them.
    case arrived([NodeID])
    /// The sender's link to this gateway has closed.
    case departed(NodeID)
}

/// The numbers are on the wire: do not change them.
extension GatewayMessage: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .records(let records):
            writer.write(UInt8(1))
            writer.write(records)
        case .arrived(let gateways):
            writer.write(UInt8(2))
            writer.write(gateways)
        case .departed(let gateway):
            writer.write(UInt8(3))
            writer.write(gateway)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .records(try reader.readArray(elementBytesMin: RingRecord.wireBytesMin))
        case 2: self = .arrived(try reader.readArray(elementBytesMin: 1))
        case 3: self = .departed(try reader.read())
        default: throw .invalid("kind of gateway message")
        }
    }
}

import TorcBase
import TorcModel

/// What nodes say to each other of publish and subscribe. All of it holds for one connection.
package enum ChannelMessage: Equatable, Sendable {
    /// So many clients of the sender have subscribed to it from now on.
    case interest(Topic, subscribers: UInt32)
    /// For the receiver's own subscribers: it is not passed on.
    case publication(Topic, [UInt8])
    /// Asks for `heard` with the same number.
    case mark(UInt64)
    /// All that was said before that mark has been taken up.
    case heard(UInt64)
    /// The receiver has missed some publications.
    case gap
    /// The publishers of the sender's latest publications have been answered without waiting for the receiver.
    case overdue
    /// Whether the sender publishes for scripts or transactions, after their commit. Its death could lose such a message.
    case publishesAfterCommits(Bool)
}

/// The numbers are on the wire: do not change them.
extension ChannelMessage: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .interest(let topic, let subscribers):
            writer.write(UInt8(1))
            writer.write(topic)
            writer.write(subscribers)
        case .publication(let channel, let payload):
            writer.write(UInt8(2))
            writer.write(channel)
            writer.write(payload)
        case .mark(let number):
            writer.write(UInt8(3))
            writer.write(number)
        case .heard(let number):
            writer.write(UInt8(4))
            writer.write(number)
        case .gap: writer.write(UInt8(5))
        case .overdue: writer.write(UInt8(6))
        case .publishesAfterCommits(let does):
            writer.write(UInt8(7))
            writer.write(does)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .interest(try reader.read(), subscribers: try reader.readUInt32())
        case 2:
            let channel: Topic = try reader.read()
            guard channel.kind != .pattern else { throw .invalid("channel") }
            self = .publication(channel, try reader.readBytes(max: Limits.valueBytesMax))
        case 3: self = .mark(try reader.readUInt64())
        case 4: self = .heard(try reader.readUInt64())
        case 5: self = .gap
        case 6: self = .overdue
        case 7: self = .publishesAfterCommits(try reader.readBool())
        default: throw .invalid("word of channels")
        }
    }
}

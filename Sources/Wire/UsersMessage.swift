import TorcAdmin
import TorcBase

/// How nodes come to know the same users.
package enum UsersMessage: Equatable, Sendable {
    /// From who has just written them.
    case changed(RingUsers)
    /// For who may have missed that.
    case known(RingUsers)
    /// Of those that the sender knows; 0: none. Who knows later ones sends them, who knows earlier ones says his own number.
    case number(UInt64)
}

extension UsersMessage: WireFormat {
    // The numbers are on the wire: do not change them.
    private enum Kind: UInt8 { case changed = 1, known = 2, number = 3 }

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .changed(let users):
            writer.write(Kind.changed.rawValue)
            writer.write(users)
        case .known(let users):
            writer.write(Kind.known.rawValue)
            writer.write(users)
        case .number(let number):
            writer.write(Kind.number.rawValue)
            writer.write(number)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch Kind(rawValue: try reader.readUInt8()) {
        case .changed: self = .changed(try reader.read())
        case .known: self = .known(try reader.read())
        case .number: self = .number(try reader.readUInt64())
        case nil: throw .invalid("word of users")
        }
    }
}

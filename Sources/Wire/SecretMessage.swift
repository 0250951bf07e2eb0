import TorcBase

/// An operator's order about a node's secrets, or the answer to one. The text may hold a secret, so it is never shown.
package struct SecretMessage: Equatable, Sendable, CustomStringConvertible {
    // On the wire: do not change.
    package enum Kind: UInt8, Sendable {
        case order = 1, state = 2, refusal = 3
        /// The sender's proof of each secret that it accepts, separated by spaces. Not answered.
        case proofs = 4
    }

    package static let textBytesMax = 1_024

    package let kind: Kind
    /// An answer has that of its order.
    package let number: UInt64
    package let text: String

    package init(_ kind: Kind, number: UInt64, _ text: String) {
        self.kind = kind
        self.number = number
        self.text = String(decoding: text.utf8.prefix(Self.textBytesMax - 3), as: UTF8.self)
    }

    package var description: String { "\(kind) \(number)" }
}

extension SecretMessage: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(number)
        writer.write(text)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let kind = Kind(rawValue: try reader.readUInt8()) else { throw .invalid("kind of a message about secrets") }
        self.kind = kind
        number = try reader.readUInt64()
        text = try reader.readString(max: Self.textBytesMax)
    }
}

import TorcBase

/// The one request of a connection between nodes that share no secret (docs/design/peers.md#enrolment).
package enum EnrolmentRequest: Equatable, Sendable {
    package static let bytesMax: Int = 8 * 1024

    /// Asks for the ring's secret. The password is empty if the sender has none.
    case secret(password: [UInt8])
    /// Says that the sender expects a member of its ring at this address. It gets no answer.
    case claim(Hello)
}

package enum EnrolmentAnswer: Equatable, Sendable {
    /// As it stands in a secret file.
    case secret(String)
    case refused(String)
}

extension EnrolmentRequest: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .secret(let password):
            writer.write(UInt8(1))
            writer.write(password)
        case .claim(let hello):
            writer.write(UInt8(2))
            writer.write(hello)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .secret(password: try reader.readBytes(max: Self.bytesMax))
        case 2: self = .claim(try reader.read())
        default: throw .invalid("request")
        }
    }
}

extension EnrolmentAnswer: WireFormat {
    private static let textBytesMax: Int = 1_024

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .secret(let text):
            writer.write(true)
            writer.write(text)
        case .refused(let reason):
            writer.write(false)
            writer.write(reason)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let (isGranted, text): (Bool, String) = try (reader.readBool(), reader.readString(max: Self.textBytesMax))
        self = isGranted ? .secret(text) : .refused(text)
    }
}

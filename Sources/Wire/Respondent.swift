import TorcBase
import TorcModel

/// Who answers at an address, told to who asks for more than a connection: behind a refusal.
package struct Respondent: Hashable, Sendable {
    /// How it stands to the making of a first ring. The numbers are on the wire: do not change them.
    package enum Stand: UInt8, Sendable {
        /// It is of a ring.
        case inRing = 0
        /// It is of none, and makes none now.
        case waits = 1
        /// It is of none, and would make the first one itself.
        case wouldFound = 2
        /// It is of none, and leaves it to the asker to make the first one (`Founding`).
        case promised = 3
    }

    package let member: Member
    package let stand: Stand
    /// Whom it was told to join, itself among them; only with a promise.
    package let circle: [NodeID]

    package init(member: Member, stand: Stand, circle: [NodeID] = []) {
        self.member = member
        self.stand = stand
        self.circle = circle
    }
}

extension Respondent: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(member)
        writer.write(stand.rawValue)
        writer.write(circle)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let member: Member = try reader.read()
        guard let stand = Stand(rawValue: try reader.readUInt8()) else { throw .invalid("stand") }
        self.init(member: member, stand: stand, circle: try reader.readArray(elementBytesMin: 2))
    }
}

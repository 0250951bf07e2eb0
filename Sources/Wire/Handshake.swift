import TorcBase
import TorcModel

/// The first thing on a connection between two nodes, from the one that dialled.
///
/// On the wire: `magic`, the length of the rest (32 bits), then the fields. The version of the protocol comes first in every
/// release, so that a node can refuse another one by name (`OtherProtocol`).
package struct Hello: Equatable, Sendable {
    /// No JSON, RESP or HTTP connection begins with it, and it is no UTF-8.
    package static let magic: UInt8 = 0xF5
    /// Rises with every release that changes a message or a packet, or what one means.
    package static let protocolVersion: UInt16 = 8
    package static let bytesMax = 4 * 1024

    package let isGateway: Bool
    /// Nil: the sender has no ring yet and wants to join this one.
    package let ring: RingID?
    package let replicas: UInt8
    /// Who is dialling.
    package let record: RingRecord
    /// Nil: whoever answers.
    package let dialled: NodeID?
    /// Which start of the node it is.
    package let start: NodeStart
    /// The number of the ring's settings that it knows; 0: none, its `replicas` are those of its flag.
    package let settings: UInt64
    /// The layout that the sender would found a ring with.
    package let layout: DatabaseLayout

    package let purpose: Purpose

    /// What the connection is for. The numbers are on the wire: do not change them.
    package enum Purpose: UInt8, Sendable {
        case link = 0
        /// The sender has no ring and would make the first one: it asks for the promise to leave that to it, and joins the
        /// receiver where that has one.
        case found = 1
        /// To see who answers here. It is refused in any case.
        case look = 2
    }

    package init(
        isGateway: Bool = false, ring: RingID?, replicas: UInt8,
        record: RingRecord, dialled: NodeID?, start: NodeStart, settings: UInt64 = 0, purpose: Purpose = .link,
        layout: DatabaseLayout = .sharded
    ) {
        self.isGateway = isGateway
        self.ring = ring
        self.replicas = replicas
        self.record = record
        self.dialled = dialled
        self.start = start
        self.settings = settings
        self.purpose = purpose
        self.layout = layout
    }
}

extension Hello {
    /// The same, only to see who answers.
    package var looking: Hello {
        Hello(
            isGateway: isGateway, ring: ring, replicas: replicas, record: record, dialled: dialled,
            start: start, settings: settings, purpose: .look, layout: layout)
    }
}

extension Hello: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(Hello.protocolVersion)
        writer.write(isGateway)
        writer.write(purpose.rawValue)
        writer.write(ring?.rawValue ?? 0)
        writer.write(replicas)
        writer.write(record)
        writer.write(dialled)
        writer.write(start)
        writer.write(settings)
        writer.write(layout.code)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let version = try reader.readUInt16()
        guard version == Hello.protocolVersion else {
            throw .invalid("protocol version \(version)")
        }
        let isGateway: Bool = try reader.readBool()
        guard let purpose = Purpose(rawValue: try reader.readUInt8()) else { throw .invalid("purpose") }
        let ring = try reader.readUInt64()
        let replicas = try reader.readUInt8()
        let record: RingRecord = try reader.read()
        let dialled: NodeID? = try reader.readOptional()
        let start: NodeStart = try reader.read()
        let settings: UInt64 = try reader.readUInt64()
        let layout: UInt8 = try reader.readUInt8()
        self.init(
            isGateway: isGateway, ring: ring == 0 ? nil : RingID(rawValue: ring),
            replicas: replicas, record: record, dialled: dialled,
            start: start, settings: settings, purpose: purpose, layout: DatabaseLayout(code: layout))
    }
}

/// The answer to `Hello`.
package enum Welcome: Equatable, Sendable {
    /// The connection carries frames from now on.
    case accepted(ring: RingID, replicas: UInt8, record: RingRecord)
    /// In words, for the operator of the other node; `isFinal`: trying again will not help.
    /// Nodes of other protocols read it too: do not change its encoding.
    /// - Parameter respondent: who refuses. It stands last, and only if there is one.
    case refused(reason: String, isFinal: Bool, respondent: Respondent? = nil)
}

extension Welcome: WireFormat {
    private static let reasonBytesMax = 1_024

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .accepted(let ring, let replicas, let record):
            writer.write(UInt8(1))
            writer.write(ring.rawValue)
            writer.write(replicas)
            writer.write(record)
        case .refused(let reason, let isFinal, let respondent):
            writer.write(UInt8(2))
            writer.write(reason)
            writer.write(isFinal)
            if let respondent { writer.write(respondent) }
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1:
            let ring = RingID(rawValue: try reader.readUInt64())
            let replicas = try reader.readUInt8()
            let record: RingRecord = try reader.read()
            self = .accepted(ring: ring, replicas: replicas, record: record)
        case 2:
            let reason = try reader.readString(max: Welcome.reasonBytesMax)
            let isFinal = try reader.readBool()
            self = .refused(reason: reason, isFinal: isFinal, respondent: reader.isAtEnd ? nil : try reader.read())
        default: throw .invalid("answer")
        }
    }
}

import TorcBase
import TorcModel
import TorcRequests

/// What a node asks another one for somebody who wants to know it.
package enum PeerQuestion: Equatable, Sendable {
    /// How much these slots hold.
    case sizes([Slot])
    /// What the receiver has of a key.
    case copy(key: [UInt8], database: Database = .zero)
    /// An operator wants the receiver to leave the ring, or to stay after all.
    case leave
    case stay
    /// That node wants to leave, and counts on the receiver to stay and take slots.
    case mayLeave(NodeID)
    /// A node has left: the receiver is to know that for who asks.
    case departed(DepartureProof)
    case command(CommandQuestion)
    /// Whether the receiver's flags let a migrated ring become `sharding=auto`. A refusal names the flag.
    case mayShardAutomatically
}

package enum PeerAnswer: Equatable, Sendable {
    /// Of those slots of which there is a complete copy.
    /// - Parameter transferRate: bytes a second that the sender supplies of copies; 0: no limit.
    case sizes([SlotSize], transferRate: UInt64)
    case copy(KeyCopy)
    /// What came of an operator's word.
    case done(String)
    /// Nothing was done.
    case refused(String)
    /// The receiver's part of the reply to a command.
    case rows([ReplyRow])
}

/// What a node has of a key.
package struct KeyCopy: Equatable, Sendable {
    /// Nil: there is none, or it has expired, or the copy is not whole.
    package let version: Version?
    /// What the key's slot waits for at that node; nil: for nothing.
    package let waiting: NodeStatus.Waiting?

    package init(version: Version?, waiting: NodeStatus.Waiting?) {
        self.version = version
        self.waiting = waiting
    }
}

extension PeerQuestion: WireFormat {
    /// The first byte; on the wire: do not change them.
    private enum Kind: UInt8 {
        case sizes = 1, copy = 2, leave = 3, stay = 4, mayLeave = 5, departed = 6, mayShardAutomatically = 7, copyInDatabase = 16
        case command = 120
    }

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .sizes(let slots):
            writer.write(Kind.sizes.rawValue)
            writer.write(slots)
        case .copy(let key, let database):
            writer.write((database == .zero ? Kind.copy : .copyInDatabase).rawValue)
            writer.write(key)
            if database != .zero { writer.write(database.number) }
        case .leave: writer.write(Kind.leave.rawValue)
        case .stay: writer.write(Kind.stay.rawValue)
        case .mayShardAutomatically: writer.write(Kind.mayShardAutomatically.rawValue)
        case .mayLeave(let node):
            writer.write(Kind.mayLeave.rawValue)
            writer.write(node)
        case .departed(let proof):
            writer.write(Kind.departed.rawValue)
            writer.write(proof)
        case .command(let question):
            writer.write(Kind.command.rawValue)
            writer.write(question)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch Kind(rawValue: try reader.readUInt8()) {
        case .sizes: self = .sizes(try reader.readArray(elementBytesMin: 2))
        case .copy: self = .copy(key: try reader.readBytes(max: Limits.nameBytesMax))
        case .copyInDatabase:
            let key = try reader.readBytes(max: Limits.keyBytesMax)
            // A sharded database 0 is asked with `copy`.
            self = .copy(key: key, database: DatabaseLayout.single.resolve(Database(number: try reader.readUInt8())))
        case .leave: self = .leave
        case .stay: self = .stay
        case .mayShardAutomatically: self = .mayShardAutomatically
        case .mayLeave: self = .mayLeave(try reader.read())
        case .departed: self = .departed(try reader.read())
        case .command: self = .command(try reader.read())
        case nil: throw .invalid("question")
        }
    }
}

extension PeerAnswer: WireFormat {
    /// The first byte; on the wire: do not change them.
    private enum Kind: UInt8 { case sizes = 1, copy = 2, done = 3, refused = 4, rows = 120 }
    private static let textBytesMax = 4_096

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .sizes(let sizes, let transferRate):
            writer.write(Kind.sizes.rawValue)
            writer.write(transferRate)
            writer.write(sizes)
        case .copy(let copy):
            writer.write(Kind.copy.rawValue)
            writer.write(copy.version)
            writer.write(copy.waiting)
        case .done(let text):
            writer.write(Kind.done.rawValue)
            writer.write(text)
        case .refused(let reason):
            writer.write(Kind.refused.rawValue)
            writer.write(reason)
        case .rows(let rows):
            writer.write(Kind.rows.rawValue)
            writer.write(rows)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch Kind(rawValue: try reader.readUInt8()) {
        case .sizes:
            let transferRate = try reader.readUInt64()
            self = .sizes(try reader.readArray(elementBytesMin: SlotSize.wireBytes), transferRate: transferRate)
        case .copy:
            let version: Version? = try reader.readOptional()
            self = .copy(KeyCopy(version: version, waiting: try reader.readOptional()))
        case .done: self = .done(try reader.readString(max: Self.textBytesMax))
        case .refused: self = .refused(try reader.readString(max: Self.textBytesMax))
        case .rows: self = .rows(try reader.readArray(elementBytesMin: 8))
        case nil: throw .invalid("answer")
        }
    }
}

extension SlotSize: WireFormat {
    static let wireBytes = 18

    package func write(to writer: inout ByteWriter) {
        writer.write(slot)
        writer.write(keys)
        writer.write(bytes)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let slot: Slot = try reader.read()
        let keys = try reader.readUInt64()
        self.init(slot: slot, keys: keys, bytes: try reader.readUInt64())
    }
}

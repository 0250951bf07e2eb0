import TorcBase
import TorcModel

/// What a node knows of another one's disk: with which start of that node it has spoken last, and how far the disk was then.
/// A disk that knows nothing of that start, or ended it earlier, is older than what its node has said.
package struct Testimony: Hashable, Sendable {
    /// The name of the start: random, never used before.
    package let life: UInt64
    /// `Store.position`, synced.
    package let position: UInt64

    package init(life: UInt64, position: UInt64) {
        self.life = life
        self.position = position
    }
}

/// What nodes say to each other about their disks.
package enum DiskMessage: Hashable, Sendable {
    /// What does the receiver know of the sender's disk? `life` names the sender's present start.
    case question(life: UInt64)
    /// Nil: nothing, in the present start of who says so.
    case answer(Testimony?)
    /// The sender's own: to be remembered in the place of what was known.
    case progress(Testimony)
    /// The receiver's disk is in use by another process too, at that address.
    case rival(NodeStart, address: NodeAddress)
    /// To a `rival`: the sender stays, the other one is to go.
    case stays(against: UInt64)
}

extension Testimony: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(life)
        writer.write(position)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let life = try reader.readUInt64()
        self.init(life: life, position: try reader.readUInt64())
    }
}

extension DiskMessage: WireFormat {
    /// The numbers are on the wire: do not change them.
    private enum Kind: UInt8 {
        case question = 1, answer = 2, progress = 3, rival = 4, stays = 5
    }

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .question(let life): Self.write(.question, life, to: &writer)
        case .answer(let testimony):
            writer.write(Kind.answer.rawValue)
            writer.write(testimony)
        case .progress(let testimony):
            writer.write(Kind.progress.rawValue)
            writer.write(testimony)
        case .rival(let start, let address):
            writer.write(Kind.rival.rawValue)
            writer.write(start)
            writer.write(address)
        case .stays(let life): Self.write(.stays, life, to: &writer)
        }
    }

    private static func write(_ kind: Kind, _ number: UInt64, to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(number)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch Kind(rawValue: try reader.readUInt8()) {
        case .question: self = .question(life: try reader.readUInt64())
        case .answer: self = .answer(try reader.readOptional())
        case .progress: self = .progress(try reader.read())
        case .rival:
            let start: NodeStart = try reader.read()
            self = .rival(start, address: try reader.read())
        case .stays: self = .stays(against: try reader.readUInt64())
        case nil: throw .invalid("word about a disk")
        }
    }
}

import TorcBase
import TorcModel

/// What one node knows about the part of a log that follows a `FeedPosition`.
package enum FeedAnswer: Equatable, Sendable {
    /// A split or merge: where the old logs end, and where the new ones begin.
    package struct Junction: Equatable, Sendable {
        package let ends: [FeedPosition]
        package let starts: [FeedPosition]

        package init(ends: [FeedPosition], starts: [FeedPosition]) { (self.ends, self.starts) = (ends, starts) }
    }

    /// The next committed entries. Empty if the node has committed nothing further.
    case entries([LogEntry])
    /// The log ends there.
    case junction(Junction)
    /// The node is past that position, and has not kept what follows it. Or the position is not in the ring's history.
    case lost
    /// The node has no copy of the shard, or is behind the position.
    case unknown

    /// The approximate size of its entries, in bytes.
    package var size: Int { if case .entries(let entries) = self { entries.reduce(0) { $0 + $1.size } } else { 0 } }
}

extension FeedAnswer: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .entries(let entries):
            writer.write(UInt8(1))
            writer.write(entries)
        case .junction(let junction):
            writer.write(UInt8(2))
            writer.write(junction.ends)
            writer.write(junction.starts)
        case .lost: writer.write(UInt8(3))
        case .unknown: writer.write(UInt8(4))
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .entries(try reader.readArray(elementBytesMin: LogEntry.wireBytesMin))
        case 2:
            let ends: [FeedPosition] = try reader.readArray(elementBytesMin: FeedPosition.wireBytes)
            self = .junction(Junction(ends: ends, starts: try reader.readArray(elementBytesMin: FeedPosition.wireBytes)))
        case 3: self = .lost
        case 4: self = .unknown
        default: throw .invalid("answer of the feed")
        }
    }
}

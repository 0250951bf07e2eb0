import TorcBase
import TorcRequests

/// What nodes tell each other while the ring's changes are followed (docs/design/feed.md).
package enum FeedMessage: Equatable, Sendable {
    /// Keep entries and mark shards for so much longer.
    case followed(milliseconds: UInt32)
    /// Begin no cut for a moment, since a large transaction is being prepared.
    case holdCuts
    /// A follower has given this to the sender.
    case bookmark(FeedBookmark)
}

extension FeedMessage: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .followed(let milliseconds):
            writer.write(UInt8(1))
            writer.write(milliseconds)
        case .holdCuts: writer.write(UInt8(2))
        case .bookmark(let bookmark):
            writer.write(UInt8(3))
            writer.write(bookmark)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .followed(milliseconds: try reader.readUInt32())
        case 2: self = .holdCuts
        case 3: self = .bookmark(try reader.read())
        default: throw .invalid("message of the feed")
        }
    }
}

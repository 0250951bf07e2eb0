import TorcBase
import TorcModel

/// A node's reply to `POST /cluster/feed`, whose body is a list of positions.
package struct FeedReply: Equatable, Sendable {
    /// The version of a shard in `shards` of which the node has no whole copy.
    package static let notHeld: Version = Version(rawValue: .max)

    package var ring: String = ""
    /// Where the ring's other nodes are.
    package var nodes: [NodeAddress] = []
    /// One for each position of the request.
    package var answers: [FeedAnswer] = []
    /// If the request has no position: all shards of the ring, each at the last entry that the node has committed.
    package var shards: [FeedPosition] = []

    package init() {}
}

extension FeedReply: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(ring)
        writer.write(nodes)
        writer.write(answers)
        writer.write(shards)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        ring = try reader.readString(max: 256)
        nodes = try reader.readArray(elementBytesMin: 6)
        answers = try reader.readArray(elementBytesMin: 1)
        shards = try reader.readArray(elementBytesMin: FeedPosition.wireBytes)
    }
}

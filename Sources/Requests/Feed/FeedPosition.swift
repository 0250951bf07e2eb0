import TorcBase
import TorcModel

/// A place in one log of the change feed (docs/design/feed.md). A log lasts from one split or merge of its shard to the next.
///
/// Archives and standbys store it: do not change its form.
package struct FeedPosition: Hashable, Sendable {
    package struct Log: Hashable, Sendable {
        package let shard: ShardID
        /// `Configuration.shapeEpoch`.
        package let shape: Epoch

        package init(shard: ShardID, shape: Epoch) { (self.shard, self.shape) = (shard, shape) }
    }

    package let log: Log
    /// The last entry that the follower has.
    package var version: Version

    package init(in log: Log, at version: Version) { (self.log, self.version) = (log, version) }
}

extension FeedPosition: WireFormat {
    package static let wireBytes: Int = 14

    package func write(to writer: inout ByteWriter) {
        writer.write(log.shard)
        writer.write(log.shape)
        writer.write(version)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(in: Log(shard: reader.read(), shape: reader.readUInt32()), at: reader.read())
    }

    /// Reads a list that has at most one position for each shard.
    static func readList(from reader: inout ByteReader) throws(DecodeError) -> [FeedPosition] {
        let positions: [FeedPosition] = try reader.readArray(elementBytesMin: wireBytes)
        guard positions.count <= ShardID.count else { throw .invalid("number of positions") }
        return positions
    }
}

import TorcBase

/// Where one follower would resume after a restart. It will not ask for earlier entries again.
package struct FeedBookmark: Equatable, Sendable {
    /// A random number for each run of a follower.
    package let follower: UInt64
    /// The follower may need all of a log that is not listed.
    package let positions: [FeedPosition]

    package init(of follower: UInt64, at positions: [FeedPosition]) { (self.follower, self.positions) = (follower, positions) }
}

extension FeedBookmark: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(follower)
        writer.write(positions)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(of: reader.readUInt64(), at: FeedPosition.readList(from: &reader))
    }
}

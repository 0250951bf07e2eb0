import TorcBase

/// The body of `POST /cluster/feed`.
package struct FeedRequest: Equatable, Sendable {
    /// Asks for what follows each of these. An empty list asks where the logs are now.
    package let positions: [FeedPosition]
    /// Nil from a follower that has not started yet.
    package let bookmark: FeedBookmark?

    package init(after positions: [FeedPosition] = [], bookmark: FeedBookmark? = nil) {
        (self.positions, self.bookmark) = (positions, bookmark)
    }
}

extension FeedRequest: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(positions)
        if let bookmark { writer.write(bookmark) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        positions = try FeedPosition.readList(from: &reader)
        bookmark = reader.isAtEnd ? nil : try FeedBookmark(from: &reader)
    }
}

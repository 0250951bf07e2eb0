import TorcBase
import TorcModel

/// A key of database 0 under WATCH, on its way to the leader that checks it.
package struct WatchedKey: Equatable, Sendable {
    package let expectation: KeyedWrite
    /// The position of its shard when it was watched.
    package let position: Version

    package var slot: Slot { Slot(key: expectation.key) }
}

extension WatchedKey: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(expectation)
        writer.write(position)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        (expectation, position) = try (reader.read(), reader.read())
    }
}

extension Procedure {
    package var watchedKeys: [WatchedKey] { zip(expectations, watchedAt).map { WatchedKey(expectation: $0, position: $1) } }
}

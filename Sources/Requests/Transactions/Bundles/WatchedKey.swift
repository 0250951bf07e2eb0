import TorcBase
import TorcModel

/// A key under WATCH, on its way to the leader that checks it.
package struct WatchedKey: Equatable, Sendable {
    package let expectation: KeyedWrite
    /// The position of its shard when it was watched.
    package let position: Version
    package let slot: Slot
}

extension WatchedKey: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(expectation)
        writer.write(position)
        writer.write(slot)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        (expectation, position, slot) = try (reader.read(), reader.read(), reader.read())
    }
}

extension Procedure {
    package var watchedKeys: [WatchedKey] {
        zip(expectations, watchedAt).map { WatchedKey(expectation: $0, position: $1, slot: database.slot(of: $0.key)) }
    }
}

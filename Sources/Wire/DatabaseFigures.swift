import TorcBase

/// One node's statistics of a database, for STATUS, INFO and metrics. Their sums over all nodes describe the ring.
package struct DatabaseFigures: Equatable, Sendable {
    package let number: UInt8
    /// The keys in the slots that the node leads, and their bytes as `maxmemory` counts them.
    package var keys: UInt64 = 0
    package var bytes: UInt64 = 0
    /// Counted since the node started.
    package var hits: UInt64 = 0
    package var misses: UInt64 = 0
    package var evictedKeys: UInt64 = 0

    package init(number: UInt8) { self.number = number }

    private static var counts: [WritableKeyPath<Self, UInt64>] { [\.keys, \.bytes, \.hits, \.misses, \.evictedKeys] }

    package mutating func add(_ other: DatabaseFigures) {
        for count in Self.counts { self[keyPath: count] &+= other[keyPath: count] }
    }
}

extension DatabaseFigures: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        for count in Self.counts { writer.write(self[keyPath: count]) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(number: try reader.readUInt8())
        for count in Self.counts { self[keyPath: count] = try reader.readUInt64() }
    }
}

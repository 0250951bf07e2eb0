import TorcBase
import TorcModel

/// How much data a shard has at its leader.
package struct ShardSize: Equatable, Sendable {
    package let shard: ShardID
    package let bytes: UInt64

    package init(shard: ShardID, bytes: UInt64) { (self.shard, self.bytes) = (shard, bytes) }
}

/// On the wire: do not change.
extension ShardSize: WireFormat {
    static let wireBytes: Int = 10

    package func write(to writer: inout ByteWriter) {
        writer.write(shard)
        writer.write(bytes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        self.init(shard: try reader.read(), bytes: try reader.readUInt64())
    }
}

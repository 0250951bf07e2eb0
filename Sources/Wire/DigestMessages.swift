import TorcBase
import TorcModel

/// What the sender's table of a shard adds up to when everything up to `position` is applied.
package struct Vouch: Equatable, Sendable {
    package let shard: ShardID
    package let epoch: Epoch
    package let position: Version
    package let digest: UInt64

    package init(shard: ShardID, epoch: Epoch, position: Version, digest: UInt64) {
        self.shard = shard
        self.epoch = epoch
        self.position = position
        self.digest = digest
    }
}

extension Vouch: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(shard)
        writer.write(epoch)
        writer.write(position)
        writer.write(digest)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let shard: ShardID = try reader.read()
        let epoch = try reader.readUInt32()
        let position: Version = try reader.read()
        self.init(shard: shard, epoch: epoch, position: position, digest: try reader.readUInt64())
    }
}

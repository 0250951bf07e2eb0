import TorcBase
import TorcModel

/// Writes of a shard in the primary's order, and how far they are committed. Without entries it says only that.
package struct Append: Equatable, Sendable {
    package let shard: ShardID
    package let epoch: Epoch
    /// The version before the entry: a member takes that only if it has all up to there.
    package let previous: Version
    /// Nil: there is nothing new but what follows.
    package let entry: LogEntry?
    /// The last committed version.
    package let commit: Version
    /// What every member has durably: no log need keep it any longer.
    package let stable: Version

    package init(
        shard: ShardID, epoch: Epoch, previous: Version, entry: LogEntry?, commit: Version, stable: Version
    ) {
        self.shard = shard
        self.epoch = epoch
        self.previous = previous
        self.entry = entry
        self.commit = commit
        self.stable = stable
    }
}

extension Append: WireFormat {
    /// The bytes of one without an entry.
    package static let wireBytesMin = 31

    package func write(to writer: inout ByteWriter) {
        writer.pack(count: Self.wireBytesMin) { target in
            target.pack(shard.rawValue)
            target.pack(epoch)
            target.pack(previous.rawValue)
            target.pack(commit.rawValue)
            target.pack(stable.rawValue)
            target.pack(UInt8(entry == nil ? 0 : 1))
        }
        entry?.write(to: &writer)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let shard: ShardID = try reader.read()
        let epoch = try reader.readUInt32()
        let previous: Version = try reader.read()
        let commit: Version = try reader.read()
        let stable: Version = try reader.read()
        self.init(
            shard: shard, epoch: epoch, previous: previous, entry: try reader.readOptional(), commit: commit, stable: stable)
    }
}

/// What a member or learner tells its primary of itself: on a new connection, when it becomes complete,
/// when it seals, and when it was sent something that does not fit.
package struct MemberState: Equatable, Sendable {
    package let shard: ShardID
    package let epoch: Epoch
    package let isComplete: Bool
    package let isSealed: Bool
    /// Its durable position.
    package let position: Version

    package init(
        shard: ShardID, epoch: Epoch, isComplete: Bool, isSealed: Bool, position: Version
    ) {
        self.shard = shard
        self.epoch = epoch
        self.isComplete = isComplete
        self.isSealed = isSealed
        self.position = position
    }
}

extension MemberState: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(shard)
        writer.write(epoch)
        writer.write(isComplete)
        writer.write(isSealed)
        writer.write(position)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let shard: ShardID = try reader.read()
        let epoch = try reader.readUInt32()
        let isComplete = try reader.readBool()
        let isSealed = try reader.readBool()
        self.init(
            shard: shard, epoch: epoch, isComplete: isComplete, isSealed: isSealed, position: try reader.read())
    }
}

/// How far something is in the order of a shard, in `epoch`.
package struct ShardPosition: Equatable, Sendable {
    package let shard: ShardID
    package let epoch: Epoch
    package let position: Version

    package init(shard: ShardID, epoch: Epoch, position: Version) {
        self.shard = shard
        self.epoch = epoch
        self.position = position
    }
}

extension ShardPosition: WireFormat {
    package static let wireBytes = 14

    package func write(to writer: inout ByteWriter) {
        writer.pack(count: Self.wireBytes) { target in
            target.pack(shard.rawValue)
            target.pack(epoch)
            target.pack(position.rawValue)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let shard: ShardID = try reader.read()
        let epoch = try reader.readUInt32()
        self.init(shard: shard, epoch: epoch, position: try reader.read())
    }
}

/// What a reader follows a primary in.
package struct Freshness: Equatable, Sendable {
    /// Of the question, by the reader's clock.
    package let askedAt: UInt64
    /// A bit for each shard, the first in the lowest.
    package let shards: [UInt64]

    package init(askedAt: UInt64, shards: [UInt64]) {
        self.askedAt = askedAt
        self.shards = shards
    }
}

extension Freshness: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(askedAt)
        writer.write(shards)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let askedAt = try reader.readUInt64()
        let shards: [UInt64] = try reader.readArray(elementBytesMin: 8)
        guard shards.count == ShardID.count / 64 else { throw .invalid("set of slots") }
        self.init(askedAt: askedAt, shards: shards)
    }
}

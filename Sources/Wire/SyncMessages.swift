import TorcBase
import TorcModel

/// Asks for what the sender lacks of a shard: the log beyond its position, or the next piece of a copy.
package struct Fetch: Equatable, Sendable {
    package enum Want: Equatable, Sendable {
        /// The sender holds the shard as of `position`, gained in `heldEpoch`.
        case log(heldEpoch: Epoch, position: Version)
        /// The sender takes a copy and has all keys up to and with `after` (nil: none yet).
        case copy(after: [UInt8]?)
        /// The sender has entries of that digest there, and wants to know whether they are right.
        case compare(KeyRange, digest: UInt64)
        /// The sender has these entries there, in key order, and wants what makes them right.
        case difference(KeyRange, names: [EntryName])
        /// The sender has these digests in the next slots of a shard, and wants to know which of them it can skip.
        case equalSlots(from: Slot, digests: [UInt64])

        package var isLog: Bool {
            if case .log = self { true } else { false }
        }
    }

    package let shard: ShardID
    /// The sender's configuration of the shard; only who is complete in the same one answers.
    package let epoch: Epoch
    /// Names this question of its sender; the answer carries it, so that a late one is known as such.
    package let number: UInt64
    package let want: Want

    package init(shard: ShardID, epoch: Epoch, number: UInt64, want: Want) {
        self.shard = shard
        self.epoch = epoch
        self.number = number
        self.want = want
    }
}

extension Fetch: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(shard)
        writer.write(epoch)
        writer.write(number)
        switch want {
        case .log(let heldEpoch, let position):
            writer.write(UInt8(1))
            writer.write(heldEpoch)
            writer.write(position)
        case .copy(nil):
            writer.write(UInt8(2))
        case .copy(let after?):
            writer.write(UInt8(3))
            writer.write(after)
        case .compare(let range, let digest):
            writer.write(UInt8(4))
            writer.write(range)
            writer.write(digest)
        case .difference(let range, let names):
            writer.write(UInt8(5))
            writer.write(range)
            writer.write(names)
        case .equalSlots(let first, let digests):
            writer.write(UInt8(6))
            writer.write(first)
            writer.write(digests)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let shard: ShardID = try reader.read()
        let epoch = try reader.readUInt32()
        let number = try reader.readUInt64()
        self.init(shard: shard, epoch: epoch, number: number, want: try Fetch.readWant(from: &reader))
    }

    private static func readWant(from reader: inout ByteReader) throws(DecodeError) -> Want {
        switch try reader.readUInt8() {
        case 1:
            let heldEpoch = try reader.readUInt32()
            return .log(heldEpoch: heldEpoch, position: try reader.read())
        case 2: return .copy(after: nil)
        case 3: return .copy(after: try reader.readBytes(max: Limits.nameBytesMax))
        case 4:
            let range: KeyRange = try reader.read()
            return .compare(range, digest: try reader.readUInt64())
        case 5:
            let range: KeyRange = try reader.read()
            return .difference(range, names: try reader.readArray(elementBytesMin: 16))
        case 6:
            let first: Slot = try reader.read()
            return .equalSlots(from: first, digests: try reader.readArray(elementBytesMin: 8))
        default: throw .invalid("fetch")
        }
    }
}

/// Answers `Fetch`. Its sender is complete in `epoch`.
package struct Supply: Equatable, Sendable {
    package enum Content: Equatable, Sendable {
        /// Everything in the sender's log beyond `previous`: the receiver first discards what it has
        /// beyond that. With the last piece comes the digest of what is committed.
        case log(previous: Version, entries: [LogEntry], commit: Version, digest: UInt64?)
        /// The log does not reach back far enough: take a copy.
        case copyNeeded
        /// What the sender's table held between the key asked for and `through` (nil: the end of the
        /// shard) when everything up to `applied` was in it.
        case chunk(entries: EntryRun, through: [UInt8]?, applied: Version, tail: CopyTail?)
        /// The sender cannot help now; ask another.
        case refused
        /// What was asked for will come: others are served before.
        case later
        /// What the sender has from the key asked for up to `through` is not what the receiver has there.
        case differs(through: [UInt8]?)
        case difference(Difference)
        case equalSlots(EqualSlots)

        /// Whether who takes it gives up the table that it has.
        package var replacesTable: Bool {
            switch self {
            case .copyNeeded, .chunk, .differs, .difference, .equalSlots: true
            case .log, .refused, .later: false
            }
        }
    }

    package let shard: ShardID
    package let epoch: Epoch
    /// The number of the question.
    package let number: UInt64
    package let content: Content

    package init(shard: ShardID, epoch: Epoch, number: UInt64, content: Content) {
        self.shard = shard
        self.epoch = epoch
        self.number = number
        self.content = content
    }
}

/// What comes with the last piece of a copy.
package struct CopyTail: Equatable, Sendable {
    /// The request ids whose writes the copy contains, oldest first.
    package let requests: [RememberedRequest]
    /// The version of the last request id that was forgotten.
    package let forgotten: Version
    package let unmarked: UnmarkedRequests
    /// The encoded ids from before a recent split or merge, or empty.
    package var inherited: [UInt8] = []

    package init(requests: [RememberedRequest], forgotten: Version, unmarked: UnmarkedRequests) {
        self.requests = requests
        self.forgotten = forgotten
        self.unmarked = unmarked
    }
}

extension CopyTail: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(requests)
        writer.write(forgotten)
        writer.write(unmarked)
        writer.write(inherited)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(requests: reader.readArray(elementBytesMin: 34), forgotten: reader.read(), unmarked: reader.read())
        inherited = try reader.readBytes(max: Limits.valueBytesMax)
    }
}

extension Supply: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(shard)
        writer.write(epoch)
        writer.write(number)
        switch content {
        case .log(let previous, let entries, let commit, let digest):
            writer.write(UInt8(1))
            writer.write(previous)
            writer.write(commit)
            writer.write(digest)
            writer.write(entries)
        case .copyNeeded:
            writer.write(UInt8(2))
        case .chunk(let entries, let through, let applied, let tail):
            writer.write(UInt8(3))
            writer.write(entries)
            writer.write(through)
            writer.write(applied)
            writer.write(tail)
        case .later: writer.write(UInt8(7))
        case .refused:
            writer.write(UInt8(4))
        case .differs(let through):
            writer.write(UInt8(5))
            writer.write(through)
        case .difference(let difference):
            writer.write(UInt8(6))
            writer.write(difference)
        case .equalSlots(let slots):
            writer.write(UInt8(8))
            writer.write(slots)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let shard: ShardID = try reader.read()
        let epoch = try reader.readUInt32()
        let number = try reader.readUInt64()
        self.init(shard: shard, epoch: epoch, number: number, content: try Supply.readContent(from: &reader))
    }

    private static func readContent(from reader: inout ByteReader) throws(DecodeError) -> Content {
        switch try reader.readUInt8() {
        case 1:
            let previous: Version = try reader.read()
            let commit: Version = try reader.read()
            let digest = try reader.readBool() ? try reader.readUInt64() : nil
            return .log(
                previous: previous, entries: try reader.readArray(elementBytesMin: LogEntry.wireBytesMin),
                commit: commit, digest: digest)
        case 2: return .copyNeeded
        case 3:
            let entries: EntryRun = try reader.read()
            let through = try reader.readOptionalKey()
            let applied: Version = try reader.read()
            return .chunk(
                entries: entries, through: through, applied: applied, tail: try reader.readOptional())
        case 4: return .refused
        case 7: return .later
        case 5: return .differs(through: try reader.readOptionalKey())
        case 6: return .difference(try reader.read())
        case 8: return .equalSlots(try reader.read())
        default: throw .invalid("supply")
        }
    }
}

import TorcBase
import TorcModel

/// A write of a standby's follower (docs/design/feed.md#the-standby). It either empties databases or changes records, each at most once.
package struct MirrorWrite: Equatable, Sendable {
    package enum Kind: UInt8, Sendable {
        /// Part of a snapshot. What it replaces is of an earlier copy, whose pages nobody else will delete.
        case copy = 1
        case changes = 2
        /// As `changes`, but some of them may have been made already.
        case repeatedChanges = 3
    }

    /// Which part of a batch it is. Readers see a batch whole or not at all.
    package enum Part: UInt8, Sendable {
        case whole = 1
        /// More follows, so the shards that it changes keep their readers waiting.
        case leading = 2
        /// Lets the readers of all shards go on.
        case last = 3
    }

    /// That of the `StandbyState` under which it was sent.
    package var serial: UInt64 = 0
    /// The only epoch of its shard in which it may take effect.
    package var epoch: Epoch = 0
    package var kind: Kind
    package var part: Part = .whole
    package var mask: PageMask
    package var flushed: [Database] = []
    package var changes: [MirrorChange] = []

    package init(_ kind: Kind, mask: PageMask) { (self.kind, self.mask) = (kind, mask) }

    /// The same changes in one or more requests of moderate size.
    package func requests(bytesMax: Int = 4 << 20) -> [MirrorWrite] {
        var empty: MirrorWrite = self
        empty.changes = []
        var (requests, bytes): ([MirrorWrite], Int) = ([empty], 0)
        for change in changes {
            if bytes > 0, bytes + change.size > bytesMax { (requests, bytes) = (requests + [empty], 0) }
            requests[requests.count - 1].changes.append(change)
            bytes += change.size
        }
        return requests
    }
}

extension MirrorWrite: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(serial)
        writer.write(epoch)
        writer.write(kind.rawValue)
        writer.write(part.rawValue)
        writer.write(mask)
        writer.write(flushed.map(\.number))
        writer.write(changes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        (serial, epoch) = try (reader.readUInt64(), reader.readUInt32())
        guard let kind = Kind(rawValue: try reader.readUInt8()), let part = Part(rawValue: try reader.readUInt8()) else {
            throw .invalid("write of a standby")
        }
        (self.kind, self.part, mask) = (kind, part, try reader.read())
        flushed = try reader.readBytes(max: Database.count).map(Database.init(number:))
        changes = try reader.readArray(elementBytesMin: MirrorChange.wireBytesMin)
    }
}

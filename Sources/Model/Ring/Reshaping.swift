import TorcBase

/// What a decision does to the set of a shard's slots (docs/design/shards.md#splitting-and-merging). It never changes the members too.
package enum Reshaping: Hashable, Sendable {
    /// A shard that has become part of a union.
    package struct Part: Hashable, Sendable {
        package let shard: ShardID
        /// Its last epoch, and the end of its log.
        package let epoch: Epoch
        package let end: Version

        package init(shard: ShardID, epoch: Epoch, end: Version) { (self.shard, self.epoch, self.end) = (shard, epoch, end) }
    }

    /// Each set becomes a shard. Such a value is only proposed: `Configuration.outcomes` come into force in its place.
    case split([SlotSet])
    /// The shard serves nothing until that epoch of its receiver has ended.
    case retired(into: SlotEpoch)
    /// The receiver comes first.
    case union([Part])
}

extension Configuration {
    /// The configurations that come into force when this value is decided.
    package var outcomes: [Configuration] {
        guard case .split(let parts) = reshaping else { return [self] }
        return parts.map { Configuration(epoch: epoch, members: members, base: base, slots: $0, shapeEpoch: epoch) }
    }

    /// True for a split or union.
    package var changesShape: Bool { reshaping != nil && receiver == nil }

    /// Empty unless the shard began with this epoch, as the union of others.
    package var parts: [Reshaping.Part] { if case .union(let parts) = reshaping { parts } else { [] } }

    /// The shard that this one is about to be merged into.
    package var receiver: SlotEpoch? { if case .retired(let receiver) = reshaping { receiver } else { nil } }

    /// How far the log of the deciding shard reaches. A union's base may be the end of another part's log.
    package var predecessorEnd: Version { parts.first?.end ?? base }

    /// True if no split or merge lies between the two.
    package func hasShape(of other: Configuration) -> Bool { shapeEpoch == other.shapeEpoch && slots == other.slots }

    package var shard: ShardID { ShardID(startingAt: slots.first(from: 0) ?? Slot(key: [])) }
}

// The forms below are on disk and on the wire: do not change them.

extension Reshaping: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .split(let parts):
            writer.write(UInt8(1))
            writer.write(parts)
        case .retired(let receiver):
            writer.write(kind: 2, receiver.slot)
            writer.write(receiver.epoch)
        case .union(let parts):
            writer.write(UInt8(3))
            writer.write(parts)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .split(try reader.readArray(elementBytesMin: 4))
        case 2: self = .retired(into: try SlotEpoch(slot: reader.read(), epoch: reader.readUInt32()))
        case 3: self = .union(try reader.readArray(elementBytesMin: 14))
        default: throw .invalid("change of shape")
        }
    }

    /// Whether a shard with these slots can begin that epoch in this way.
    func fits(_ slots: SlotSet, epoch: Epoch, base: Version) -> Bool {
        switch self {
        case .split(let parts):
            parts.count > 1 && parts.reduce(0) { $0 + $1.count } == slots.count
                && parts.reduce(into: SlotSet()) { $0.formUnion($1) } == slots
        case .retired(let receiver): !slots.contains(receiver.slot)
        case .union(let parts):
            parts.count > 1 && parts[0].shard.firstSlot == slots.first(from: 0)
                && parts.allSatisfy { slots.contains($0.shard.firstSlot) && $0.epoch < epoch && $0.end <= base }
        }
    }
}

extension Reshaping.Part: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(shard)
        writer.write(epoch)
        writer.write(end)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(shard: reader.read(), epoch: reader.readUInt32(), end: reader.read())
    }
}

/// The count, and then a list of slots or a bit for each, whichever is shorter. An empty set has no form.
extension IDSet: WireFormat where Element == Slot {
    private static var listedMax: Int { Slot.count / 16 }

    package func write(to writer: inout ByteWriter) {
        writer.write(UInt16(clamping: count))
        if count > Self.listedMax { for word in words { writer.write(word) } } else { for slot in self { writer.write(slot) } }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let count: Int = Int(try reader.readUInt16())
        self.init()
        if count > Self.listedMax {
            var words: [UInt64] = emptyIDSetWords
            for index in words.indices { words[index] = try reader.readUInt64() }
            self = SlotSet(words: words) ?? self
        } else {
            for _ in 0..<count { insert(try reader.read()) }
        }
        guard count > 0, self.count == count else { throw .invalid("slots") }
    }
}

import TorcBase

/// Names a replicated log, with its leader and members. A record is named by its slot and its name instead.
///
/// Every shard has one slot, whose number it bears on disk and on the wire. The conversions in this file rely on that.
package struct ShardID: SmallID, Hashable, Comparable, CustomStringConvertible {
    package static var count: Int { Slot.count }
    package static var all: some Sequence<ShardID> { Slot.all.lazy.map { $0.shard } }

    package let slot: Slot

    init(of slot: Slot) { self.slot = slot }

    package init?(_ index: Int) {
        guard let slot = Slot(index) else { return nil }
        self.slot = slot
    }

    package var index: Int { slot.index }
    package var rawValue: UInt16 { slot.rawValue }
    package var description: String { slot.description }

    package static func < (left: ShardID, right: ShardID) -> Bool { left.slot < right.slot }
}

extension ShardID: WireFormat {
    package func write(to writer: inout ByteWriter) { slot.write(to: &writer) }
    package init(from reader: inout ByteReader) throws(DecodeError) { slot = try Slot(from: &reader) }
}

extension Slot {
    /// The shard whose log changes this slot.
    package var shard: ShardID { ShardID(of: self) }
}

extension ShardSet {
    package var slots: SlotSet { SlotSet(sameNumbersAs: self) }
}

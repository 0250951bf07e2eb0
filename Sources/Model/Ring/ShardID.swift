import TorcBase

/// Names a replicated log, with its leader and members. A record is named by its slot and its name instead.
///
/// A shard bears the number of its lowest slot, on disk and on the wire. Its `Configuration` says which other slots it has.
package struct ShardID: SmallID, Hashable, Comparable, CustomStringConvertible {
    package static var count: Int { Slot.count }

    package let firstSlot: Slot

    package init(startingAt slot: Slot) { firstSlot = slot }

    package init?(_ index: Int) {
        guard let slot = Slot(index) else { return nil }
        firstSlot = slot
    }

    package var index: Int { firstSlot.index }
    package var rawValue: UInt16 { firstSlot.rawValue }
    package var description: String { firstSlot.description }

    package static func < (left: ShardID, right: ShardID) -> Bool { left.firstSlot < right.firstSlot }
}

extension ShardID: WireFormat {
    package func write(to writer: inout ByteWriter) { firstSlot.write(to: &writer) }
    package init(from reader: inout ByteReader) throws(DecodeError) { firstSlot = try Slot(from: &reader) }
}

extension ShardSet {
    package var firstSlots: SlotSet { SlotSet(sameNumbersAs: self) }
}

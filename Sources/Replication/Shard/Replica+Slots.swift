import TorcModel
import TorcStore

/// A shard's slots, and their records as one table.
///
/// Copies and comparisons name a record by its *path*. That is the slot in two bytes, the byte 1, and the name, so that paths
/// sort by slot.
extension Replica {
    package var firstSlot: Slot { shard.firstSlot }
    /// True if the shard has all slots of the ring.
    @inline(__always)
    package var spansRing: Bool { slotTallies.spansRing }
    /// True if it has only some of them.
    @inline(__always)
    package var isPartial: Bool { !spansRing }

    package var needsSplit: Bool { slotTallies.needsSplit }

    package var slots: SlotSet { slotTallies.slots }
    package var slotCount: Int { slotTallies.slots.count }
    /// The slots with keys of the sharded database 0.
    package var occupiedSlots: SlotSet { slotTallies.occupied }

    package func holds(_ slot: Slot) -> Bool { slotTallies.slots.contains(slot) }
    package func nextSlot(after slot: Slot) -> Slot? { slotTallies.slots.first(from: slot.index + 1) }

    package func forEachSlot(_ body: (Slot) -> Void) { slotTallies.slots.forEach(body) }

    // MARK: Paths

    func path(of name: [UInt8], in slot: Slot) -> [UInt8] { Self.prefix(of: slot, 1) + name }

    /// A path that comes before all of the slot's records, and one that comes after them.
    func bounds(of slot: Slot) -> (start: [UInt8], end: [UInt8]) {
        (Self.prefix(of: slot, 0), Self.prefix(of: slot, 2))
    }

    /// Nil if the path names no record of this shard.
    func record(at path: [UInt8]) -> (slot: Slot, name: [UInt8])? {
        guard path.count >= 3, path[2] == 1, let slot = Slot(Int(path[0]) << 8 | Int(path[1])), holds(slot) else { return nil }
        return (slot, Array(path.dropFirst(3)))
    }

    /// Where the records after `path` begin: in which slot, and after which name. Nil if no slot is left.
    func position(after path: [UInt8]?) -> (slot: Slot, after: [UInt8]?)? {
        guard let path else { return (firstSlot, nil) }
        if let (slot, name) = record(at: path) { return (slot, name) }
        guard path.count >= 3 else { return nil }
        return slots.first(from: (Int(path[0]) << 8 | Int(path[1])) + (path[2] == 0 ? 0 : 1)).map { ($0, nil) }
    }

    private static func prefix(of slot: Slot, _ kind: UInt8) -> [UInt8] {
        [UInt8(slot.rawValue >> 8), UInt8(truncatingIfNeeded: slot.rawValue), kind]
    }
}

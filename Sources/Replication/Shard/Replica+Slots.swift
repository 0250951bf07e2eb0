import TorcModel
import TorcStore

/// A shard's slots, and their records as one table.
///
/// Copies and comparisons name a record by its *path*. Unless the shard is wide, that is the record's name. Otherwise it is the slot in
/// two bytes, the byte 1, and the name, so that paths sort by slot. They are on the wire: do not change them.
extension Replica {
    package var firstSlot: Slot { shard.firstSlot }
    /// True if its configurations name its slots. A split may leave such a shard with only one.
    @inline(__always)
    package var isWide: Bool { wide != nil }
    /// True if the shard has all slots of the ring.
    @inline(__always)
    package var spansRing: Bool { wide?.spansRing ?? false }
    /// True for a wide shard that has only some of the slots.
    @inline(__always)
    package var isPartial: Bool { wide?.spansRing == false }
    package var needsSplit: Bool { wide?.needsSplit ?? false }
    package var slots: SlotSet { wide?.slots ?? SlotSet([firstSlot]) }
    package var slotCount: Int { wide?.slots.count ?? 1 }

    package func holds(_ slot: Slot) -> Bool { wide?.slots.contains(slot) ?? (slot == firstSlot) }
    package func nextSlot(after slot: Slot) -> Slot? { wide?.slots.first(from: slot.index + 1) }

    package func forEachSlot(_ body: (Slot) -> Void) {
        if let wide { wide.slots.forEach(body) } else { body(firstSlot) }
    }

    /// How the shard's log entries name `slot`.
    @inline(__always)
    package func label(of slot: Slot) -> Slot? { isWide ? slot : nil }

    /// The change as the shard's log has it.
    package func placed(_ change: LogEntry.Change, under key: [UInt8], in slot: Slot) -> LogEntry.Change {
        isWide ? change.placed(under: key, in: slot) : change
    }

    // MARK: Paths

    func path(of name: [UInt8], in slot: Slot) -> [UInt8] { isWide ? Self.prefix(of: slot, 1) + name : name }

    /// A path that comes before all of the slot's records, and one that comes after them. Nil stands for the table's ends.
    func bounds(of slot: Slot) -> (start: [UInt8]?, end: [UInt8]?) {
        isWide ? (Self.prefix(of: slot, 0), Self.prefix(of: slot, 2)) : (nil, nil)
    }

    /// Nil if the path names no record of this shard.
    func record(at path: [UInt8]) -> (slot: Slot, name: [UInt8])? {
        guard isWide else { return (firstSlot, path) }
        guard path.count >= 3, path[2] == 1, let slot = Slot(Int(path[0]) << 8 | Int(path[1])), holds(slot) else { return nil }
        return (slot, Array(path.dropFirst(3)))
    }

    /// Where the records after `path` begin: in which slot, and after which name. Nil if no slot is left.
    func position(after path: [UInt8]?) -> (slot: Slot, after: [UInt8]?)? {
        guard let path else { return (firstSlot, nil) }
        if let (slot, name) = record(at: path) { return (slot, name) }
        guard path.count >= 3 else { return nil }
        return wide?.slots.first(from: (Int(path[0]) << 8 | Int(path[1])) + (path[2] == 0 ? 0 : 1)).map { ($0, nil) }
    }

    private static func prefix(of slot: Slot, _ kind: UInt8) -> [UInt8] {
        [UInt8(slot.rawValue >> 8), UInt8(truncatingIfNeeded: slot.rawValue), kind]
    }
}

import TorcModel

/// Of every slot of a node, when something in it expires first and how many entries expire some time. In rows of numbers:
/// so the few slots in which something has expired are found among 16,384 in some microseconds.
///
/// Invariant: a count that is known is that of the slot's table.
package struct SlotExpiries {
    private static let unknown: Int32 = -1

    private var soonest = [Timestamp](repeating: Timestamp(milliseconds: 0), count: Slot.count)
    private var counts = [Int32](repeating: unknown, count: Slot.count)

    /// No entry of the slot expires before.
    mutating func setSoonest(_ time: Timestamp, in slot: Slot) { soonest[slot.index] = time }

    package func mayHaveExpired(_ slot: Slot, at now: Timestamp) -> Bool { soonest[slot.index] <= now }

    /// Nil: nobody has counted them yet.
    package subscript(slot: Slot) -> Int? {
        get { counts[slot.index] == Self.unknown ? nil : Int(counts[slot.index]) }
        set { counts[slot.index] = newValue.map { Int32(clamping: $0) } ?? Self.unknown }
    }

    /// There are so many more, or less.
    mutating func change(_ slot: Slot, by difference: Int32) {
        if counts[slot.index] != Self.unknown { counts[slot.index] += difference }
    }
}

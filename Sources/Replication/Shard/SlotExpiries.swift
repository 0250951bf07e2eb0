import TorcModel

/// Each slot's earliest expiry, and its number of entries with a TTL. With flat arrays, a scan of all 16,384 slots takes
/// microseconds.
///
/// Invariant: a known count matches the slot's table.
package struct SlotExpiries {
    private static let unknown: Int32 = -1

    private var soonest = [Timestamp](repeating: Timestamp(milliseconds: 0), count: Slot.count)
    private var counts = [Int32](repeating: unknown, count: Slot.count)

    /// Sets a lower bound of the slot's expiry times.
    mutating func setSoonest(_ time: Timestamp, in slot: Slot) { soonest[slot.index] = time }

    /// A lower bound of the slot's expiry times; zero while unknown.
    package func soonest(in slot: Slot) -> Timestamp { soonest[slot.index] }

    package func mayHaveExpired(_ slot: Slot, at now: Timestamp) -> Bool { soonest[slot.index] <= now }

    /// The number of entries with a TTL; nil until they have been counted.
    package subscript(slot: Slot) -> Int? {
        get { counts[slot.index] == Self.unknown ? nil : Int(counts[slot.index]) }
        set { counts[slot.index] = newValue.map { Int32(clamping: $0) } ?? Self.unknown }
    }

    /// Adjusts the count, if it is known.
    mutating func change(_ slot: Slot, by difference: Int32) {
        if counts[slot.index] != Self.unknown { counts[slot.index] += difference }
    }
}

import TorcBase
import TorcModel

/// Draws random slots, weighted by their key counts.
///
/// Counting thousands of slots takes a good part of a millisecond, so the weights are cached and may be slightly stale.
package struct SlotSampler {
    private static let ageMax = Duration.milliseconds(100)

    private var slots: [Slot] = []
    /// The running totals of the slots' key counts.
    private var sums: [UInt64] = []
    private var countedAt: Instant?

    package private(set) var total: UInt64 = 0

    package init() {}

    /// - Parameters:
    ///   - total: the number of keys in all slots.
    ///   - keys: returns a slot's key count.
    package mutating func update(_ total: UInt64, at now: Instant, _ all: SlotSet, keys: (Slot) -> UInt64) {
        let difference = max(total, self.total) - min(total, self.total)
        if let countedAt, now.since(countedAt) < Self.ageMax, difference <= self.total / 100 { return }
        slots.removeAll(keepingCapacity: true)
        sums.removeAll(keepingCapacity: true)
        var sum: UInt64 = 0
        for slot in all {
            let count = keys(slot)
            guard count > 0 else { continue }
            sum += count
            slots.append(slot)
            sums.append(sum)
        }
        (self.total, countedAt) = (sum, now)
    }

    /// Makes the next `update` count again.
    /// - Returns: false if the counts are no older than `now`.
    package mutating func discardCounts(before now: Instant) -> Bool {
        guard let countedAt, countedAt < now else { return false }
        self.countedAt = nil
        return true
    }

    package func draw(using random: inout Random) -> Slot? {
        guard let last = sums.last else { return nil }
        let rank = UInt64.random(in: 0..<last, using: &random)
        // Find the first slot whose running total exceeds the rank.
        return slots[(0..<sums.count - 1).partition { sums[$0] <= rank }]
    }
}

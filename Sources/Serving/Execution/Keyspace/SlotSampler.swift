import TorcBase
import TorcModel

/// Draws slots by chance, each as often as it has keys.
///
/// To look at thousands of slots takes part of a millisecond: so while keys come and go the counts may be a moment old.
struct SlotSampler {
    private static let ageMax = Duration.milliseconds(100)

    private var slots: [Slot] = []
    /// Of each of them, how many keys it and those before it have.
    private var sums: [UInt64] = []
    private var countedAt: Instant?

    private(set) var total: UInt64 = 0

    /// - Parameters:
    ///   - total: how many keys all of them have.
    ///   - keys: of a slot.
    mutating func update(_ total: UInt64, at now: Instant, _ all: SlotSet, keys: (Slot) -> UInt64) {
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
    mutating func discardCounts(before now: Instant) -> Bool {
        guard let countedAt, countedAt < now else { return false }
        self.countedAt = nil
        return true
    }

    func draw(using random: inout Random) -> Slot? {
        guard let last = sums.last else { return nil }
        let rank = UInt64.random(in: 0..<last, using: &random)
        // The first whose sum is above it.
        var (low, high) = (0, sums.count - 1)
        while low < high {
            let middle = (low + high) / 2
            if sums[middle] > rank { high = middle } else { low = middle + 1 }
        }
        return slots[low]
    }
}

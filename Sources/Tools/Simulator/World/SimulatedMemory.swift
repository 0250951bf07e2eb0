import TorcBase
import TorcModel

/// Which keys a `SimulatedDisk` has in memory, in a world with cold entries. A key is warm for a short while after it was written or
/// read from the disk, and cold otherwise, whether it exists or not.
struct SimulatedMemory {
    private struct Fetch {
        let slot: Slot
        let keys: [[UInt8]]
        let due: Instant
        /// False for a fetch of expired entries.
        let isNumbered: Bool
    }

    private var random: Random
    private var warmUntil: [Slot: [[UInt8]: Instant]] = [:]
    private var fetches: [Fetch] = []
    private var begun: UInt64 = 0
    private var ended: UInt64 = 0

    init(random: Random) { self.random = random }

    /// When the next fetch ends. A fetch wakes the node only once: if its requests have expired, the node may never collect it.
    func nextDue(after now: Instant) -> Instant? { fetches.first { $0.due > now }?.due }

    func isWarm(_ key: [UInt8], in slot: Slot, at now: Instant) -> Bool { warmUntil[slot]?[key].map { $0 >= now } ?? false }

    /// Often only for the present turn, so that requests need several rounds.
    mutating func warm(_ key: [UInt8], in slot: Slot, at now: Instant) {
        let span: Duration = random.chance(permille: 300) ? .zero : random.duration(in: .zero ... .milliseconds(400))
        warmUntil[slot, default: [:]][key] = now + span
    }

    /// - Returns: the number of the latest numbered fetch.
    mutating func fetch(_ keys: [[UInt8]], in slot: Slot, from start: Instant, isNumbered: Bool) -> UInt64 {
        let slowest: Duration = .milliseconds(random.chance(permille: 50) ? 100 : 3)
        let due: Instant = max(fetches.last?.due ?? start, start + random.duration(in: .microseconds(20)...slowest))
        fetches.append(Fetch(slot: slot, keys: keys, due: due, isNumbered: isNumbered))
        if isNumbered { begun += 1 }
        return begun
    }

    mutating func takeFetched(at now: Instant) -> UInt64 {
        while let first = fetches.first, first.due <= now {
            fetches.removeFirst()
            for key in first.keys { warm(key, in: first.slot, at: now) }
            if first.isNumbered { ended += 1 }
        }
        return ended
    }

    func isFetchingExpired(in slot: Slot) -> Bool { fetches.contains { !$0.isNumbered && $0.slot == slot } }

    /// The process has ended.
    mutating func forget() { self = SimulatedMemory(random: random) }
}

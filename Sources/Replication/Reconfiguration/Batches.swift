import TorcBase

/// Lets changes begin several at a time, with a pause in between.
///
/// The changes of a batch share turns, messages and syncs, which cost more than the changes themselves. The pause leaves the
/// processor to the clients.
struct Batches {
    private let size: Int
    private let rateMax: Int
    private let span: Duration
    /// The earliest time for the next batch.
    private(set) var nextAt = Instant.zero
    /// How many changes may still begin in this batch.
    private(set) var left = 0
    /// The peak length of the queue since it was last empty.
    private var mostWaiting = 0

    /// - Parameters:
    ///   - size: the most changes in a batch.
    ///   - rate: the most changes a second on average; 0 for no limit.
    ///   - span: the time over which to spread the waiting changes, at between an eighth of `rate` and `rate`; zero for no
    ///     spreading.
    init(size: Int, rate: Int, span: Duration = .zero) {
        self.size = max(size, 1)
        self.span = span
        rateMax = rate
    }

    /// The current rate in changes a second; 0 for no limit.
    private var rate: Int { rate(for: mostWaiting) }

    /// - Parameter count: the number of waiting changes.
    private func rate(for count: Int) -> Int {
        guard span > .zero else { return rateMax }
        return min(rateMax, max(count * 1_000_000 / Int(span.wholeMicroseconds), rateMax / 8, 1))
    }

    /// The minimum time to start `count` waiting changes.
    func time(for count: Int) -> Duration {
        let rate = rate(for: count)
        return rate > 0 ? .milliseconds(count * 1_000 / rate) : .zero
    }

    /// Starts a batch if it is due and at most half a batch is unfinished.
    /// - Parameters:
    ///   - underWay: the number of unfinished changes.
    ///   - waiting: the number of changes that could start.
    mutating func begin(now: Instant, underWay: Int, waiting: Int) {
        mostWaiting = waiting > 0 ? max(mostWaiting, waiting) : 0
        guard now >= nextAt, waiting > 0, underWay <= size / 2 else { return }
        left = min(size - underWay, waiting)
        nextAt = now + (rate > 0 ? .microseconds(size * 1_000_000 / rate) : .zero)
    }

    /// Whether nothing waits and no batch is open.
    var isIdle: Bool { mostWaiting == 0 && left == 0 }

    /// Counts one change against the batch. Returns false if the batch is used up.
    mutating func admit() -> Bool {
        guard left > 0 else { return false }
        left -= 1
        return true
    }

    /// All changes of a batch start in the same turn.
    mutating func endTurn() { left = 0 }
}

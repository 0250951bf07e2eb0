import TorcBase
import TorcModel

/// How many shards may be closed at a time for a planned change of hands, and which wait for it.
///
/// Invariant: no more than `countMax` are closed; they close in batches, with pauses in which clients are served.
struct Closings {
    private(set) var countMax: Int
    private(set) var underWay = 0
    private var batches: Batches
    private var waiting = ShardSet()
    /// Closed to shrink, until those that stay have said a word.
    private var unheard = ShardSet()

    init(countMax: Int, rate: Int) {
        self.countMax = countMax
        batches = Batches(size: countMax, rate: rate)
    }

    /// From now on without pauses.
    mutating func hurry(countMax: Int) {
        self.countMax = countMax
        batches = Batches(size: countMax, rate: 0)
    }

    /// Whether nothing waits.
    var isIdle: Bool { waiting.isEmpty && batches.isIdle }
    /// Whether a shard is closed, or waits for that.
    var areAny: Bool { underWay > 0 || !waiting.isEmpty }

    /// When the next batch may begin; nil: nothing waits for it.
    var nextAt: Instant? { !waiting.isEmpty && underWay <= countMax / 2 ? batches.nextAt : nil }

    /// Begins a batch if it is time.
    /// - Returns: those that may close in it, to be looked at again.
    mutating func takeWaiting(now: Instant) -> [ShardID] {
        batches.begin(now: now, underWay: underWay, waiting: waiting.count)
        guard !waiting.isEmpty else { return [] }
        return (0..<min(batches.left, waiting.count)).compactMap { _ in waiting.removeFirst() }
    }

    /// Whether one more shard may be closed; then it is. Else it waits.
    mutating func begin(_ shard: ShardID) -> Bool {
        guard batches.take() else {
            waiting.insert(shard)
            return false
        }
        underWay += 1
        return true
    }

    mutating func end() { underWay -= 1 }

    mutating func waitForWord(_ shard: ShardID) { unheard.insert(shard) }
    /// Somebody has said one.
    mutating func takeUnheard() -> ShardSet { unheard.take() }

    mutating func wait(_ shard: ShardID) { waiting.insert(shard) }
    mutating func endTurn() { batches.endTurn() }
}

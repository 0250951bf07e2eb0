import TorcBase
import TorcModel

/// Which shard the scrub looks at next, and how much it may read.
///
/// Invariants: in each round every shard that is held has its turn once, those in a hurry before all others; in the long run no
/// more is read than the rate allows.
struct ScrubRound {
    /// A tick that comes late earns no more than this: to make up for all that it missed would make its turn a long one.
    private static let arrearsMax = Duration.milliseconds(100)

    private let bytesPerSecond: Int
    private let interval: Duration
    /// Bytes that may be read.
    private var credit = 0
    /// The index of the shard that the round has come to.
    private var cursor = 0
    private var nextAt: Instant
    private var hurried = ShardSet()

    /// - Parameters:
    ///   - bytesPerSecond: 0: nothing is read.
    ///   - interval: from the end of one round to the beginning of the next.
    init(bytesPerSecond: Int, interval: Duration, now: Instant) {
        self.bytesPerSecond = bytesPerSecond
        self.interval = interval
        nextAt = now + interval
    }

    /// Whether anything may be read.
    var isOpen: Bool { credit > 0 }

    /// So much time has passed.
    mutating func earn(_ span: Duration) {
        let earned = Int(clamping: min(span, Self.arrearsMax).wholeMicroseconds) * bytesPerSecond / 1_000_000
        credit = min(credit + earned, bytesPerSecond / 10)
    }

    mutating func spend(_ bytes: Int) { credit -= bytes }

    /// The shard is looked at before all others.
    mutating func hurry(_ shard: ShardID) { hurried.insert(shard) }

    /// There is no hurry any more.
    mutating func calm(_ shard: ShardID) { hurried.remove(shard) }

    /// The shard whose turn it is; nil: the round is over.
    /// - Parameter isReady: whether the shard can be looked at now; else its turn is over.
    mutating func next(now: Instant, _ isReady: (ShardID) -> Bool) -> ShardID? {
        while let shard = hurried.first(where: { _ in true }) {
            if isReady(shard) { return shard }
            hurried.remove(shard)
        }
        while cursor < ShardID.count {
            if let shard = ShardID(cursor), isReady(shard) { return shard }
            cursor += 1
        }
        guard now >= nextAt else { return nil }
        nextAt = now + interval
        cursor = 0
        return nil
    }

    /// All of the shard has been looked at.
    mutating func end(_ shard: ShardID) {
        if hurried.contains(shard) {
            hurried.remove(shard)
        } else if cursor == shard.index {
            cursor += 1
        }
    }
}

import TorcBase
import TorcModel

/// Upper bounds on the staleness of a read replica's copies.
///
/// Invariant: a shard's copy includes every write that was committed and acknowledged to a client by the time in `latest`.
struct CopyAges {
    /// How often the leaders are asked.
    private static let questionInterval = Duration.milliseconds(500)

    private var latest = [Instant](repeating: .zero, count: ShardID.count)
    /// When the read replica began to follow each stream. The answer to an earlier question does not cover what it missed until
    /// then.
    private var followedSince = [Instant](repeating: .zero, count: ShardID.count)
    private var nextQuestionAt = Instant.zero

    /// Whether to ask now.
    mutating func mustAsk(now: Instant) -> Bool {
        guard now >= nextQuestionAt else { return false }
        nextQuestionAt = now + Self.questionInterval
        return true
    }

    mutating func follow(_ shard: ShardID, since now: Instant) { followedSince[shard.index] = now }

    /// The copy includes everything that was committed at `askedAt`.
    mutating func freshen(_ shard: ShardID, askedAt: Instant) {
        guard askedAt > followedSince[shard.index] else { return }
        latest[shard.index] = max(latest[shard.index], askedAt)
    }

    /// Nil if the age is not known yet.
    func age(of shard: ShardID, now: Instant) -> Duration? {
        latest[shard.index] == .zero ? nil : now.since(latest[shard.index])
    }

    /// The age of the oldest copy; nil if any age is unknown.
    func oldest(of shards: ShardSet, now: Instant) -> Duration? {
        var oldest = Duration.zero
        for shard in shards {
            guard let age = age(of: shard, now: now) else { return nil }
            oldest = max(oldest, age)
        }
        return shards.isEmpty ? nil : oldest
    }
}

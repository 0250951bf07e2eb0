import TorcBase
import TorcModel

/// How old the copies of a read replica may be.
///
/// Invariant: the copy of a shard shows all that was committed, and that clients had heard of, when `latest` says. So what is read
/// in it is at most as old as the time since.
struct CopyAges {
    /// How often the others are asked.
    private static let questionInterval = Duration.milliseconds(500)

    private var latest = [Instant](repeating: .zero, count: ShardID.count)
    /// When the read replica began to follow the shard's stream: an answer to a question from before says nothing of what was missed
    /// until then.
    private var followedSince = [Instant](repeating: .zero, count: ShardID.count)
    private var nextQuestionAt = Instant.zero

    /// Whether to ask now.
    mutating func mustAsk(now: Instant) -> Bool {
        guard now >= nextQuestionAt else { return false }
        nextQuestionAt = now + Self.questionInterval
        return true
    }

    mutating func follow(_ shard: ShardID, since now: Instant) { followedSince[shard.index] = now }

    /// The copy has all that there was then.
    mutating func freshen(_ shard: ShardID, askedAt: Instant) {
        guard askedAt > followedSince[shard.index] else { return }
        latest[shard.index] = max(latest[shard.index], askedAt)
    }

    /// Nil: nothing is known of it yet.
    func age(of shard: ShardID, now: Instant) -> Duration? {
        latest[shard.index] == .zero ? nil : now.since(latest[shard.index])
    }

    /// That of the oldest copy; nil: of one nothing is known yet.
    func oldest(of shards: ShardSet, now: Instant) -> Duration? {
        var oldest = Duration.zero
        for shard in shards {
            guard let age = age(of: shard, now: now) else { return nil }
            oldest = max(oldest, age)
        }
        return shards.isEmpty ? nil : oldest
    }
}

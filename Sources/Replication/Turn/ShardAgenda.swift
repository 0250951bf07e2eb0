import TorcModel

/// Which shards are to be looked at (`Replicator.step`), and when.
///
/// Invariant: a turn looks at all shards to which something has happened, and at no more than `reviewsPerTurnMax` of the others: all
/// 16,384 at once would hold up the clients.
struct ShardAgenda {
    private let reviewsPerTurnMax: Int
    /// How many reviews may still begin in this turn.
    private var reviewsLeft: Int
    /// Shards that are looked at a few in each turn, since the ring or a connection has changed.
    private var reviews = ShardSet()
    /// Those of them whose leader is to hear where this node stands.
    private var introductions = ShardSet()
    /// Shards that are looked at before this turn ends.
    private var due = ShardSet()
    /// Shards that wait for time to pass.
    private(set) var watched = ShardSet()

    init(reviewsPerTurnMax: Int) {
        self.reviewsPerTurnMax = reviewsPerTurnMax
        reviewsLeft = reviewsPerTurnMax
    }

    /// Has the shard looked at in the next tick.
    mutating func watch(_ shard: ShardID) { watched.insert(shard) }
    mutating func takeWatched() -> ShardSet { watched.take() }

    /// Something happened to the shard: has it looked at before the turn ends.
    mutating func attend(_ shard: ShardID) { due.insert(shard) }
    var isAnyDue: Bool { !due.isEmpty }
    mutating func takeDue() -> ShardSet { due.take() }

    /// Has the shard looked at soon, when its turn comes.
    /// - Parameter isIntroduction: there is a new connection to its leader, which is to hear where this node stands.
    mutating func review(_ shard: ShardID, isIntroduction: Bool = false) {
        reviews.insert(shard)
        if isIntroduction { introductions.insert(shard) }
    }

    mutating func review(_ shards: ShardSet) { reviews.formUnion(shards) }
    var isReviewing: Bool { !reviews.isEmpty }

    /// Takes the next shard that is reviewed in this turn; now it is due.
    mutating func nextReview() -> (shard: ShardID, isIntroduction: Bool)? {
        guard reviewsLeft > 0, let shard = reviews.removeFirst() else { return nil }
        reviewsLeft -= 1
        due.insert(shard)
        defer { introductions.remove(shard) }
        return (shard, introductions.contains(shard))
    }

    mutating func endTurn() { reviewsLeft = reviewsPerTurnMax }
}

import TorcModel

/// Schedules `Replicator.step`.
///
/// Invariant: a turn steps every shard that has changed, and at most `reviewsPerTurnMax` others. All 16,384 at once would stall clients.
struct ShardAgenda {
    private let reviewsPerTurnMax: Int
    /// How many reviews may still begin in this turn.
    private var reviewsLeft: Int
    /// Shards that are looked at a few in each turn, since the ring or a connection has changed.
    private var reviews = ShardSet()
    /// The reviewed shards whose leader needs this node's position.
    private var introductions = ShardSet()
    /// Shards that are looked at before this turn ends.
    private var due = ShardSet()
    /// Shards that wait for time to pass.
    private(set) var watched = ShardSet()

    init(reviewsPerTurnMax: Int) {
        self.reviewsPerTurnMax = reviewsPerTurnMax
        reviewsLeft = reviewsPerTurnMax
    }

    /// Steps the shard at the next tick.
    mutating func watch(_ shard: ShardID) { watched.insert(shard) }
    mutating func takeWatched() -> ShardSet { watched.take() }

    /// Steps the shard before this turn ends.
    mutating func attend(_ shard: ShardID) { due.insert(shard) }
    var isAnyDue: Bool { !due.isEmpty }
    mutating func takeDue() -> ShardSet { due.take() }

    /// Steps the shard in one of the next turns.
    /// - Parameter isIntroduction: true if its leader has reconnected, and needs this node's position.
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

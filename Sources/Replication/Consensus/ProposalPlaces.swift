import TorcModel

/// How many proposals may be under way, and which shards wait to begin one.
///
/// Invariant: there are no more than `countMax`, and in one turn no more begin than `startsPerTurnMax`, but for those of a
/// leader that goes on.
struct ProposalPlaces {
    private let countMax: Int
    private let startsPerTurnMax: Int
    private(set) var underWay = 0
    /// How many may still begin in this turn.
    private var startsLeft: Int
    private(set) var waiting = ShardSet()

    init(countMax: Int, startsPerTurnMax: Int) {
        self.countMax = countMax
        self.startsPerTurnMax = startsPerTurnMax
        startsLeft = startsPerTurnMax
    }

    mutating func beginTurn() { startsLeft = startsPerTurnMax }

    /// Whether there is a place.
    var hasPlace: Bool { underWay < countMax }
    /// Whether there is one in this turn.
    var mayStart: Bool { hasPlace && startsLeft > 0 }

    mutating func begin(asPrimary: Bool = false) {
        if !asPrimary { startsLeft -= 1 }
        underWay += 1
    }

    mutating func end() { underWay -= 1 }

    mutating func wait(_ shard: ShardID) { waiting.insert(shard) }

    /// Takes those for which there are places now.
    /// - Parameter awaited: come first.
    mutating func takeWaiting(preferring awaited: ShardSet) -> [ShardID] {
        guard !waiting.isEmpty else { return [] }
        let free = max(0, min(countMax - underWay, startsLeft))
        return (0..<min(free, waiting.count)).compactMap { _ in waiting.removeFirst(preferring: awaited) }
    }
}

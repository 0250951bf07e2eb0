import TorcBase
import TorcModel

/// Limits how many shards this node copies at a time. Of those that wait, the ones with the fewest copies elsewhere come first.
///
/// Invariant: never more than `countMax`. Where this node is a member already, its copy makes writes safe: it begins as soon as
/// there is a place. Copies of shards that it is only about to join are *lessons*, and begin in batches.
struct CopyPlaces: ~Copyable {
    private let countMax: Int
    private(set) var underWay = ShardSet()
    private var waiting = RiskQueue()
    private var waitingLessons = RiskQueue()
    private var lessons: Batches
    /// Of copies that are under way.
    var parked: [ParkedSupply] = []

    /// - Parameter span: over what time all lessons are spread.
    init(countMax: Int, rate: Int, span: Duration) {
        self.countMax = countMax
        lessons = Batches(size: countMax, rate: rate, span: span)
    }

    /// Whether no copy is under way and none waits.
    var isIdle: Bool { underWay.isEmpty && !areWaiting }
    private var areWaiting: Bool { !waiting.isEmpty || !waitingLessons.isEmpty }
    /// Whether a turn has nothing to do here.
    var isQuiet: Bool { !areWaiting && lessons.isIdle && parked.isEmpty }
    var isFull: Bool { underWay.count >= countMax }

    /// When the next lessons may begin; nil: none waits.
    var nextAt: Instant? { !waitingLessons.isEmpty && underWay.count <= countMax / 2 ? lessons.nextAt : nil }

    /// How long it takes at least until so many lessons have begun.
    func time(forLessons count: Int) -> Duration { lessons.time(for: count) }

    /// Whether a copy of the shard may begin now.
    func mayBegin(isLesson: Bool) -> Bool { !isFull && (!isLesson || lessons.left > 0) }

    /// - Parameter copies: how many other nodes have the shard.
    mutating func wait(_ shard: ShardID, isLesson: Bool, copies: Int) {
        if isLesson { waitingLessons.insert(shard, copies: copies) } else { waiting.insert(shard, copies: copies) }
    }

    mutating func begin(_ shard: ShardID, isLesson: Bool) {
        if isLesson { _ = lessons.take() }
        underWay.insert(shard)
    }

    mutating func end(_ shard: ShardID) {
        underWay.remove(shard)
        parked.removeAll { $0.supply.shard == shard }
    }

    /// Takes those for which there are places now.
    mutating func takeWaiting(now: Instant) -> [ShardID] {
        lessons.begin(now: now, underWay: underWay.count, waiting: waitingLessons.count)
        guard areWaiting else { return [] }
        let free = max(0, countMax - underWay.count)
        var shards: [ShardID] = []
        while shards.count < free, let shard = waiting.removeFirst() { shards.append(shard) }
        let most = shards.count + min(free, lessons.left)
        while shards.count < most, let shard = waitingLessons.removeFirst() { shards.append(shard) }
        return shards
    }

    mutating func endTurn() { lessons.endTurn() }
}

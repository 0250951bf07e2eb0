import TorcBase
import TorcModel
import TorcWire

/// Who is to hear of which configurations, and by whom this node is to be heard of.
///
/// What is decided in a turn goes to everybody when it ends, and before anything that rests on it. What a node has missed all
/// the same is found by digests, and told a part in each turn.
struct Spreading {
    private var news: [ShardConfiguration] = []
    /// Shards that this node came to lead in this turn by a decision of another one.
    private var newlyLed = ShardSet()
    /// Shards of which the leader is to hear in this turn, once it knows that it is that, where this node stands.
    private var undeclared = ShardSet()
    /// Those that lack configurations (`PeerConnection.unlikeGroups`).
    private var lagging: [PeerConnection] = []
    private var nextDigestAt: Instant

    init(now: Instant) { nextDigestAt = now }

    /// Whether something is to be said in this turn.
    var isDue: Bool { !news.isEmpty || !newlyLed.isEmpty || !undeclared.isEmpty }

    mutating func add(_ decided: ShardConfiguration) { news.append(decided) }
    mutating func takeNews() -> [ShardConfiguration] {
        guard !news.isEmpty else { return [] }
        defer { news.removeAll(keepingCapacity: true) }
        return news
    }

    mutating func introduce(_ shard: ShardID) { newlyLed.insert(shard) }
    /// All members know it.
    mutating func forgetIntroduction(_ shard: ShardID) { newlyLed.remove(shard) }
    mutating func takeIntroductions() -> ShardSet { newlyLed.take() }

    mutating func declare(_ shard: ShardID) { undeclared.insert(shard) }
    mutating func takeDeclarations() -> ShardSet { undeclared.take() }

    // MARK: What was missed

    /// Whether it is time to compare digests with another node; then the next time is `interval` later.
    mutating func mayCompare(now: Instant, interval: Duration) -> Bool {
        guard now >= nextDigestAt else { return false }
        nextDigestAt = now + interval
        return true
    }

    var isAnyLagging: Bool { !lagging.isEmpty }

    /// - Parameter groups: those whose digests are others there than here.
    mutating func tell(_ peer: PeerConnection, of groups: [Int]) {
        let isNew = peer.unlikeGroups.isEmpty
        peer.unlikeGroups = groups
        if isNew, !groups.isEmpty { lagging.append(peer) }
    }

    /// Takes the next group of shards that a node is to be told of.
    mutating func nextGroup() -> (node: NodeID, group: Int)? {
        while let peer = lagging.first {
            let group = peer.unlikeGroups.popLast()
            if peer.unlikeGroups.isEmpty { lagging.removeFirst() }
            if let group, let node = peer.member?.node { return (node, group) }
        }
        return nil
    }
}

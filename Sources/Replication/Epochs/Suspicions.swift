import TorcBase
import TorcConsensus
import TorcModel

/// The leaders that seem unreachable, and the shards in which requests wait for one. A suspicion binds no member: it only decides when
/// `Failover` proposes.
final class Suspicions {
    var byLeader: [Member: LeaderSuspicion] = [:]
    var awaited: ShardSet = ShardSet()

    func contains(_ leader: Member) -> Bool { byLeader[leader] != nil }

    /// One of the leader's shards has moved on, so its other shards need no further proposer yet.
    func noteProgress(from leader: Member, now: Instant) { byLeader[leader]?.lastProgress = now }
}

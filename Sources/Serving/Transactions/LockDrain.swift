import TorcBase
import TorcModel
import TorcReplication

/// Keeps new transactions out of a shard that should split or merge, until the present ones have ended. Under steady load it would
/// otherwise never be without a lock.
///
/// Invariant: a shard drains for at most a tenth of the time, however long its locks last.
final class LockDrain: ReplicatorAccess {
    private static let durationMax: Duration = .milliseconds(200)
    private static let interval: Duration = .seconds(2)

    private var startedAt: [ShardID: Instant] = [:]

    let replicator: Replicator

    init(_ replicator: Replicator) { self.replicator = replicator }

    func request(for replica: Replica) {
        if startedAt[replica.shard] == nil { startedAt[replica.shard] = now }
    }

    func isUnderWay(in replica: Replica) -> Bool {
        !startedAt.isEmpty && startedAt[replica.shard].map { now.since($0) < Self.durationMax } == true
    }

    func onReshape(from old: [Replica]) { for replica in old { startedAt[replica.shard] = nil } }

    func onTick() {
        if !startedAt.isEmpty { startedAt = startedAt.filter { now.since($0.value) < Self.interval } }
    }
}

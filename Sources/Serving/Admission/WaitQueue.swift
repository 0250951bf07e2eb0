import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// A request that has not been admitted yet. Nothing has been done with it.
struct HeldRequest {
    let request: ForwardedRequest
    let origin: Origin
    var since: Instant
}

/// The requests that wait for each shard, in the order of their arrival.
///
/// Invariant: a shard with waiters is never cached as steady, so no request runs in place ahead of them.
final class WaitQueue {
    private var lists: [ShardID: [HeldRequest]] = [:]
    /// The keys of `lists`, for a test without hashing.
    private var shards: ShardSet = ShardSet()

    var longestCount: Int { lists.values.map(\.count).max() ?? 0 }
    func hasAny(in replica: Replica) -> Bool { shards.contains(replica.shard) }
    subscript(replica: Replica) -> [HeldRequest] { hasAny(in: replica) ? lists[replica.shard] ?? [] : [] }

    func append(_ item: HeldRequest, to replica: Replica) { update(replica) { $0.append(item) } }
    func prepend(_ item: HeldRequest, to replica: Replica) { update(replica) { $0.insert(item, at: 0) } }

    func takeAll(of replica: Replica) -> [HeldRequest] {
        defer { removeAll(of: replica) { _ in true } }
        return self[replica]
    }

    /// - Parameter isDone: may look at this queue.
    func removeAll(of replica: Replica, where isDone: (HeldRequest) -> Bool) {
        guard hasAny(in: replica) else { return }
        let kept: [HeldRequest] = self[replica].filter { !isDone($0) }
        update(replica) { $0 = kept }
    }

    /// Restarts the timeout of those that match.
    func renew(in replica: Replica, at now: Instant, where matches: (HeldRequest) -> Bool) {
        for (index, item) in self[replica].enumerated() where matches(item) { lists[replica.shard]?[index].since = now }
    }

    private func update(_ replica: Replica, _ change: (inout [HeldRequest]) -> Void) {
        var list: [HeldRequest] = lists.removeValue(forKey: replica.shard) ?? []
        change(&list)
        replica.unsettle()
        guard !list.isEmpty else { return shards.remove(replica.shard) }
        shards.insert(replica.shard)
        lists[replica.shard] = list
    }
}

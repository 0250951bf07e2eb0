import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Keeps a new leader from serving until the blocked clients are in its queues.
///
/// Invariant: no request of an epoch runs before each node that has blocked clients has registered them, or has been silent for `patience`.
/// Otherwise a push and a trim from one node could pass the waiter of another.
final class RollCall: ReplicatorAccess {
    private struct Call {
        let epoch: Epoch
        let since: Instant
        var missing: [NodeID]
    }

    /// As long as a silent waiter keeps a promise.
    private static let patience: Duration = .milliseconds(200)

    /// The nodes at which a client has ever blocked. A ring without blocking commands holds no roll call.
    private var nodes: Set<NodeID> = []
    private var calls: [ShardID: Call] = [:]

    let replicator: Replicator

    init(_ replicator: Replicator) { self.replicator = replicator }

    func add(_ node: NodeID) { nodes.insert(node) }
    func onSessionClosed(with node: NodeID) { nodes.remove(node) }

    /// Begins the call for the shard's epoch if need be.
    /// - Returns: true while answers are missing.
    func isUnderWay(in replica: Replica) -> Bool {
        guard !nodes.isEmpty, !has(.skipRollCall), let configuration = replica.configuration else { return false }
        if calls[replica.shard]?.epoch != replica.epoch {
            let asked: [NodeID] = nodes.sorted()
            calls[replica.shard] = Call(epoch: replica.epoch, since: now, missing: asked)
            for node in asked { send(.waiter(.rollCall(configuration)), to: node) }
        }
        return calls[replica.shard].map { now.since($0.since) < Self.patience && $0.missing.contains(where: mayAnswer) } ?? false
    }

    func onRegistered(in shard: ShardID, epoch: Epoch, by node: NodeID) {
        guard calls[shard]?.epoch == epoch else { return }
        calls[shard]?.missing.removeAll { $0 == node }
        replicator.attend(replica(shard))
    }

    func onTick() {
        if !calls.isEmpty { calls = calls.filter { replica($0.key).leadership?.isOpening == true } }
    }

    private func mayAnswer(_ node: NodeID) -> Bool {
        node == me.node || nodes.contains(node) && replicator.peers[node]?.member.map(replicator.isAlive) == true
    }
}

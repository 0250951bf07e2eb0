import TorcBase
import TorcModel
import TorcWire

/// Tells the members that are out of space which of this leader's shards go on without them (docs/design/handover.md).
///
/// Invariants:
/// - A member is excused only while the others that are in step form a majority.
/// - A member that is in step is excused only if that majority has space. Otherwise no new data comes, and it may as well stay.
final class Excuses: OwnedByReplicator {
    static let interval: Duration = .seconds(1)

    private var sent: [NodeID: (shards: [ShardID], at: Instant)] = [:]

    let link: ReplicatorLink
    private let capacity: Capacity

    init(_ link: ReplicatorLink, _ capacity: Capacity) { (self.link, self.capacity) = (link, capacity) }

    func onTick() {
        guard !capacity.nodesOutOfSpace.isEmpty || !sent.isEmpty else { return }
        sent = sent.filter { capacity.nodesOutOfSpace.contains($0.key) }
        for node in capacity.nodesOutOfSpace.sorted() where node != me.node {
            let excused: [Replica] = replicator.ledReplicas.filter { isExcused(node, in: $0) }
            let (shards, last): ([ShardID], (shards: [ShardID], at: Instant)?) = (excused.map(\.shard), sent[node])
            guard shards != last?.shards ?? [] || !shards.isEmpty && now.since(last?.at ?? .zero) >= Self.interval else {
                continue
            }
            sent[node] = (shards, now)
            send(.excuses(excused.map { ShardSize(shard: $0.shard, bytes: $0.bytes) }), to: node)
        }
    }

    private func isExcused(_ node: NodeID, in replica: Replica) -> Bool {
        guard let leadership = replica.leadership,
            let flow = leadership.flows.first(where: { $0.isMember && $0.member.node == node })
        else { return false }
        return capacity.canSpare(flow.member, in: replica) || !flow.isInStep && capacity.isMajority(in: leadership) { _ in true }
    }
}

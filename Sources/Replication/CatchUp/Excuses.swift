import TorcBase
import TorcModel
import TorcWire

/// Tells the members that are out of space which of this leader's shards go on without them (docs/design/handover.md).
///
/// Invariants:
/// - A member is excused only while the others that are in step form a majority.
/// - A member that is in step is excused only if that majority has space. Otherwise no new data comes, and it may as well stay.
final class Excuses: ReplicationPart {
    static let interval: Duration = .seconds(1)

    private var sent: [NodeID: (shards: [ShardID], at: Instant)] = [:]

    /// Whether the shard takes new data although `member` is out of space.
    func canSpare(_ member: Member, in replica: Replica) -> Bool {
        guard fitness.isDegraded(member.node), let leadership = replica.leadership else { return false }
        return isMajority(in: leadership) { capacity.hasSpace($0) && !fitness.isDegraded($0.node) } || has(.spareNeededMembers)
    }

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
        return canSpare(flow.member, in: replica) || !flow.isInStep && isMajority(in: leadership) { _ in true }
    }

    /// Whether the members that are in step and that `counts` accepts are a majority.
    private func isMajority(in leadership: Leadership, counts: (Member) -> Bool) -> Bool {
        let others: Int = leadership.flows.count { $0.isInStep && isAlive($0.member) && counts($0.member) }
        return (others + (counts(me) ? 1 : 0)) * 2 > leadership.replica.memberCount
    }
}

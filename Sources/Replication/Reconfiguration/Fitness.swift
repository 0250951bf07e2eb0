import TorcBase
import TorcModel

/// Knows which nodes are degraded (docs/design/handover.md#degraded-nodes). A degraded node hands over what it leads, and
/// planned changes do not wait for it.
///
/// Invariant: a verdict only decides what is proposed, and when. No vote, acknowledgement or commit depends on it.
package final class Fitness: OwnedByReplicator {
    package struct Verdict: Equatable {
        package var degraded: Set<NodeID> = []
        /// The nodes that were degraded or silent too recently to lead.
        package var onProbation: Set<NodeID> = []

        package init() {}
    }

    /// How long a degraded leader has for its own transfer, before the other members fail over.
    private static let transferTime: Duration = .seconds(2)

    private var verdict: Verdict = Verdict()
    private var degradedSince: [NodeID: Instant] = [:]

    package let link: ReplicatorLink

    init(_ link: ReplicatorLink) { self.link = link }

    package var isAnyDegraded: Bool { !degradedSince.isEmpty }
    package func isDegraded(_ node: NodeID) -> Bool { isAnyDegraded && degradedSince[node] != nil }
    package func mayLead(_ node: NodeID) -> Bool { !isDegraded(node) && !verdict.onProbation.contains(node) }

    /// - Returns: true if anything has changed.
    func adopt(_ new: Verdict) -> Bool {
        guard new != verdict, !has(.ignoreDegradedNodes) else { return false }
        verdict = new
        degradedSince = Dictionary(uniqueKeysWithValues: new.degraded.map { ($0, degradedSince[$0] ?? now) })
        for replica in replicator.configuredReplicas where replica.leadership != nil { replicator.agenda.review(replica.shard) }
        return true
    }

    /// Whether a leader should not hand over to that member, since it can stay, or a better member can follow it.
    /// - Parameter mustYield: true if the leader cannot stay.
    func shouldPassOver(_ member: Member, of leadership: Leadership, mustYield: Bool) -> Bool {
        guard !mayLead(member.node) else { return false }
        guard mustYield, !(isDegraded(member.node) && isDegraded(me.node)) else { return true }
        let wanted: [Member] = replicator.targets(of: leadership.replica)
        return leadership.flows.contains {
            $0.isDeclared && wanted.contains($0.member) && isAlive($0.member) && !$0.peer.isStopping && !$0.peer.isLoading
                && mayLead($0.member.node)
        }
    }

    /// Since when that leader should have handed over; nil if it need not yet. A degraded node replaces no other.
    func transferDueSince(_ leader: Member) -> Instant? {
        guard !isDegraded(me.node), let since = degradedSince[leader.node], now.since(since) >= Self.transferTime else {
            return nil
        }
        return since + Self.transferTime
    }
}

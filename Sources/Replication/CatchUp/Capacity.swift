import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Knows which nodes are out of disk space or memory.
///
/// Invariants: a leader appends no client's write that adds data while a reachable member has reported a shortage, unless the shard can
/// spare that member (`Excuses`). A node with a shortage starts no copy, and joins no shard. So clients cannot fill a node so far
/// that the ring loses it.
package final class Capacity: OwnedByReplicator {
    /// A healthy member is in step a round trip after an epoch begins or its link returns.
    private static let sparingPatience: Duration = .milliseconds(500)

    /// Of the reachable nodes, including this one.
    private var shortages: [NodeID: Shortage] = [:]
    /// The shards to copy once this node has space again.
    private var postponed: ShardSet = ShardSet()
    /// Since when the writes of each shard have waited for it to spare a full member.
    private var sparingWaits: [ShardID: (epoch: Epoch, since: Instant)] = [:]

    package let link: ReplicatorLink
    private let fitness: Fitness

    init(_ link: ReplicatorLink, _ fitness: Fitness) { (self.link, self.fitness) = (link, fitness) }

    /// This node has run out of disk space or memory; nil if it has recovered.
    /// - Returns: true if that is news.
    package func onShortage(_ shortage: Shortage?) -> Bool {
        let known = shortages[me.node]
        guard known != shortage else { return false }
        note(shortage, of: me.node)
        for node in replicator.connectedPeers { send(.shortage(shortage), to: node) }
        if let shortage {
            if known == nil { notice(.warning("takes no more data: \(describe(shortage, of: me.node))")) }
        } else {
            notice(.info("has room for more data again"))
        }
        if shortage != .endOfDisk { replicator.review(postponed.take()) }
        return true
    }

    func note(_ shortage: Shortage?, of node: NodeID) {
        shortages[node] = shortage
        reconsider()
    }

    /// Call this in every tick, and when a node has become degraded or has recovered.
    func reconsider() {
        if !sparingWaits.isEmpty { sparingWaits = sparingWaits.filter { !hasSpace(in: replica($0.key)) } }
        let mayRefuse: Bool =
            shortages.keys.contains { !fitness.isDegraded($0) }
            || !shortages.isEmpty && !replicator.ledReplicas.allSatisfy(hasSpace)
        replicator.onCapacityChange(hasShortage: mayRefuse)
    }

    /// Whether the shard takes new data although `member` is out of space.
    func canSpare(_ member: Member, in replica: Replica) -> Bool {
        guard fitness.isDegraded(member.node), let leadership = replica.leadership else { return false }
        return isMajority(in: leadership) { hasSpace($0) && !fitness.isDegraded($0.node) } || has(.spareNeededMembers)
    }

    /// Whether the members that are in step and that `counts` accepts are a majority.
    func isMajority(in leadership: Leadership, counts: (Member) -> Bool) -> Bool {
        let others: Int = leadership.flows.count { $0.isInStep && isAlive($0.member) && counts($0.member) }
        return (others + (counts(me) ? 1 : 0)) * 2 > leadership.replica.memberCount
    }

    private func firstShortage(in replica: Replica, where matches: (Shortage) -> Bool) -> (NodeID, Shortage)? {
        for member in replica.configuration?.members ?? [] {
            // The node may have returned with a different disk, which does not hold this shard.
            guard let shortage = shortages[member.node], matches(shortage), isReachable(member) else { continue }
            if !canSpare(member, in: replica) { return (member.node, shortage) }
        }
        return nil
    }

    private func describe(_ shortage: Shortage, of node: NodeID) -> String { "\(node) has \(describe(shortage))" }

    private func describe(_ shortage: Shortage) -> String {
        switch shortage {
        case .disk, .endOfDisk: "no room for more data on its disk: free space there, or delete keys"
        case .memory: "no room for more data in its memory: give it more by -memory, or delete keys"
        }
    }

    /// The warning that STATUS shows while this node is out of space.
    package var shortageWarnings: [String] { shortages[me.node].map { [describe($0)] } ?? [] }

    /// The reachable nodes that have reported a shortage.
    package var nodesOutOfSpace: some Collection<NodeID> { shortages.keys }

    // MARK: Copies

    /// Whether this node may start or continue to copy the shard's table. A member that already has data may do so until its disk
    /// is completely full: unless it is excused, the others depend on it.
    func hasSpaceForTable(of replica: Replica) -> Bool {
        guard !shortages.isEmpty, let shortage = shortages[me.node] else { return true }
        return shortage != .endOfDisk && replica.isMember(me) && replica.holding != .nothing
    }

    /// Postpones the copy until there is space.
    func postpone(_ replica: Replica) { postponed.insert(replica.shard) }

    /// Whether `member` has space to join more shards.
    func hasSpace(_ member: Member) -> Bool { shortages.isEmpty || shortages[member.node] == nil }

    /// Whether `member` should get these entries of a log. A comparison needs less space, since it skips what was deleted again.
    ///
    /// Only committed entries count. A comparison cannot replace pending ones, and a member that has all committed entries may be one
    /// of their majority, so its copy must stay whole.
    func hasSpace(_ member: Member, forLogOf replica: Replica, after start: Version) -> Bool {
        guard !hasSpace(member), !has(.replayAnyLogWhileFull) else { return true }
        let end: Version = has(.compareForPendingWrites) ? replica.log.position : replica.log.commit
        return !replica.log.exceeds(2 * settings.catchUpBytesMax, after: start, through: end)
    }

    func isPostponed(_ shard: ShardID) -> Bool { postponed.contains(shard) }

    func onSessionOpened(with node: NodeID) { if let shortage = shortages[me.node] { send(.shortage(shortage), to: node) } }

    /// Names a reachable, needed member whose shortage `forbids` a write; nil if there is none.
    package func refusal(in replica: Replica, where forbids: (Shortage) -> Bool) -> String? {
        guard !shortages.isEmpty, !has(.fillShortMembers) else { return nil }
        return firstShortage(in: replica, where: forbids).map { describe($1, of: $0) }
    }

    /// Whether new data should wait: a majority has space, and only needs a moment to get in step, or to take over from this node.
    package func expectsSpace(in replica: Replica) -> Bool {
        guard !hasSpace(in: replica), let configuration = replica.configuration, !has(.refuseBeforeSparing) else { return false }
        let healthy: Int = configuration.members.count { isAlive($0) && hasSpace($0) && !fitness.isDegraded($0.node) }
        guard healthy >= configuration.majority else { return false }
        if sparingWaits[replica.shard]?.epoch != replica.epoch { sparingWaits[replica.shard] = (replica.epoch, now) }
        return now.since(sparingWaits[replica.shard]?.since ?? now) < Self.sparingPatience
    }

    /// Whether new data need not wait. A leader stores what it appends, so it counts even if the shard could spare it.
    package func hasSpace(in replica: Replica) -> Bool {
        (hasSpace(me) || has(.leadWhileFull)) && firstShortage(in: replica) { _ in true } == nil
    }
}

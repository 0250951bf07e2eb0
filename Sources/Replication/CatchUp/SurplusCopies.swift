import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Drops the copies of shards in which this node is no longer a member, or will not become one after all.
///
/// Invariants:
/// - Only the leader permits a drop, in an epoch that both know. Every member has been complete in that epoch, and the digests of all
///   living members, at least a majority, were equal at one position of it.
/// - If the leader knows the digest at the surplus copy's position, the two must be equal. Otherwise both copies are scrubbed, and the
///   surplus one stays until it is known to be the corrupt one.
package final class SurplusCopies: OwnedByReplicator {
    /// The copies that wait for their leader's permission to be dropped.
    private var surplus = ShardQueue()

    package let link: ReplicatorLink
    private let capacity: Capacity
    private let spreader: ConfigurationSpreader
    private let integrity: Integrity

    init(_ link: ReplicatorLink, _ capacity: Capacity, _ spreader: ConfigurationSpreader, _ integrity: Integrity) {
        (self.link, self.capacity, self.spreader, self.integrity) = (link, capacity, spreader, integrity)
    }

    func step(_ replica: Replica) {
        guard isSurplus(replica) else { return }
        askToDrop(replica)
        surplus.append(replica.shard)
    }

    // MARK: At the node that has the copy

    /// Whether this node has a copy of a shard in which it is neither a member nor an invited learner.
    ///
    /// An invitation lapses when the targets no longer include this node, because a leader that invited it on stale targets sends
    /// no cancellation. Asking is always safe: the leader refuses to drop a copy that it needs. Just after a start, the targets
    /// are still unknown.
    func isSurplus(_ replica: Replica) -> Bool {
        replica.holding != .nothing && !replica.isMember(me) && !replicator.isReader
            && (replica.invitedEpoch != replica.epoch
                || !replicator.targets.members.isEmpty && !replicator.targets[replica.firstSlot].contains(me))
    }

    private func askToDrop(_ replica: Replica) {
        guard now >= replica.nextDropQueryAt, let leader = replica.configuration?.primary else { return }
        replica.nextDropQueryAt = now + settings.dropQueryInterval
        let isIntact = replica.isHeld && replica.pull == nil && !replica.isCorrupt
        let item = SlotEpoch(slot: replica.firstSlot, epoch: replica.epoch)
        send(.dropQuery(DropQuery(item, copy: isIntact ? replica.digestReport : nil)), to: leader.node)
    }

    /// Once a tick, repeats the drop queries that are due, up to a limit.
    func askForDrops() {
        for _ in 0..<settings.dropQueriesPerTickMax {
            guard let shard = surplus.first, now >= replica(shard).nextDropQueryAt else { return }
            surplus.removeFirst()
            replicator.step(replica(shard))
        }
    }

    var isIdle: Bool { surplus.first == nil }

    /// All surplus copies on this node. Their shards are never at rest.
    package var surplusReplicas: [Replica] { replicator.census.unsettled.map(replica).filter(isSurplus) }

    /// Makes all drop queries due now, without waiting for `dropQueryInterval`.
    package func hurryDrops() {
        for replica in surplusReplicas {
            replica.nextDropQueryAt = .zero
            surplus.append(replica.shard)
        }
    }

    func onDropGranted(_ item: SlotEpoch, from member: Member) {
        let replica = replica(item.shard)
        guard replica.epoch == item.epoch, replica.configuration?.primary == member, isSurplus(replica)
        else { return }
        sync.counters.copiesDropped += UInt64(replica.slotCount)
        sync.counters.keysDropped &+= replica.keys
        sync.counters.bytesDropped &+= replica.bytes
        sync.provenDrops.insert(replica.shard)
        replicator.drop(replica)
    }

    func onDropDelayed(_ delay: DropDelay, from member: Member) {
        let replica = replica(delay.item.shard)
        guard replica.epoch == delay.item.epoch, replica.configuration?.primary == member, isSurplus(replica)
        else { return }
        if delay.obstacle == .unlike, replica.dropDelay?.obstacle != .unlike {
            notice(
                .contradiction(
                    "slot \(replica.shard) has digest \(replica.tally.digest) here, and another one at its new members; "
                        + "this copy stays until it is known which is wrong"))
            integrity.requestScrub(of: replica)
        }
        replica.dropDelay = delay
    }

    // MARK: At the leader

    func onDropQuery(_ query: DropQuery, from member: Member) {
        let replica = replica(query.item.shard)
        guard replica.epoch == query.item.epoch else {
            return spreader.reconcile(replica, epoch: query.item.epoch, with: member.node)
        }
        guard let configuration = replica.configuration, configuration.primary == me else { return }
        if let (obstacle, nodes) = obstacle(to: query, of: member, replica, configuration) {
            send(.dropDelayed(DropDelay(query.item, obstacle, nodes: nodes)), to: member.node)
        } else {
            send(.dropGranted(query.item), to: member.node)
        }
    }

    private func obstacle(
        to query: DropQuery, of member: Member, _ replica: Replica, _ configuration: Configuration
    ) -> (DropDelay.Obstacle, [NodeID])? {
        guard let leadership = replica.leadership, leadership.phase == .open, !replica.isSealed else {
            return (.changing, [me.node])
        }
        // A target that is out of space is not invited, but may have a good copy from earlier.
        let isFutureMember = replicator.targets.wantCopy(of: replica.firstSlot, at: member) && !capacity.hasSpace(member)
        guard leadership.flow(to: member) == nil, !isFutureMember else { return (.wanted, [me.node]) }
        let members = leadership.flows.filter { configuration.members.contains($0.member) }
        let incomplete = members.filter { !$0.wasComplete }
        guard incomplete.isEmpty else { return (.incomplete, incomplete.map(\.member.node)) }
        if has(.dropWithoutComparing) { return nil }
        if let copy = query.copy, differs(copy, replica, leadership) { return (.unlike, [me.node]) }
        return obstacleToProof(replica, leadership, configuration)
    }

    /// Nil if the members' digests were equal at one position of this epoch.
    private func obstacleToProof(
        _ replica: Replica, _ leadership: Leadership, _ configuration: Configuration
    ) -> (DropDelay.Obstacle, [NodeID])? {
        guard leadership.proven == nil else { return nil }
        guard replica.isComplete, !replica.isCorrupt else { return (.differing, [me.node]) }
        let others = configuration.members.filter { $0 != me }
        let votes = replica.votes
        let silent = others.filter { votes?.digest(of: $0) == nil }
        let isMajority = others.count - silent.count + 1 >= configuration.majority
        let differing = votes?.differing ?? []
        if differing.isEmpty, isMajority,
            !silent.contains(where: { isAlive($0) && (capacity.hasSpace($0) || leadership.isDeclared($0)) })
        {
            // A member that is away or excused is compared when it returns, before any further copy goes.
            if silent.isEmpty { leadership.proven = votes?.own ?? replica.digestReport }
            return nil
        }
        let isNew = silent.contains { votes?.asked.contains($0) != true && leadership.isDeclared($0) }
        if isNew || votes.map({ now.since($0.since) > settings.pullTimeout }) ?? true {
            replica.isDigestCheckDue = true
            replicator.hurryStream(of: replica)
        }
        return differing.isEmpty ? (.uncompared, silent.map(\.node)) : (.differing, differing.map(\.node))
    }

    /// Whether the surplus copy's digest differs from the leader's at the same position.
    private func differs(_ copy: Vouch, _ replica: Replica, _ leadership: Leadership) -> Bool {
        guard !replica.isCorrupt else { return false }
        let known: [Vouch?] = [leadership.opened, leadership.proven ?? replica.votes?.own, replica.digestReport]
        guard known.contains(where: { $0?.position == copy.position && $0?.digest != copy.digest }) else { return false }
        if !leadership.sawDifferingCopy {
            leadership.sawDifferingCopy = true
            integrity.requestScrub(of: replica)
        }
        return true
    }
}

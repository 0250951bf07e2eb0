import TorcInterface
import TorcModel
import TorcWire

/// Tells operators what this node holds, what is pending and why.
package final class StatusReporter: OwnedByReplicator {
    package let link: ReplicatorLink
    let fitness: Fitness
    let capacity: Capacity
    let fullMember: FullMember
    let integrity: Integrity
    let supplier: Supplier
    let surplusCopies: SurplusCopies
    let copier: Copier
    let repairer: CopyRepairer
    let suspicions: Suspicions
    let budget: ChangeBudget
    let mergeRules: MergeRules
    let forced: ForcedReconfiguration
    let reconfigurer: Reconfigurer
    let merger: Merger
    private let bootstrap: Bootstrap

    init(
        _ link: ReplicatorLink, _ fitness: Fitness, _ capacity: Capacity, _ fullMember: FullMember, _ integrity: Integrity,
        _ supplier: Supplier, _ surplusCopies: SurplusCopies, _ copier: Copier, _ repairer: CopyRepairer,
        _ suspicions: Suspicions, _ budget: ChangeBudget, _ mergeRules: MergeRules, _ forced: ForcedReconfiguration,
        _ reconfigurer: Reconfigurer, _ merger: Merger, _ bootstrap: Bootstrap
    ) {
        (self.link, self.fitness, self.capacity, self.fullMember) = (link, fitness, capacity, fullMember)
        (self.integrity, self.supplier, self.surplusCopies, self.copier) = (integrity, supplier, surplusCopies, copier)
        (self.repairer, self.suspicions, self.budget, self.mergeRules) = (repairer, suspicions, budget, mergeRules)
        (self.forced, self.reconfigurer, self.merger) = (forced, reconfigurer, merger)
        self.bootstrap = bootstrap
    }

    /// The slots that wait, by pending step and then by reason. Only unsettled shards and those of suspected leaders can have any.
    func waitingSlots() -> [String: [String: [Slot]]] {
        var restless: ShardSet = replicator.census.unsettled
        for leader in replicator.configurations.led.leaders where suspicions.contains(leader) {
            restless.formUnion(replicator.configurations.led.shards(of: leader))
        }
        var slots: [String: [String: [Slot]]] = [:]
        for replica in restless.map(replica) {
            noteRest(of: replica)
            if let (what, why) = waiting(for: replica) { slots[what, default: [:]][why, default: []] += replica.slots }
        }
        return slots
    }

    package func status(keysLed: UInt64) -> NodeStatus {
        let counts: SlotCounts = replicator.census.counts
        return NodeStatus(
            targets: UInt32(replicator.targets.placesHeld(by: me.node)), holds: UInt32(clamping: counts.held),
            leads: UInt32(clamping: counts.open), keys: counts.keys, keysLed: keysLed, bytes: counts.bytes,
            waiting: waiting(waitingSlots()))
    }

    /// Marks the shard as settled if it is at rest.
    func noteRest(of replica: Replica) {
        guard replicator.census.unsettled.contains(replica.shard), isAtRest(replica) else { return }
        replicator.census.settle(replica.shard)
    }

    /// Whether this node has complete copies of all its targets among `slots`, and so is ready. After an upgrade, its earlier copies suffice.
    package func holdsItsTargets(of slots: some Sequence<Slot>) -> Bool {
        slots.allSatisfy { slot in
            let shard: ShardID = replicator.shard(of: slot)
            guard replicator.configurations.shards.contains(shard) else { return false }
            guard replicator.census.unsettled.contains(shard) else { return true }
            let replica = replica(shard)
            guard !replicator.isReader else { return replica.isComplete }
            return !replicator.targets[slot].contains(me) || (replica.isMember(me) ? replica.isComplete : bootstrap.hasMigrated)
        }
    }

    /// Whether a shard that this node leads, or led before its restart, has yet to open although a majority is reachable.
    package var isOpening: Bool {
        guard replicator.census.counts.mayOpen > 0 else { return false }
        return replicator.census.unsettled.contains { shard in
            let replica = replica(shard)
            guard replica.mustReopen || replica.leadership?.phase == .opening else { return false }
            return replica.configuration.map(replicator.reachesMajority) ?? false
        }
    }

    /// The number of slots with data here or, if there are none, with this node as a member. 0 once it has left.
    package var slotsHeld: Int {
        replicator.census.counts.held > 0
            ? replicator.census.counts.held : replicator.configuredReplicas.reduce(0) { $1.isMember(me) ? $0 + $1.slotCount : $0 }
    }

    /// Slots that this node leads.
    package var slotsLed: Int { replicator.census.counts.led }

    /// Lists what is pending, grouped by step and reason.
    private func waiting(_ slots: [String: [String: [Slot]]]) -> [NodeStatus.Waiting] {
        var waiting = slots.keys.sorted().flatMap { what in
            (slots[what] ?? [:]).sorted { $0.key < $1.key }.map { why, slots in
                NodeStatus.Waiting(what: "\(what) of \(describe(slots))", waitingFor: why)
            }
        }
        let unknown = Slot.count - replicator.configurations.slots.count
        if unknown > 0 {
            waiting.append(.init(what: "configuration of \(unknown) slots", waitingFor: "word from a peer"))
        }
        return waiting
    }

    /// Whether nothing is pending in the shard, apart from a possible failover. This is the usual state.
    func isAtRest(_ replica: Replica) -> Bool {
        guard let configuration = replica.configuration, replica.pull == nil, !replica.isCorrupt, !replica.hasGap,
            replica.acceptor.parked == nil, !replica.isSealed, !replica.mustReopen, !replica.needsSplit, !replica.isRetired
        else { return false }
        guard replica.isMember(me) else {
            return replicator.isReader
                ? replica.isComplete : replica.holding == .nothing && !replicator.targets.places(replica.firstSlot, at: me.node)
        }
        guard replica.isComplete, !replica.isDisputed, replicator.targets.areMet(in: replica.firstSlot, by: configuration.members)
        else { return false }
        guard let leadership = replica.leadership else { return true }
        return leadership.phase == .open && leadership.heardSealed == nil && replicator.targets.first(of: replica.firstSlot) == me
    }

    /// The number of slots, and the first few.
    func describe(_ slots: [Slot]) -> String {
        let first = slots.prefix(3).map(\.description).joined(separator: ", ")
        if slots.count == 1 { return "1 slot (\(first))" }
        return "\(slots.count) slots (\(first)\(slots.count > 3 ? ", …" : ""))"
    }

    /// The number of slots that have permanently lost their majority.
    package var slotsWithoutMajority: Int {
        replicator.configurations.slotCounts.reduce(0) { $0 + (replicator.recoveryRules.isNeeded(by: $1.key) ? $1.value : 0) }
    }

    package var itemsWithoutMajority: [SlotEpoch] {
        replicator.configuredReplicas.filter { $0.configuration.map(forced.hasLostMajority) ?? false }
            .map { SlotEpoch(slot: $0.shard.firstSlot, epoch: $0.epoch) }
    }

    /// Why a majority of the shard does not answer; nil if this node knows no reason.
    package func absence(in shard: ShardID) -> String? {
        guard let configuration = replicator.configuration(of: shard.firstSlot) else {
            return "who has slot \(shard) is not known here yet"
        }
        let needsAll = configuration.members.count == 2 ? " (of two both are needed)" : ""
        let members = "members \(names(configuration.members))\(needsAll)"
        let lost = replicator.recoveryRules.lostMembers(of: configuration)
        if forced.hasLostMajority(configuration) {
            return "slot \(shard) lost its majority: \(members); \(names(lost)) lost for ever; see REPAIR"
        }
        let absent = configuration.members.filter { !isAlive($0) }
        guard !absent.isEmpty else { return nil }
        return "\(members); not heard from \(absent.map(describeSilence).joined(separator: ", "))"
    }

    private func describeSilence(_ member: Member) -> String {
        if replicator.isLost(member) { return "\(member.node) (lost for ever)" }
        let silence =
            now.since(replicator.peers[member.node]?.lastMessageAt ?? replicator.startedAt).wholeMicroseconds / 1_000_000
        return "\(member.node) (\(silence) s)"
    }

    func names(_ members: [Member]) -> String {
        members.map(\.node.text).joined(separator: ", ")
    }

    /// A message if the shard's leader is silent although a majority of its members is alive; otherwise nil.
    package func silentLeaderReason(in shard: ShardID) -> String? {
        guard let configuration = replicator.configuration(of: shard.firstSlot), !isAlive(configuration.primary),
            configuration.members.count(where: isAlive) >= configuration.majority
        else { return nil }
        return "\(configuration.primary.node), the primary of slot \(shard), did not answer"
    }
}

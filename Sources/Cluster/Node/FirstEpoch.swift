import TorcMembership
import TorcModel
import TorcWire

/// The members of epoch 1 of every slot in a ring that is founded from a list: the slot's targets among the founding nodes.
///
/// Invariants:
/// - every slot has as many members as `replicas` and the number of founding nodes allow;
/// - every slot has a member that starts it empty (`Replicator.adopt`). A node of an earlier release cannot, and copies the slot
///   from that member.
struct FirstEpoch {
    let plan: FoundingPlan
    private let targets: Targets

    init(founder: Member, records: [RingRecord], olderNodes: [NodeID], replicas: Int) {
        targets = Targets(ring: Ring(records), replicas: replicas)
        plan = FoundingPlan(
            founder: founder, records: records, olderNodes: olderNodes, replicas: UInt8(clamping: replicas),
            targetsDigest: targets.digest)
    }

    /// Nil if this node would not derive the same members as the founder.
    init?(_ plan: FoundingPlan) {
        self.init(founder: plan.founder, records: plan.records, olderNodes: plan.olderNodes, replicas: Int(plan.replicas))
        guard self.plan == plan, targets.members.contains(plan.founder) else { return nil }
    }

    /// The primary comes first.
    func members(of slot: Slot) -> [Member] {
        let wanted: [Member] = targets[slot]
        guard wanted.allSatisfy({ plan.olderNodes.contains($0.node) && $0 != plan.founder }) else { return wanted }
        return wanted.dropLast() + [plan.founder]
    }
}

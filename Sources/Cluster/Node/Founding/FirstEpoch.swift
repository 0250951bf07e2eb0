import TorcMembership
import TorcModel
import TorcWire

/// The members of epoch 1 of every slot in a ring that is founded from a list: the slot's targets among the founding nodes.
///
/// Invariant: every slot has as many members as `replicas` and the number of founding nodes allow, and each starts it empty.
struct FirstEpoch {
    let plan: FoundingPlan
    private let targets: Targets

    init(founder: Member, records: [RingRecord], replicas: Int) {
        targets = Targets(ring: Ring(records), replicas: replicas)
        plan = FoundingPlan(
            founder: founder, records: records, replicas: UInt8(clamping: replicas),
            targetsDigest: targets.digest)
    }

    /// Nil if this node would not derive the same members as the founder.
    init?(_ plan: FoundingPlan) {
        self.init(founder: plan.founder, records: plan.records, replicas: Int(plan.replicas))
        guard self.plan == plan, targets.members.contains(plan.founder) else { return nil }
    }

    /// The primary comes first.
    func members(of slot: Slot) -> [Member] { targets[slot] }
}

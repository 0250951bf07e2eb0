import TorcBase
import TorcConsensus
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// REPAIR: reports the shards that have lost their majority for good, and carries out the operator's orders (`RecoveryRules`).
package final class ForcedReconfiguration: OwnedByReplicator {
    /// Until this time, the orders are repeated to every node that connects.
    private var repeatsOrdersUntil = Instant.zero

    /// How long an order is valid, plus an allowance for each shard: a busy machine recovers a few hundred shards a second.
    private static let orderLifetime = Duration.seconds(30)
    private static let orderLifetimePerShard = Duration.milliseconds(20)
    private static let repetitionMax = Duration.seconds(10)

    package let link: ReplicatorLink
    let spreader: ConfigurationSpreader
    let integrity: Integrity
    let copier: Copier
    private let budget: ChangeBudget
    let adopter: ConfigurationAdopter
    private let paxos: Paxos

    init(
        _ link: ReplicatorLink, _ spreader: ConfigurationSpreader, _ integrity: Integrity, _ copier: Copier,
        _ budget: ChangeBudget, _ adopter: ConfigurationAdopter, _ paxos: Paxos
    ) {
        (self.link, self.spreader, self.integrity, self.copier, self.budget) = (link, spreader, integrity, copier, budget)
        (self.adopter, self.paxos) = (adopter, paxos)
    }

    var rules: RecoveryRules { replicator.recoveryRules }

    package func hasLostMajority(_ configuration: Configuration) -> Bool { rules.isNeeded(by: configuration) }

    // MARK: The operator's orders

    /// This node's copies of all shards that cannot recover by themselves.
    package func repairReport() -> RepairReport {
        RepairReport(digest: replicator.configurationDigest(), copies: replicator.configuredReplicas.compactMap(reportedCopy))
    }

    private func reportedCopy(of replica: Replica) -> SlotCopy? {
        // A read replica never becomes a member, even if it has the only copy.
        guard !replicator.isReader, let configuration = replica.configuration, replica.holding != .nothing || replica.isMember(me)
        else {
            return nil
        }
        let trouble: SlotCopy.Trouble
        if hasLostMajority(configuration) {
            trouble = .majorityLost
        } else if replica.isMember(me), replica.isDisputed || replica.isCorrupt {
            trouble = .differs
        } else {
            return nil
        }
        return SlotCopy(
            SlotEpoch(slot: replica.firstSlot, epoch: replica.epoch), trouble, state(of: replica),
            position: replica.log.durable, floor: replica.floor, keys: replica.keys,
            digest: replica.tally.digest)
    }

    private func state(of replica: Replica) -> SlotCopy.State {
        switch replica.holding {
        case .nothing: .nothing
        case .partial: .part
        case .whole: replica.isComplete ? .complete : .old
        }
    }

    /// Carries out the operator's orders.
    package func onRepair(_ orders: [RepairOrder]) {
        guard !replicator.isReader else { return }
        let end = now + Self.orderLifetime + Self.orderLifetimePerShard * orders.count
        for order in orders {
            let replica = replica(order.item.shard)
            guard replica.epoch == order.item.epoch else { continue }
            switch order.kind {
            case .take:
                if let source = order.source { integrity.chooseCopy(of: source, for: replica) }
            case .goOn, .beginAnew:
                // A repetition by another node does not extend the order.
                guard order != replica.repairOrder || now >= replica.orderValidUntil else { continue }
                replica.orderValidUntil = end
                replica.repairOrder = order
                replica.repairFloor = replicator.configurations.highestEpoch
                repeatsOrdersUntil = now + Self.repetitionMax
                // A later order without a source does not undo an earlier order's choice of copy.
                replica.recoverySource = order.kind == .beginAnew ? order.source : replica.recoverySource
                replica.pullSource = order.source
                if order.kind == .beginAnew, order.source == me { recover(replica, at: order.position) }
            }
            attend(replica)
        }
    }

    /// A node that was killed around the time of an order has forgotten or missed it. Orders are repeated only briefly, so that
    /// nodes do not keep them alive among themselves.
    func repeatOrders(to node: NodeID) {
        guard now < repeatsOrdersUntil else { return }
        let orders = replicator.configuredReplicas.compactMap { replica in
            now < replica.orderValidUntil
                ? replica.repairOrder.flatMap { $0.item.epoch == replica.epoch ? $0 : nil } : nil
        }
        if !orders.isEmpty { send(.repair(orders), to: node) }
    }

    /// Whether the operator has ordered it. An accepted value proves an order from before a restart.
    func mayRepair(_ replica: Replica) -> Bool { now < replica.orderValidUntil || hasAcceptedRepair(replica) }

    private func hasAcceptedRepair(_ replica: Replica) -> Bool {
        replica.acceptor.accepted?.value.repair != nil && !has(.abandonAcceptedRepairs)
    }

    /// The first remaining member proposes. If none remains, the node with the chosen copy decides. A member that has accepted
    /// continues after the order expires: the value may have been decided, and then forgotten by all nodes that were told.
    func step(_ replica: Replica) {
        guard mayRepair(replica), let configuration = replica.configuration else { return }
        // An order for all shards holds for minutes. Those that are repaired, or wait for their turn, must not cost every tick.
        let isRepaired: Bool =
            replica.repairOrder.map { $0.item.epoch < replica.epoch } == true && !hasLostMajority(configuration)
        guard !isRepaired, !budget.waiting.contains(replica.shard) else { return }
        watch(replica)
        let lost = rules.lostMembers(of: configuration)
        let left = configuration.members.filter { !lost.contains($0) }
        guard hasLostMajority(configuration), replica.proposer.proposal == nil, replica.isComplete else { return }
        if left.isEmpty { return decideAlone(replica, configuration) }
        let carriesOn = now >= replica.orderValidUntil && hasAcceptedRepair(replica)
        guard left.first == me || carriesOn, now >= replica.proposer.nextAt, left.allSatisfy(isReachable) else { return }
        paxos.propose(left, for: replica, lost: lost)
    }
}

extension Replicator {
    var recoveryRules: RecoveryRules { RecoveryRules(me: me, isLost: isLost) }
}

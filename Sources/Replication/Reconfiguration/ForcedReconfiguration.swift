import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// REPAIR: reports the shards that have lost their majority for good, and carries out the operator's orders (`Repairs`).
package final class ForcedReconfiguration: ReplicationPart {
    /// Until then who has forgotten an operator's word is told again (`OperatorsWord`).
    private var repeatsRepairsUntil = Instant.zero

    /// How long the operator's word holds, and how much longer for each shard that it is about: a busy machine begins some hundred anew
    /// in a second.
    private static let patience = Duration.seconds(30)
    private static let patienceForSlot = Duration.milliseconds(20)
    /// So long who has forgotten the word is told again.
    private static let repetitionMax = Duration.seconds(10)

    var repairs: Repairs { Repairs(me: me, isLost: replicator.isLost) }

    package func hasLostMajority(_ configuration: Configuration) -> Bool { repairs.isNeeded(by: configuration) }

    // MARK: The operator's word

    /// What this node says before a repair: of every shard that cannot go on by itself.
    package func repairReport() -> RepairReport {
        RepairReport(digests: replicator.configurationDigests(), copies: replicator.configuredReplicas.compactMap(reportedCopy))
    }

    private func reportedCopy(of replica: Replica) -> SlotCopy? {
        // A read replica is never a member, not for a shard that has no other copy either.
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
            SlotEpoch(slot: replica.slot, epoch: replica.epoch), trouble, state(of: replica),
            position: replica.log.durable, floor: replica.floor, keys: replica.tally.keys,
            digest: replica.tally.digest)
    }

    private func state(of replica: Replica) -> SlotCopy.State {
        switch replica.holding {
        case .nothing: .nothing
        case .partial: .part
        case .whole: replica.isComplete ? .complete : .old
        }
    }

    /// An operator says how these shards go on.
    package func onRepair(_ orders: [RepairOrder]) {
        guard !replicator.isReader else { return }
        let end = now + Self.patience + Self.patienceForSlot * orders.count
        for order in orders {
            let replica = replica(order.item.shard)
            guard replica.epoch == order.item.epoch else { continue }
            switch order.kind {
            case .take:
                if let source = order.source { integrity.takeCopy(of: source, for: replica) }
            case .goOn, .beginAnew:
                // One that other nodes repeat does not last longer for that.
                guard order != replica.repairOrder || now >= replica.repairUntil else { continue }
                replica.repairUntil = end
                replica.repairOrder = order
                repeatsRepairsUntil = now + Self.repetitionMax
                // A later word without a source does not take back what an earlier one has made of the copies.
                replica.repairSource = order.kind == .beginAnew ? order.source : replica.repairSource
                replica.pullSource = order.source
                if order.kind == .beginAnew, order.source == me { beginAnew(replica, at: order.position) }
            }
            attend(replica)
        }
    }

    /// A node that was killed soon after the operator's word has forgotten it, or never heard it. Only for the first while, so that nodes
    /// do not keep it alive among themselves.
    func repeatOrders(to node: NodeID) {
        guard now < repeatsRepairsUntil else { return }
        let orders = replicator.configuredReplicas.compactMap { replica in
            now < replica.repairUntil
                ? replica.repairOrder.flatMap { $0.item.epoch == replica.epoch ? $0 : nil } : nil
        }
        if !orders.isEmpty { send(.repair(orders), to: node) }
    }

    /// Whether the operator has given that word, to this start of the node or before: it stands in what was accepted.
    func mayRepair(_ replica: Replica) -> Bool { now < replica.repairUntil || hasAcceptedRepair(replica) }

    private func hasAcceptedRepair(_ replica: Replica) -> Bool {
        replica.acceptor.accepted?.value.repair != nil && !has(.abandonAcceptedRepairs)
    }

    /// The first of those that are left proposes; where nobody is, whose copy it begins with decides. Who has accepted a
    /// repair carries it on when the operator's word is over: it may have been decided, and forgotten by all who were
    /// told.
    func step(_ replica: Replica) {
        guard mayRepair(replica), let configuration = replica.configuration else { return }
        // An order for all shards holds for minutes. Those that are repaired, or wait for their turn, must not cost every tick.
        let isRepaired: Bool =
            replica.repairOrder.map { $0.item.epoch < replica.epoch } == true && !hasLostMajority(configuration)
        guard !isRepaired, !paxos.waiting.contains(replica.shard) else { return }
        watch(replica)
        let lost = repairs.lostMembers(of: configuration)
        let left = configuration.members.filter { !lost.contains($0) }
        guard hasLostMajority(configuration), replica.proposer.proposal == nil, replica.isComplete else { return }
        if left.isEmpty { return decideAlone(replica, configuration) }
        let carriesOn = now >= replica.repairUntil && hasAcceptedRepair(replica)
        guard left.first == me || carriesOn, now >= replica.proposer.nextAt, left.allSatisfy(isReachable) else { return }
        paxos.propose(left, for: replica, lost: lost)
    }
}

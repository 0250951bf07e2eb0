import TorcModel

/// How many copies the slots have on live nodes, by the configurations that one node knows. A copy counts once its node is a
/// member of the slot, and until that node is dead or has lost its disk.
package struct Redundancy: Equatable, Sendable {
    /// Slots with fewer such copies than the ring's `replicas`.
    package var underReplicated: Int = 0
    /// Slots that cannot serve requests, because half or more of their members are dead or lost.
    package var withoutMajority: Int = 0
    /// The fewest copies that a slot has; nil if no slot is known yet.
    package var copiesMin: Int?
    /// How many more nodes may fail before some slot loses its majority; nil if no slot is known yet.
    package var failuresTolerated: Int?
    /// One sentence for an operator; nil if all slots have their copies.
    package var warning: String?

    package init() {}

    /// - Parameter absent: nodes that count as dead, whatever gossip says.
    package init(at local: any LocalNode, slotCounts: [[Member]: Int], replicas: Int, without absent: Set<NodeID>) {
        for (members, slots) in slotCounts {
            let copies: Int = members.count { Self.hasLiveCopy($0, local) && !absent.contains($0.node) }
            failuresTolerated = min(failuresTolerated ?? .max, max(copies - members.count / 2 - 1, 0))
            if copies < replicas { underReplicated += slots }
            if copies * 2 <= members.count { withoutMajority += slots }
            copiesMin = min(copiesMin ?? copies, copies)
        }
        guard underReplicated > 0, let fewest = copiesMin else { return }
        let slots: String = underReplicated == 1 ? "1 slot has" : "\(underReplicated) slots have"
        let wanted: String = replicas == 1 ? "no copy" : "fewer than \(replicas) copies (as few as \(fewest))"
        warning = "\(slots) \(wanted): \(Self.cause(local, replicas: replicas))"
    }

    private static func hasLiveCopy(_ member: Member, _ local: any LocalNode) -> Bool {
        guard let record = local.ring.record(of: member.node), !local.isLost(member) else { return false }
        // At incarnation 0 a founding node has not joined yet.
        return record.incarnation > 0 && local.liveness(of: member.node) != .dead
    }

    private static func cause(_ local: any LocalNode, replicas: Int) -> String {
        let members: [RingRecord] = local.ring.records.filter { !$0.isReader && ($0.status == .active || $0.status == .down) }
        let dead: [String] = members.filter { local.liveness(of: $0.node) == .dead }.map(\.node.text)
        if !dead.isEmpty {
            let names: String = dead.prefix(3).joined(separator: ", ") + (dead.count > 3 ? " and \(dead.count - 3) more" : "")
            return "\(names) \(dead.count == 1 ? "is" : "are") down"
        }
        guard members.count < replicas else { return "copies are still to be made" }
        return "the ring has \(members.count) node\(members.count == 1 ? "" : "s"); add \(replicas - members.count) more"
    }
}

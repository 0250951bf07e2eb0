import TorcBase
import TorcModel
import TorcStore

/// The entries that have rotted, each from its rot to its repair. At most one copy of a slot is affected at a time, so a majority is intact.
///
/// A rot excuses three things: its own entry in that node's table, a plain read of that key that overlaps it, and reports that the slot's
/// copies differ. It never excuses a write.
struct RotWatch {
    struct Rot {
        let node: Int
        /// The node's life in which the entry rotted.
        let life: Int
        let slot: Slot
        let key: [UInt8]
        let original: Entry
        let corrupt: Entry
        /// The batch that repaired it, and the node's life then; a crash may take that back.
        var repair: (ticket: Ticket, life: Int)?
        /// When the repair was seen to be durable.
        var repairedAt: Instant?
        /// Whether digests from before the repair may still be on their way.
        var mayBeReported = true
    }

    /// For a digest to arrive and its vote to time out.
    private static let reportDelayMax = Duration.seconds(2)

    private var all: [Rot] = []

    /// How many entries have rotted so far.
    var count: Int { all.count }

    var isEmpty: Bool { all.isEmpty }

    /// - Parameter copiesMax: how many copies of the shard may be corrupt at once, each in another slot.
    /// - Parameter siblings: the slots of other shards with the same members, which may merge with this one.
    func mayRot(_ slot: Slot, of shard: SlotSet, siblings: [Slot], at node: SimulatedNode, copiesMax: Int) -> Bool {
        let others: [Rot] = all.filter {
            $0.repairedAt == nil && (shard.contains($0.slot) || siblings.contains($0.slot) && $0.node != node.number)
        }
        return others.count < copiesMax && others.allSatisfy { $0.slot != slot && $0.node != node.number }
    }

    mutating func add(_ rot: Rot) { all.append(rot) }

    /// A copied disk has the rots of its original.
    mutating func copy(from original: SimulatedNode, to clone: SimulatedNode) {
        for rot in all where rot.node == original.number && rot.repairedAt == nil {
            add(Rot(node: clone.number, life: 0, slot: rot.slot, key: rot.key, original: rot.original, corrupt: rot.corrupt))
        }
    }

    /// The rot of that copy, until both its table and its tally are repaired.
    func unrepaired(in slot: Slot, at node: SimulatedNode) -> Rot? { index(slot, node).map { all[$0] } }

    private func index(_ slot: Slot, _ node: SimulatedNode) -> Int? {
        all.lastIndex { $0.slot == slot && $0.node == node.number && $0.repairedAt == nil }
    }

    /// Those that a read may have seen if it began at `begin`.
    func overlapping(in slot: Slot, since begin: Instant) -> [Rot] {
        all.filter { $0.slot == slot && $0.repairedAt ?? begin >= begin }
    }

    /// Whether a rot in the slot that `report` names explains it.
    func explains(_ report: String, shards: (Slot) -> Set<ShardID>) -> Bool {
        guard report.contains("digest") || report.contains("checksum") else { return false }
        return all.contains { rot in
            rot.mayBeReported
                && shards(rot.slot).contains { shard in [" ", ":"].contains { report.hasPrefix("slot \(shard)\($0)") } }
        }
    }

    /// That copy's tally is right; it is repaired once that is durable.
    mutating func sawRightTally(of slot: Slot, at node: SimulatedNode) {
        guard let index = index(slot, node), node.disk.live.tables[slot]?[all[index].key] != all[index].corrupt else { return }
        if let repair = all[index].repair, repair.life == node.life {
            if node.disk.durable >= repair.ticket { all[index].repairedAt = node.world.now }
        } else {
            all[index].repair = (node.disk.lastTicket, node.life)
        }
    }

    /// Whose tables must be checked even while their logs stand still: a repair moves no position.
    var affectedCopies: [(node: Int, slot: Slot)] { all.filter { $0.repairedAt == nil }.map { ($0.node, $0.slot) } }

    /// Ends the rots whose copies are gone, and the excuses that have run out.
    mutating func review(in world: World) {
        for index in all.indices where all[index].mayBeReported {
            let (node, slot) = (world.nodes[all[index].node], all[index].slot)
            if let repairedAt = all[index].repairedAt {
                // A copy that was begun before the repair may have taken the rot, and finds that out at its end.
                let isCopied: Bool = world.nodes.contains { $0.process?.replicator.replica(slot).holding == .partial }
                all[index].mayBeReported = isCopied || world.now < max(repairedAt, world.promptSince) + Self.reportDelayMax
            } else if node.isRetired && !node.isUp || node.disk.live.tables[slot] == nil && node.disk.safe.tables[slot] == nil {
                all[index].repairedAt = world.now
            }
        }
    }
}

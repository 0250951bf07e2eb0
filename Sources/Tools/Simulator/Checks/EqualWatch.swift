import TorcCluster
import TorcModel

/// Who was ever seen, in an epoch of a slot, to have a whole copy of it that adds up to what it should.
struct EqualWatch {
    private struct Place: Hashable {
        let slot: Slot
        let epoch: Epoch
    }

    private var equal: [Place: Set<Member>] = [:]
    /// For each node that may drop its copy, the members that the leader could reach when it said so.
    private var reached: [Place: [NodeID: [Member]]] = [:]

    mutating func sawGrant(of item: SlotEpoch, to node: NodeID, reaching members: [Member]) {
        reached[Place(slot: item.slot, epoch: item.epoch), default: [:]][node] = members
    }

    func reached(atGrantOf slot: Slot, in epoch: Epoch, to node: NodeID) -> [Member]? {
        reached[Place(slot: slot, epoch: epoch)]?[node]
    }

    mutating func sawRightCopy(of slot: Slot, in epoch: Epoch, at member: Member) {
        equal[Place(slot: slot, epoch: epoch), default: []].insert(member)
    }

    func hadRightCopy(of slot: Slot, in epoch: Epoch, at member: Member) -> Bool {
        equal[Place(slot: slot, epoch: epoch)]?.contains(member) ?? false
    }
}

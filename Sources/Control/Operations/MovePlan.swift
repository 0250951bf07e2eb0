import TorcMembership
import TorcModel
import TorcWire

/// The moves that bring all slots to their targets, and each node's load before and after.
///
/// The plan is the difference between configurations and targets. `Reconfigurer` works from the same difference: when it is done, a
/// slot's members are its targets, and the first one leads.
package struct MovePlan: Equatable, Sendable {
    /// Slots whose copies move from one node to another.
    package struct Move: Equatable, Sendable {
        /// Nil if the move only adds a copy.
        package let from: NodeID?
        /// Nil if the move only drops a copy.
        package let to: NodeID?
        package fileprivate(set) var slots: [Slot] = []
        package fileprivate(set) var keys: UInt64 = 0
        package fileprivate(set) var bytes: UInt64 = 0
    }

    /// Slots whose leadership moves from one node to another.
    package struct Lead: Equatable, Sendable {
        package let from: NodeID
        package let to: NodeID
        package fileprivate(set) var slots: [Slot] = []
    }

    /// The totals of a node's copies.
    package struct Load: Equatable, Sendable {
        package fileprivate(set) var slots = 0
        /// The number of slots that it leads.
        package fileprivate(set) var leads = 0
        package fileprivate(set) var keys: UInt64 = 0
        package fileprivate(set) var bytes: UInt64 = 0
    }

    /// Sorted by source and destination.
    package private(set) var moves: [Move] = []
    /// The leadership transfers, sorted likewise.
    package private(set) var leads: [Lead] = []
    /// Each node's load before and after the moves.
    package private(set) var loads: [NodeID: (now: Load, then: Load)] = [:]
    /// Bytes that each node supplies, and how many copies each gets.
    private(set) var supplied: [NodeID: UInt64] = [:]
    private(set) var received: [NodeID: Int] = [:]
    /// Slots whose size no node has reported. They count as empty.
    package private(set) var unknownSlots = 0
    /// True if the ring is one shard now, and would no longer be.
    package private(set) var splitsRing: Bool = false
    /// The nodes that did not report their sizes.
    package internal(set) var silent: [NodeID] = []
    /// The estimated duration, or nil if the transfer rate is unlimited.
    package internal(set) var time: Duration?

    private struct Route: Hashable {
        let from: NodeID?
        let to: NodeID?
    }

    private var moveIndices: [Route: Int] = [:]
    private var leadIndices: [Route: Int] = [:]

    /// - Parameter sizes: the reported sizes; slots may be missing.
    init(_ configurations: [ShardConfiguration], to targets: Targets, sizes: [SlotSize]) {
        var known = [SlotSize?](repeating: nil, count: Slot.count)
        for size in sizes { known[size.slot.index] = size }
        for item in configurations {
            if known[item.shard.firstSlot.index] == nil { unknownSlots += 1 }
            let size = known[item.shard.firstSlot.index] ?? SlotSize(slot: item.shard.firstSlot, keys: 0, bytes: 0)
            let (present, wanted) = (item.configuration.members, targets[item.shard.firstSlot])
            count(present, size, \.now)
            // Without an active node nothing moves.
            count(wanted.isEmpty ? present : wanted, size, \.then)
            guard let leader = wanted.first else { continue }
            move(size, from: present, to: wanted)
            if leader != present[0] { transferLeadership(item.shard.firstSlot, from: present[0].node, to: leader.node) }
        }
        if let slots = configurations.first?.configuration.slots, slots.count == configurations.count {
            splitsRing = targets.divides(slots)
        }
        moves.sort { ($0.from?.text ?? "", $0.to?.text ?? "") < ($1.from?.text ?? "", $1.to?.text ?? "") }
        leads.sort { ($0.from, $0.to) < ($1.from, $1.to) }
    }

    private mutating func count(_ members: [Member], _ size: SlotSize, _ time: WritableKeyPath<(now: Load, then: Load), Load>) {
        for (index, member) in members.enumerated() {
            loads[member.node, default: (Load(), Load())][keyPath: time].add(size, isLed: index == 0)
        }
    }

    private mutating func move(_ size: SlotSize, from present: [Member], to wanted: [Member]) {
        let leaving = present.filter { !wanted.contains($0) }
        let coming = wanted.filter { !present.contains($0) }
        for index in 0..<max(leaving.count, coming.count) {
            let from = index < leaving.count ? leaving[index].node : nil
            let to = index < coming.count ? coming[index].node : nil
            add(size, to: Route(from: from, to: to))
            guard let to else { continue }
            received[to, default: 0] += 1
            // The first learner asks the leader, and the next one the next member (`Copier.nextSource`).
            supplied[present[index % present.count].node, default: 0] &+= size.bytes
        }
    }

    /// A new disk on the same node does not count as a transfer.
    private mutating func transferLeadership(_ slot: Slot, from: NodeID, to: NodeID) {
        guard from != to else { return }
        let index = leadIndices[Route(from: from, to: to)] ?? leads.count
        if index == leads.count {
            leadIndices[Route(from: from, to: to)] = index
            leads.append(Lead(from: from, to: to))
        }
        leads[index].slots.append(slot)
    }

    private mutating func add(_ size: SlotSize, to route: Route) {
        let index = moveIndices[route] ?? moves.count
        if index == moves.count {
            moveIndices[route] = index
            moves.append(Move(from: route.from, to: route.to))
        }
        moves[index].slots.append(size.slot)
        // Sizes come from peers, so the sums must not trap.
        moves[index].keys &+= size.keys
        moves[index].bytes &+= size.bytes
    }

    package static func == (one: MovePlan, other: MovePlan) -> Bool {
        one.moves == other.moves && one.leads == other.leads && one.loads.keys == other.loads.keys
            && one.loads.allSatisfy { node, loads in other.loads[node].map { $0 == loads } ?? false }
    }
}

extension MovePlan.Load {
    fileprivate mutating func add(_ size: SlotSize, isLed: Bool) {
        slots += 1
        leads += isLed ? 1 : 0
        keys &+= size.keys
        bytes &+= size.bytes
    }
}

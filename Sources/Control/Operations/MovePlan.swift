import TorcMembership
import TorcModel
import TorcWire

/// What brings a ring's slots to the nodes that should have them, and what each node has then.
///
/// It is the difference between configurations and targets, and the planner goes by nothing else: where it has come to rest a slot
/// has exactly its targets as members, the first of them as its primary (`Reconfigurer`).
package struct MovePlan: Equatable, Sendable {
    /// Slots of which one node gives up its copy and another one gets one.
    package struct Move: Equatable, Sendable {
        /// Nil: nobody gives one up, so there are more copies then.
        package let from: NodeID?
        /// Nil: nobody gets one, so there are fewer.
        package let to: NodeID?
        package fileprivate(set) var slots: [Slot] = []
        package fileprivate(set) var keys: UInt64 = 0
        package fileprivate(set) var bytes: UInt64 = 0
    }

    /// Slots that one node leads and another one is to lead.
    package struct Lead: Equatable, Sendable {
        package let from: NodeID
        package let to: NodeID
        package fileprivate(set) var slots: [Slot] = []
    }

    /// What a node has copies of.
    package struct Load: Equatable, Sendable {
        package fileprivate(set) var slots = 0
        /// Those that it leads.
        package fileprivate(set) var leads = 0
        package fileprivate(set) var keys: UInt64 = 0
        package fileprivate(set) var bytes: UInt64 = 0
    }

    /// From whom copies go to whom, sorted.
    package private(set) var moves: [Move] = []
    /// Who hands the lead of slots to whom, sorted.
    package private(set) var leads: [Lead] = []
    /// What each node has now, and then.
    package private(set) var loads: [NodeID: (now: Load, then: Load)] = [:]
    /// Bytes that each node supplies, and how many copies each gets.
    private(set) var supplied: [NodeID: UInt64] = [:]
    private(set) var received: [NodeID: Int] = [:]
    /// Slots of which nobody has said how much they hold: they count as empty.
    package private(set) var unknownSlots = 0
    /// Who was asked for that and did not say it.
    package internal(set) var silent: [NodeID] = []
    /// How long it takes, about; nil: nothing bounds the speed but the machines.
    package internal(set) var time: Duration?

    private struct Way: Hashable {
        let from: NodeID?
        let to: NodeID?
    }

    private var places: [Way: Int] = [:]
    private var leadPlaces: [Way: Int] = [:]

    /// - Parameter sizes: of the slots that are known.
    init(_ configurations: [ShardConfiguration], to targets: Targets, sizes: [SlotSize]) {
        var known = [SlotSize?](repeating: nil, count: Slot.count)
        for size in sizes { known[size.slot.index] = size }
        for item in configurations {
            if known[item.shard.slot.index] == nil { unknownSlots += 1 }
            let size = known[item.shard.slot.index] ?? SlotSize(slot: item.shard.slot, keys: 0, bytes: 0)
            let (present, wanted) = (item.configuration.members, targets[item.shard.slot])
            count(present, size, \.now)
            // Without an active node nothing moves.
            count(wanted.isEmpty ? present : wanted, size, \.then)
            guard let leader = wanted.first else { continue }
            move(size, from: present, to: wanted)
            if leader != present[0] { handOver(item.shard.slot, from: present[0].node, to: leader.node) }
        }
        moves.sort { ($0.from?.text ?? "", $0.to?.text ?? "") < ($1.from?.text ?? "", $1.to?.text ?? "") }
        leads.sort { ($0.from, $0.to) < ($1.from, $1.to) }
    }

    private mutating func count(_ members: [Member], _ size: SlotSize, _ time: WritableKeyPath<(now: Load, then: Load), Load>) {
        for (place, member) in members.enumerated() {
            loads[member.node, default: (Load(), Load())][keyPath: time].add(size, isLed: place == 0)
        }
    }

    private mutating func move(_ size: SlotSize, from present: [Member], to wanted: [Member]) {
        let leaving = present.filter { !wanted.contains($0) }
        let coming = wanted.filter { !present.contains($0) }
        for index in 0..<max(leaving.count, coming.count) {
            let from = index < leaving.count ? leaving[index].node : nil
            let to = index < coming.count ? coming[index].node : nil
            add(size, to: Way(from: from, to: to))
            guard let to else { continue }
            received[to, default: 0] += 1
            // Who needs a copy asks the primary first (`Copier.nextSource`).
            supplied[present[0].node, default: 0] &+= size.bytes
        }
    }

    /// Another disk of the same node is no other leader.
    private mutating func handOver(_ slot: Slot, from: NodeID, to: NodeID) {
        guard from != to else { return }
        let place = leadPlaces[Way(from: from, to: to)] ?? leads.count
        if place == leads.count {
            leadPlaces[Way(from: from, to: to)] = place
            leads.append(Lead(from: from, to: to))
        }
        leads[place].slots.append(slot)
    }

    private mutating func add(_ size: SlotSize, to way: Way) {
        let place = places[way] ?? moves.count
        if place == moves.count {
            places[way] = place
            moves.append(Move(from: way.from, to: way.to))
        }
        moves[place].slots.append(size.slot)
        // A node may say anything.
        moves[place].keys &+= size.keys
        moves[place].bytes &+= size.bytes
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

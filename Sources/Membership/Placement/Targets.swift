import TorcAdmin
import TorcBase
import TorcModel

/// The nodes that should hold each slot, with the leader first. Nodes with the same ring records compute the same table, bit
/// for bit.
///
/// Only active nodes take part. Where they are fewer than the replicas, each slot has all of them; where
/// there is none, no slot has any. Computing it takes about 20 ms for 200 nodes, so do it once for a ring digest.
package struct Targets: Equatable, Sendable {
    /// How many slots could not be placed within the rules.
    package struct Relaxed: Hashable, Sendable {
        /// Slots with more replicas in one zone than necessary.
        package var zoneSlots = 0
        /// By how many slots the nodes exceed 1.10 times their fair shares.
        package var loadSlots = 0
    }

    /// The active members, sorted by node id.
    package let members: [Member]
    /// Read replicas, which copy every slot and are members of none.
    package let readers: [Member]
    /// Replicas per slot: the configured number, or the number of members if that is less.
    package let replicas: Int
    /// The digest of the ring that this table was computed from.
    package let ringDigest: UInt64
    private let rules: PlacementRules
    package let relaxed: Relaxed

    /// Indices of `members`; those of slot s from s × replicas on.
    private let table: [Int32]
    private let places: [Int]
    private let leaderships: [Int]
    /// By slot, a number for each combination of leader and members.  Empty if the ring should be one shard.
    private let groups: [UInt16]

    /// `replicas` is clamped to `1...Configuration.membersMax`.
    package init(ring: Ring, replicas: Int) { self.init(ring: ring, PlacementRules(replicas: replicas)) }

    package init(ring: Ring, _ rules: PlacementRules) {
        let records = ring.records.filter(\.takesPlaces)
        members = records.map(\.member)
        readers = ring.records.filter { $0.status == .active && $0.isReader }.map(\.member)
        replicas = min(max(rules.replicas, 1), Configuration.membersMax, records.count)
        ringDigest = ring.digest
        self.rules = rules
        guard !records.isEmpty else {
            (relaxed, table, places, leaderships, groups) = (Relaxed(), [], [], [], [])
            return
        }

        // Zones are compared as bytes: Unicode's equality could differ from one library to the next.
        var zones: [[UInt8]: Int] = [:]
        let nodes = records.map { record in
            let next = zones.count
            let zone = zones[Array(record.zone.utf8), default: next]
            zones[Array(record.zone.utf8)] = zone
            return Placement.Node(weight: Int(record.weight), zone: zone)
        }
        let circle = TokenCircle(
            nodes: records.map { (Array($0.node.text.utf8), Int($0.weight)) }, slots: Slot.count)
        let pins = rules.pins.map { pin in
            // A pinned node that has left or was evicted is skipped until it returns.
            (slot: pin.slot.index, nodes: pin.nodes.compactMap { node in records.firstIndex { $0.node == node } })
        }
        let placement = Placement(nodes: nodes, circle: circle, slots: Slot.count, replicas: replicas, pins: pins)
        let choice: LeaderChoice = LeaderChoice(rules.leaders, records: records, replicas: replicas)
        var chosen: [Int32] = placement.table
        choice.preferZone(in: &chosen, pinned: placement.pinned)
        if let slot = rules.commonSlot(nodes: records.count) {
            var row: [Int32] = Array(chosen.dropFirst(slot * replicas).prefix(replicas))
            choice.drain(&row)
            groups = []
            (relaxed, table) = (Relaxed(), Array(repeatElement(row, count: Slot.count).joined()))
            places = records.indices.map { row.contains(Int32($0)) ? Slot.count : 0 }
            leaderships = records.indices.map { row[0] == $0 ? Slot.count : 0 }
            return
        }
        groups = Self.groups(in: chosen, replicas: replicas)
        choice.drain(&chosen)
        var led: [Int] = Array(repeating: 0, count: records.count)
        for start in stride(from: 0, to: chosen.count, by: replicas) { led[Int(chosen[start])] += 1 }
        (relaxed, table, places, leaderships) = (placement.relaxed, chosen, placement.places, led)
    }

    package var leaderRules: LeaderRules { rules.leaders }

    private static func groups(in table: [Int32], replicas: Int) -> [UInt16] {
        var numbers: [[Int32]: UInt16] = [:]
        return stride(from: 0, to: table.count, by: replicas).map { start in
            let combination: [Int32] = [table[start]] + table[(start + 1)..<(start + replicas)].sorted()
            let number: UInt16 = numbers[combination] ?? UInt16(numbers.count)
            numbers[combination] = number
            return number
        }
    }

    /// True if shards should split and merge until they follow `group(of:)`.
    package var shapesShards: Bool { rules.layout.maySplit && !members.isEmpty }

    /// How many shards the ring should have.
    package var groupCount: Int { Int(groups.max() ?? 0) + 1 }

    /// The same number for all slots that should share a shard.
    package func group(of slot: Slot) -> Int { groups.isEmpty ? 0 : Int(groups[slot.index]) }

    /// Whether the slots belong into different shards.
    package func divides(_ slots: SlotSet) -> Bool {
        guard !groups.isEmpty, let first = slots.first(from: 0).map(group) else { return false }
        return slots.contains { group(of: $0) != first }
    }

    /// The slots by the shard that they belong into, in the order of the lowest slots.
    package func parts(of slots: SlotSet) -> [SlotSet] {
        var (parts, indices): ([SlotSet], [Int: Int]) = ([], [:])
        for slot in slots {
            let index: Int = indices[group(of: slot)] ?? parts.count
            if index == parts.count {
                indices[group(of: slot)] = index
                parts.append(SlotSet())
            }
            parts[index].insert(slot)
        }
        return parts
    }

    /// True if every slot has the same targets in both, as after the restart of a node.
    package func placesLike(_ other: Targets) -> Bool { rules == other.rules && members == other.members && table == other.table }

    package func areOf(_ ring: Ring, _ rules: PlacementRules) -> Bool { ringDigest == ring.digest && self.rules == rules }

    /// The members that should hold `slot`, with the leader first. Empty if no node is active.
    package subscript(slot: Slot) -> [Member] {
        table[range(of: slot)].map { members[Int($0)] }
    }

    /// Whether `member` should have a copy of `slot`.
    package func wantCopy(of slot: Slot, at member: Member) -> Bool {
        places(slot, at: member.node) && self[slot].contains(member) || readers.contains(member)
    }

    /// The member that should lead `slot`; nil if no node is active.
    package func first(of slot: Slot) -> Member? {
        replicas == 0 ? nil : members[Int(table[slot.index * replicas])]
    }

    /// Whether `node` should hold `slot`.
    package func places(_ slot: Slot, at node: NodeID) -> Bool {
        guard let index = index(of: node) else { return false }
        return table[range(of: slot)].contains(Int32(index))
    }

    /// Whether `present` are exactly the targets of `slot`, in any order.
    package func areMet(in slot: Slot, by present: [Member]) -> Bool {
        guard present.count == replicas else { return false }
        return table[range(of: slot)].allSatisfy { index in present.contains(members[Int(index)]) }
    }

    /// How many slots `node` should hold.
    package func placesHeld(by node: NodeID) -> Int {
        index(of: node).map { places[$0] } ?? (readers.contains { $0.node == node } ? Slot.count : 0)
    }

    /// How many slots `node` should lead.
    package func firstPlacesHeld(by node: NodeID) -> Int { index(of: node).map { leaderships[$0] } ?? 0 }

    /// XXH3 of the whole table: equal digests, equal tables.
    package var digest: UInt64 {
        var writer = ByteWriter(reserving: table.count * 4)
        for index in table { writer.write(UInt32(bitPattern: index)) }
        return XXH3.hash(writer.bytes)
    }

    private func range(of slot: Slot) -> Range<Int> {
        (slot.index * replicas)..<((slot.index + 1) * replicas)
    }

    private func index(of node: NodeID) -> Int? {
        let index: Int = members.indices.partition { members[$0].node < node }
        return index < members.count && members[index].node == node ? index : nil
    }
}

import TorcModel

/// Slots for whose primary somebody waits: they are taken over before all others.
struct AwaitedSlots {
    private(set) var slots = SlotSet()
    /// Those of which another node is to hear: it would take them over.
    private var untold: [NodeID: [Slot]] = [:]

    var isEmpty: Bool { slots.isEmpty }
    func contains(_ slot: Slot) -> Bool { slots.contains(slot) }
    mutating func insert(_ slot: Slot) { slots.insert(slot) }
    mutating func remove(_ slot: Slot) { slots.remove(slot) }

    mutating func tell(_ node: NodeID, of slot: Slot) { untold[node, default: []].append(slot) }
    var isAnyUntold: Bool { !untold.isEmpty }

    /// Takes what others are to hear, in a fixed order.
    mutating func takeUntold() -> [(node: NodeID, slots: [Slot])] {
        guard isAnyUntold else { return [] }
        defer { untold.removeAll() }
        return untold.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}

import TorcModel

/// Nodes in reach that have no room for more data, this one included, and what waits here for room.
struct Shortages {
    private var byNode: [NodeID: Shortage] = [:]
    /// Slots of which this node wants a copy once it has room.
    private var putOff = SlotSet()

    var areNone: Bool { byNode.isEmpty }
    var nodes: some Collection<NodeID> { byNode.keys }

    subscript(node: NodeID) -> Shortage? {
        get { byNode[node] }
        set { byNode[node] = newValue }
    }

    mutating func putOff(_ slot: Slot) { putOff.insert(slot) }
    func isPutOff(_ slot: Slot) -> Bool { putOff.contains(slot) }
    mutating func takePutOff() -> SlotSet { putOff.take() }
}

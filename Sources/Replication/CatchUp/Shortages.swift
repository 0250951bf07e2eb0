import TorcModel

/// Nodes in reach that have no room for more data, this one included, and what waits here for room.
struct Shortages {
    private var byNode: [NodeID: Shortage] = [:]
    /// Shards of which this node wants a copy once it has room.
    private var putOff = ShardSet()

    var areNone: Bool { byNode.isEmpty }
    var nodes: some Collection<NodeID> { byNode.keys }

    subscript(node: NodeID) -> Shortage? {
        get { byNode[node] }
        set { byNode[node] = newValue }
    }

    mutating func putOff(_ shard: ShardID) { putOff.insert(shard) }
    func isPutOff(_ shard: ShardID) -> Bool { putOff.contains(shard) }
    mutating func takePutOff() -> ShardSet { putOff.take() }
}

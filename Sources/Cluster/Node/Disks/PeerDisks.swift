import TorcModel

/// What a node knows of the disks of the others, and whom it tells next how far its own is.
struct PeerDisks {
    private var disks = NodeTable<PeerDisk>()
    /// Which start of a node has introduced itself last, until its link is open.
    private var arriving = NodeTable<UInt64>()
    /// Who was told last.
    private var cursor = 0

    var nodes: [NodeID] { disks.sortedNodes + arriving.sortedNodes }

    subscript(node: NodeID) -> PeerDisk? {
        get { disks[node] }
        set { disks[node] = newValue }
    }

    mutating func introduce(_ node: NodeID, life: UInt64) { arriving[node] = life }

    /// A link to the node of `record` is open.
    mutating func open(_ record: RingRecord) {
        var disk = disks[record.node] ?? PeerDisk(record.member)
        if disk.member != record.member { disk = PeerDisk(record.member) }
        disk.life = arriving[record.node]
        disk.told = nil
        arriving[record.node] = nil
        disks[record.node] = disk
    }

    /// Whose turn it is to be told.
    /// - Precondition: there are some.
    mutating func next(of nodes: [NodeID]) -> NodeID {
        cursor = (cursor + 1) % nodes.count
        return nodes[cursor]
    }
}

import TorcModel
import TorcReplication

/// Whether primaries give more data to members of which they know that they have no room for it, and that are not degraded.
struct RoomWatch {
    /// By node number: the full nodes that it has needed ever since its latest turn ended.
    private var known: [Int: Set<NodeID>] = [:]

    /// - Parameter entry: appended in this turn to the log of `replica`.
    /// - Returns: what is wrong with it.
    func look(at entry: LogEntry, in replica: Replica, of node: SimulatedNode) -> String? {
        guard replica.leadership != nil, entry.version.epoch == replica.epoch,
            let known = known[node.number], !known.isEmpty, let configuration = replica.configuration,
            let process = node.process, addsData(entry, to: replica, of: node)
        else { return nil }
        let full = configuration.members.first { member in
            // A node may have come back with another disk than the one that the slot counts on.
            known.contains(member.node) && Self.neededFullNodes(at: node).contains(member.node)
                && process.replicator.isReachable(member)
        }
        return full.map { "\(node) gave \(entry.version) of slot \(replica.shard) to \($0.node), which has no room" }
    }

    /// Call this after each input. A leader may append while a member has room or can be spared, even if a later input of the
    /// same turn ends that.
    mutating func afterInput(at node: SimulatedNode) {
        guard known[node.number]?.isEmpty == false else { return }
        known[node.number]?.formIntersection(Self.neededFullNodes(at: node))
    }

    mutating func endTurn(of node: SimulatedNode) {
        known[node.number] = Self.neededFullNodes(at: node)
    }

    private static func neededFullNodes(at node: SimulatedNode) -> Set<NodeID> {
        guard let replicator = node.process?.replicator else { return [] }
        return Set(replicator.capacity.nodesOutOfSpace.filter { !replicator.fitness.isDegraded($0) })
    }

    /// A write of a string always counts, unless its workload also changes expiries or renames. Those, pops and the end of a
    /// relocation set entries too, so the others count if they leave more bytes than they found. The slot's own records never do.
    private func addsData(_ entry: LogEntry, to replica: Replica, of node: SimulatedNode) -> Bool {
        var growth: Int = 0
        var setsString: Bool = false
        var unstages: Bool = false
        // The pieces of a long command that adds nothing take room for a moment too.
        let stagesEffects: Bool = entry.request.isOwn || entry.changesLock(of: replica.shard)
        entry.forEachChange(of: replica.shard) { name, slot, new in
            let space: Space? = Space(of: name, in: slot)
            if space == .staged, new != nil, stagesEffects { return }
            // A transaction took its room when it was prepared.
            if space == .votes { unstages = true }
            guard space == nil || space == .database || space == .pages || space == .staged else { return }
            if new?.isCollection == false, space != .pages, Database(of: name, in: slot) != CacheWorkload.database,
                new?.value != CollectionWorkload.stringValue
            {
                setsString = true
            }
            if new == nil, space == .staged { unstages = true }
            if let old = bytes(of: name, in: slot, before: entry, in: replica, of: node) {
                growth += (new?.value.count ?? 0) - old
            }
        }
        return !unstages && (setsString || growth > 0)
    }

    /// Nil if the entry has been applied already, as it is at once in a slot with one member.
    private func bytes(of name: [UInt8], in slot: Slot, before entry: LogEntry, in replica: Replica, of node: SimulatedNode)
        -> Int?
    {
        guard replica.log.commit < entry.version else { return nil }
        var bytes: Int = node.disk.live.tables[slot]?[name]?.value.count ?? 0
        for earlier in replica.log.entries(after: replica.log.commit) where earlier.version < entry.version {
            earlier.forEachChange(in: slot) { if $0 == name { bytes = $1?.value.count ?? 0 } }
        }
        return bytes
    }
}

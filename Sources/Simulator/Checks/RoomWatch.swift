import TorcCluster
import TorcProtocol

/// Whether primaries give more data to members of which they know that they have no room for it.
struct RoomWatch {
    /// By the number of the one who knows: who had no room when its latest turn ended.
    private var known: [Int: Set<NodeID>] = [:]

    /// - Parameter entry: appended in this turn to the log of `replica`.
    /// - Returns: what is wrong with it.
    func look(at entry: LogEntry, in replica: Replica, of node: SimulatedNode) -> String? {
        guard replica.leadership != nil, entry.version.epoch == replica.epoch, entry.change.addsData(to: replica.slot),
            let known = known[node.number], !known.isEmpty, let configuration = replica.configuration,
            let process = node.process
        else { return nil }
        let full = configuration.members.first { member in
            // A node may have come back with another disk than the one that the slot counts on.
            known.contains(member.node) && process.replicator.nodesWithoutRoom.contains(member.node)
                && process.replicator.isReachable(member)
        }
        return full.map { "\(node) gave \(entry.version) of slot \(replica.slot) to \($0.node), which has no room" }
    }

    mutating func endTurn(of node: SimulatedNode) {
        known[node.number] = node.process.map { Set($0.replicator.nodesWithoutRoom) }
    }
}

extension LogEntry.Change {
    /// No client of a world changes an expiry alone.
    /// Replies are kept all the same: a transaction that deletes keys has one too.
    fileprivate func addsData(to slot: Slot) -> Bool {
        switch self {
        case .set: true
        case .delete, .nothing: false
        case .several(let changes): changes.contains { Space(of: $0.key, in: slot) != .replies && $0.change.addsData(to: slot) }
        }
    }
}

import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Lists the open writes of each connection that has to resend several, so that a leader can tell which have been overtaken
/// (`OvertakenWrites`).
///
/// Invariant: a node has a lane's current list before it gets a resent write of that lane.
struct WriteLines {
    private struct Line {
        var writes: [ResentWrites.Write] = []
        /// The nodes that have the list as it is now, and those that have any list of the lane.
        var current: [NodeID] = []
        var informed: [NodeID] = []
        /// When the last of its writes was seen to have ended.
        var endedAt: Instant?
    }

    /// A write that its coordinator has given up may wait at the leader for a while longer.
    private static let retention: Duration = RequestTable.age

    private var lines: [Lane: Line] = [:]

    var isEmpty: Bool { lines.isEmpty }

    /// Adds writes whose answers may have been lost. A finished write stays listed while an earlier one is in flight.
    /// - Parameter writes: by ascending number.
    mutating func add(_ writes: [ResentWrites.Write], to lane: Lane, isInFlight: (UInt64) -> Bool) {
        var line: Line = lines[lane] ?? Line()
        let listed: Set<UInt64> = Set(line.writes.map(\.number))
        line.writes = (line.writes.drop { !isInFlight($0.number) } + writes.filter { !listed.contains($0.number) })
            .sorted { $0.number < $1.number }
        guard line.writes.count > 1 else { return }
        (line.current, line.endedAt) = ([], nil)
        lines[lane] = line
    }

    /// The list to send ahead of a resent write, unless the node has it.
    mutating func takeList(of lane: Lane, for node: NodeID) -> ResentWrites? {
        guard var line = lines[lane], !line.current.contains(node) else { return nil }
        line.current.append(node)
        if !line.informed.contains(node) { line.informed.append(node) }
        lines[lane] = line
        return ResentWrites(lane: lane, writes: line.writes)
    }

    /// A node forgets the lists of a link that closes.
    mutating func onLinkChanged(with node: NodeID) {
        for index in lines.values.indices {
            lines.values[index].current.removeAll { $0 == node }
            lines.values[index].informed.removeAll { $0 == node }
        }
    }

    /// Removes the lines whose writes have long ended.
    /// - Returns: their lanes, each with the nodes that still have a list.
    mutating func removeEnded(now: Instant, isInFlight: (UInt64) -> Bool) -> [(lane: Lane, nodes: [NodeID])] {
        for index in lines.values.indices where lines.values[index].endedAt == nil {
            if !lines.values[index].writes.reversed().contains(where: { isInFlight($0.number) }) {
                lines.values[index].endedAt = now
            }
        }
        let ended: [Lane] = lines.filter { now.since($0.value.endedAt ?? now) >= Self.retention }.keys.sorted {
            $0.index < $1.index
        }
        return ended.map { ($0, lines.removeValue(forKey: $0)?.informed ?? []) }
    }
}

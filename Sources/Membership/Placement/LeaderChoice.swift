import TorcAdmin
import TorcModel

/// Applies `LeaderRules` to a placement, by reordering each slot's nodes.
///
/// Invariants:
/// - No slot gains or loses a node.
/// - A pin goes before the leading zone, and a drain before both.
/// - A drain treats slots with the same leader and members alike, so it neither splits nor merges shards.
struct LeaderChoice {
    private let replicas: Int
    /// By the index of the node.
    private let isPreferred: [Bool]
    private let isDrained: [Bool]

    init(_ rules: LeaderRules, records: [RingRecord], replicas: Int) {
        self.replicas = replicas
        (isPreferred, isDrained) = (records.map(rules.prefers), records.map { rules.drained.contains($0.node) })
    }

    func preferZone(in table: inout [Int32], pinned: [Int: Int]) {
        guard isPreferred.contains(true) else { return }
        for start in stride(from: 0, to: table.count, by: replicas) where pinned[start / replicas, default: 0] == 0 {
            if let index = table[start..<(start + replicas)].firstIndex(where: { isPreferred[Int($0)] }) {
                table.swapAt(start, index)
            }
        }
    }

    /// Drained nodes go last, which also makes them the last choice of a transfer.
    func drain(_ table: inout [Int32]) {
        guard isDrained.contains(true) else { return }
        for start in stride(from: 0, to: table.count, by: replicas) {
            let row: ArraySlice<Int32> = table[start..<(start + replicas)]
            var usable: [Int32] = row.filter { !isDrained[Int($0)] }
            if isDrained[Int(row[start])], !usable.isEmpty {
                let preferred: [Int32] = usable.filter { isPreferred[Int($0)] }
                let candidates: [Int32] = (preferred.isEmpty ? usable : preferred).sorted()
                let leader: Int32 = candidates[Int(row.reduce(0, +)) % candidates.count]
                usable = [leader] + usable.filter { $0 != leader }
            }
            let reordered: [Int32] = usable + row.filter { isDrained[Int($0)] }
            table.replaceSubrange(start..<(start + replicas), with: reordered)
        }
    }
}

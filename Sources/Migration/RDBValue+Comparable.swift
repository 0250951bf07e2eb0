import TorcRDB
import TorcSnapshot

extension RDBValue {
    /// Rows that are equal for two values exactly if applications find the same in them.
    ///
    /// Of a stream's groups they hold the position and who owns each pending entry. Times, counts of deliveries and idle consumers are
    /// left out, since Redis does not replicate all their changes.
    /// - Returns: nil for a hash whose fields have all expired.
    func comparable(at now: UInt64) -> [[UInt8]]? {
        let strings: [[UInt8]] = self.strings?.withView { $0.map(Array.init) } ?? []
        func sorted(_ rows: [[[UInt8]]]) -> [[UInt8]] { rows.sorted { $0[0].lexicographicallyPrecedes($1[0]) }.flatMap { $0 } }
        func hash(_ expiry: (Int) -> UInt64) -> [[UInt8]]? {
            let live: [Int] = (0..<strings.count / 2).filter { expiry($0) == 0 || expiry($0) > now }
            return live.isEmpty
                ? nil : [word("hash")] + sorted(live.map { [strings[2 * $0], strings[2 * $0 + 1], word(expiry($0))] })
        }
        func id(_ id: RDBStream.ID) -> [UInt8] { word("\(id.milliseconds)-\(id.sequence)") }
        switch self {
        case .string(let string): return [word("string"), string]
        case .list: return [word("list")] + strings
        case .set: return [word("set")] + sorted(strings.map { [$0] })
        case .hash: return hash { _ in 0 }
        case .expiringHash(_, let expiries): return hash { expiries[$0] }
        // Adding 0 turns -0 into 0, as Redis does in small sorted sets.
        case .sortedSet(_, let scores):
            return [word("zset")] + sorted(zip(strings, scores).map { [$0, word(($1 + 0).bitPattern)] })
        case .stream(let stream):
            let entries: [[UInt8]] = stream.entries.flatMap { [id($0.id), word($0.strings.count)] }
            let groups: [[[UInt8]]] = stream.groups.map { group in
                [group.name, id(group.lastID), word(group.pending.count)]
                    + group.pending.flatMap { [id($0.id), group.consumers[$0.consumer].name] }
            }
            return [word("stream"), id(stream.lastID), word(stream.entries.count)] + entries + strings + sorted(groups)
        }
    }
}

import TorcModel
import TorcRequests

/// What INFO says of `maxmemory`. These figures cover the whole ring, since the node that a client asks need not lead its database.
extension RedisNode {
    /// The places of this node's figures in its row of the census, behind the counts of clients.
    private static let evictedKeysIndex: Int = 3
    private static let sharedBytesIndex: Int = 4

    /// Keys that this node has evicted since it started.
    var ownEvictedKeys: UInt64 { ring?.databaseFigures.reduce(0) { $0 &+ $1.evictedKeys } ?? 0 }

    /// What the other nodes add to their INFO.
    var censusRow: ReplyRow {
        let shared: UInt64 = (ring?.databaseFigures ?? []).reduce(0) { sum, figures in
            ring?.ringParameters[Database(number: figures.number)].maxmemory == nil ? sum + figures.bytes : sum
        }
        return ReplyRow(clientCounts.numbers + [ownEvictedKeys &- evictedKeysBefore, shared].map { Int64(clamping: $0) })
    }

    private func ringSum(_ index: Int) -> UInt64 { UInt64(clamping: ([censusRow] + (redirects ? [] : census.rows)).sum(index)) }

    var evictedKeys: UInt64 { ringSum(Self.evictedKeysIndex) }

    /// What counts against the ring's `maxmemory`, or nil if it has none.
    var boundedBytes: UInt64? { ring?.ringParameters.maxmemory ?? 0 > 0 ? ringSum(Self.sharedBytesIndex) : nil }

    /// Whether these sections of INFO need the other nodes' figures.
    func showsEviction(_ sections: [InfoSection]) -> Bool {
        ring?.ringParameters.assigned.contains { $0.key.name == .maxmemory } == true
            && sections.contains { $0.name == "Memory" || $0.name == "Stats" }
    }
}

import TorcInterface
import TorcModel
import TorcRequests
import TorcServing

/// A node's share of INFO keyspace. Each database has a row with its number, keys, expiring keys and their average TTL.
enum KeyspaceRows {
    /// Tells these rows from the others of the census. It is on the wire: do not change it.
    static let tag: [UInt8] = Array("db".utf8)
    /// That of the row with the number of slots that they cover.
    static let slotsTag: [UInt8] = Array("slots".utf8)

    static func row(of database: Database, _ counts: KeyCounts, averageTTL: UInt64) -> ReplyRow {
        let numbers: [UInt64] = [UInt64(database.number), counts.keys, counts.expiring, averageTTL]
        return ReplyRow(numbers.map { Int64(clamping: $0) }, bytes: tag)
    }

    /// Adds up the rows of several nodes.
    static func fields(_ rows: [ReplyRow]) -> [(String, String)] {
        Dictionary(grouping: rows) { $0[0] }.sorted { $0.key < $1.key }.map { number, shares in
            let ttlSum: Double = shares.reduce(0) { $0 + Double($1[2]) * Double($1[3]) }
            let ttl: Int64 = Int64(exactly: (ttlSum / Double(max(shares.sum(2), 1))).rounded()) ?? .max
            return ("db\(number)", "keys=\(shares.sum(1)),expires=\(shares.sum(2)),avg_ttl=\(ttl)")
        }
    }
}

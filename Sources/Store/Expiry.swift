import TorcModel

/// A key and its expiry time.
package struct Expiry: Hashable, Comparable, Sendable {
    /// The key reads as missing from this time on.
    package let at: Timestamp
    package let key: [UInt8]

    package init(at: Timestamp, key: [UInt8]) {
        self.at = at
        self.key = key
    }

    package static func < (left: Expiry, right: Expiry) -> Bool {
        left.at == right.at ? left.key.lexicographicallyPrecedes(right.key) : left.at < right.at
    }
}

extension Expiry {
    /// Scans a whole table for expiries, soonest first. For stores that have no index of them.
    package static func all(
        of table: [[UInt8]: Entry], from: Timestamp, countMax: Int
    ) -> [Expiry] {
        let all = table.compactMap { key, entry in entry.expiry.map { Expiry(at: $0, key: key) } }
        return Array(all.filter { $0.at >= from }.sorted().prefix(countMax))
    }
}

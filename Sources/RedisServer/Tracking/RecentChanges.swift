import TorcBase
import TorcModel

/// When each key was last invalidated, for the keys that become known only with a script's reply.
///
/// Invariant: it errs only by reporting a change. Keys that share a bucket stand for each other.
struct RecentChanges {
    private static let bucketCount: UInt64 = 1 << 14

    /// The number of invalidations so far.
    private(set) var count: UInt64 = 0
    private var lastOfAllKeys: UInt64 = 0
    private var buckets: [UInt64] = []

    private static func bucket(of key: [UInt8]) -> Int { Int(XXH3.hash(key) % bucketCount) }

    mutating func note(_ invalidation: Invalidation) {
        count += 1
        guard case .keys(let changes) = invalidation else { return lastOfAllKeys = count }
        if buckets.isEmpty { buckets = Array(repeating: 0, count: Int(Self.bucketCount)) }
        for change in changes { buckets[Self.bucket(of: change.key)] = count }
    }

    func mayHaveChanged(_ key: [UInt8], since earlierCount: UInt64) -> Bool {
        lastOfAllKeys > earlierCount || !buckets.isEmpty && buckets[Self.bucket(of: key)] > earlierCount
    }
}

import TorcAdmin

/// The ranks of the keys that were sampled in a database, thinned out so that they cover about one pass over all its keys.
///
/// Keys with neighbouring names tend to be used alike. So a sample that is read in name order cannot tell by itself whether its best keys
/// are good victims.
package struct RankHistory {
    private static let capacity: Int = 128

    package let policy: EvictionPolicy
    private var ranks: [UInt64] = []
    private var oldest: Int = 0
    private var skipped: UInt64 = 0

    package init(policy: EvictionPolicy) { self.policy = policy }

    /// Nil until enough keys have been seen.
    package var median: UInt64? { ranks.count < Self.capacity ? nil : ranks.sorted()[Self.capacity / 2] }

    /// - Parameter keys: the database's key count.
    package mutating func add(_ rank: UInt64, keys: UInt64) {
        guard ranks.count == Self.capacity else { return ranks.append(rank) }
        skipped += 1
        guard skipped >= keys / UInt64(Self.capacity) else { return }
        ranks[oldest] = rank
        (oldest, skipped) = ((oldest + 1) % Self.capacity, 0)
    }
}

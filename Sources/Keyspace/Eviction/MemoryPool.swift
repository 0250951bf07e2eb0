import TorcBase
import TorcModel
import TorcWire

/// The databases under one `maxmemory`, as one leader sees them: a database with a bound of its own, or all that share the ring's.
///
/// Leaders report their usage to each other. Each one works out its share once a round, and evicts for its own growth in between.
/// Free memory is divided equally. The leaders with the coldest keys give up an excess, in proportion to what they can evict, and the
/// others may grow a little. So memory moves to where the keys are in use, as it does within one Redis.
///
/// Invariants:
/// - A leader evicts only while the pool is over its limit, by its own usage and the latest reports of the others.
/// - A leader never evicts below its share, and shares that come from the same reports add up to at least the limit. So leaders whose
///   reports cross do not each evict the whole excess.
package struct MemoryPool {
    /// A leader that gives nothing up may grow by this fraction of the limit in a round.
    private static let growthDivisor: UInt64 = 16
    /// How long a pool may be far over its limit without victims before it counts as starved.
    private static let starvedAfter: Duration = .milliseconds(250)

    package let limit: UInt64
    /// Whether several nodes may lead parts of it.
    package let isSpread: Bool
    package var own: PoolUsage
    /// `own` as the other leaders know it.
    private var reported: PoolUsage
    private var reports: [NodeID: (usage: PoolUsage, heardAt: Instant)] = [:]
    /// The sums of `reports`.
    private var others: PoolUsage
    /// The bytes that this node may keep whatever the others report. In a spread pool it starts as the whole limit.
    private var share: UInt64
    private var lacksVictimsSince: Instant?
    /// True once this node has lacked victims for `starvedAfter`.
    private var isExhausted: Bool = false

    /// - Parameter database: nil for the ring's bound.
    package init(of database: UInt8?, limit: UInt64, isSpread: Bool) {
        self.limit = limit
        self.isSpread = isSpread
        own = PoolUsage(database: database)
        (reported, others) = (own, own)
        share = isSpread ? limit : 0
    }

    package var database: UInt8? { own.database }
    package var bytes: UInt64 { own.bytes + others.bytes }

    /// The bytes that this node has to evict.
    package var excess: UInt64 { min(own.bytes.less(max(limit.less(others.bytes), share)), own.evictableBytes) }

    /// True if the pool is over its limit, and eviction cannot change that.
    package var isFull: Bool { bytes.less(own.evictableBytes + others.evictableBytes) > limit }

    /// True if it stays far over its limit because no leader has enough victims. `isFull` does not see that: `evictableBytes` counts
    /// all of a database that has a single key with a ttl.
    package var isStarved: Bool { isExhausted && bytes.less(others.evictableBytes) > limit }

    /// The usage to send to the other leaders. They take over the share of a leader that has run out of victims.
    package var report: PoolUsage {
        var usage: PoolUsage = own
        if isExhausted { usage.evictableBytes = 0 }
        return usage
    }

    package var isFarOver: Bool { bytes.less(limit) > limit / 16 }

    /// This node has evicted all that it could, and that was not enough.
    package mutating func noteLackOfVictims(at now: Instant) {
        guard isFarOver else { return }
        let since: Instant = lacksVictimsSince ?? now
        (lacksVictimsSince, isExhausted) = (since, now.since(since) >= Self.starvedAfter)
    }

    package mutating func endLackOfVictims() { (lacksVictimsSince, isExhausted) = (nil, false) }

    /// The other leaders have been sent `report`, or already have the same figures.
    package mutating func noteReported() { reported = own }

    package mutating func onReport(_ usage: PoolUsage, from node: NodeID, at now: Instant) {
        if let old = reports.updateValue((usage, now), forKey: node) { subtract(old.usage) }
        others.bytes += usage.bytes
        others.evictableBytes += usage.evictableBytes
    }

    /// Forgets the reports of silent nodes, whose slots will be counted by their next leaders.
    package mutating func forgetReports(olderThan age: Duration, at now: Instant) {
        for (node, report) in reports where now.since(report.heardAt) > age {
            reports[node] = nil
            subtract(report.usage)
        }
    }

    private mutating func subtract(_ usage: PoolUsage) {
        others.bytes -= usage.bytes
        others.evictableBytes -= usage.evictableBytes
    }

    package mutating func updateShare() {
        guard isSpread else { return }
        // The other leaders compute their shares from this node's last report or from its next one. Using the larger figure here
        // keeps the sum of all shares from falling below the limit.
        let own: PoolUsage = reported.bytes > own.bytes ? reported : own
        let excess: UInt64 = (own.bytes + others.bytes).less(limit)
        let growth: UInt64 = limit.less(own.bytes + others.bytes) / UInt64(reports.count + 1)
        let leaders: [PoolUsage] = (reports.values.map(\.usage) + [own]).filter { $0.evictableBytes > 0 }
        // Leaders within a factor of two of the coldest give up memory, and then as many more as the excess needs.
        var (idleMin, givable): (UInt64, UInt64) = ((leaders.map(\.idleMilliseconds).max() ?? 0) / 2, 0)
        for leader in leaders.sorted(by: { $0.idleMilliseconds > $1.idleMilliseconds }) {
            guard leader.idleMilliseconds >= idleMin || givable < excess else { break }
            (idleMin, givable) = (min(idleMin, leader.idleMilliseconds), givable + leader.evictableBytes)
        }
        guard own.idleMilliseconds >= idleMin else { return share = own.bytes + max(growth, limit / Self.growthDivisor) }
        let part: Double = Double(own.evictableBytes) / Double(max(givable, 1))
        share = own.bytes.less(UInt64((Double(excess) * part).rounded(.up))) + growth
    }
}

import TorcBase

/// Tells a queue that is long from one that stands still. Requests do not time out while those before them are being answered, since that would
/// turn the ring's work on them into errors.
///
/// Invariant: a request waits only for as long as older ones end, of which there are finitely many.
struct QueueProgress {
    private var oldest: UInt64?
    private var advancedAt: Instant?

    /// Call this in each tick, before requests are given up.
    /// - Returns: whether the oldest request has changed within `patience`, other than by a timeout.
    mutating func isAdvancing(oldest current: UInt64?, now: Instant, patience: Duration) -> Bool {
        if let oldest, let current, current > oldest { advancedAt = now }
        return advancedAt.map { now.since($0) < patience } ?? false
    }

    /// Call this after they have been given up.
    mutating func note(oldest current: UInt64?) { oldest = current }
}

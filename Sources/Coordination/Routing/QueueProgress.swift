import TorcBase

/// Tells a queue that is long from one that stands still. Requests do not time out while those before them are being answered, since that would
/// turn the ring's work on them into errors.
///
/// Invariant: a request waits only for as long as older ones end, of which there are finitely many.
struct QueueProgress {
    private var oldest: UInt64?
    /// The request that was last seen to leave the front of the queue.
    private var advance: (number: UInt64, at: Instant)?

    /// Call this in each tick, before requests are given up.
    /// - Returns: the request that has left the front within `patience`, other than by a timeout. Only those behind it may go on waiting:
    ///   one that was set aside is older, and later requests say nothing about it.
    mutating func lastAdvanced(oldest current: UInt64?, now: Instant, patience: Duration) -> UInt64? {
        if let oldest, let current, current > oldest { advance = (oldest, now) }
        return advance.flatMap { now.since($0.at) < patience ? $0.number : nil }
    }

    /// Call this after they have been given up.
    mutating func note(oldest current: UInt64?) { oldest = current }
}

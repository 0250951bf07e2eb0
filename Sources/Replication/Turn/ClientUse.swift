import TorcBase

/// When clients last used this node, to the precision of a tick.
struct ClientUse {
    private var lastAt: Instant
    private var lastCount: UInt64 = 0

    init(now: Instant) { lastAt = now }

    /// To be called in each tick.
    /// - Parameter count: any number that grows with each use.
    mutating func note(_ count: UInt64, now: Instant) {
        if count != lastCount { lastAt = now }
        lastCount = count
    }

    func isQuiet(for span: Duration, now: Instant) -> Bool { now.since(lastAt) >= span }
}

/// Commands or bytes per second since the previous query. Nothing is measured between queries.
struct CommandRate {
    private static let spanMin = Duration.milliseconds(100)

    private var since = ContinuousClock.now
    private var before: UInt64 = 0
    private var latest: UInt64 = 0

    /// - Parameter total: the count up to now.
    mutating func update(_ total: UInt64) -> UInt64 {
        let now = ContinuousClock.now
        let span = now - since
        guard span >= Self.spanMin else { return latest }
        // The counters were reset.
        if total < before { before = 0 }
        latest = UInt64(Double(total - before) / (span / Duration.seconds(1)))
        since = now
        before = total
        return latest
    }
}

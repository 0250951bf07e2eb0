import Synchronization
import TorcBase

/// How long syncs took. Any thread may note and read them.
final class SyncTimes: Sendable {
    private let histogram = Mutex(DurationHistogram())

    var latest: DurationHistogram { histogram.withLock { $0 } }

    func measure<Result>(_ sync: () -> Result) -> Result {
        let begin: SuspendingClock.Instant = .now
        defer { note(since: begin) }
        return sync()
    }

    func note(since begin: SuspendingClock.Instant) {
        let nanoseconds: Double = (.now - begin) / .nanoseconds(1)
        histogram.withLock { $0.note(nanoseconds: UInt64(max(nanoseconds, 0))) }
    }
}

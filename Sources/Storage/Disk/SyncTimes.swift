import Synchronization
import TorcBase

/// How long syncs took. Noted by the thread that syncs, read by the loop's.
final class SyncTimes: Sendable {
    private let histogram = Mutex(DurationHistogram())

    var latest: DurationHistogram { histogram.withLock { $0 } }

    func measure<Result>(_ sync: () -> Result) -> Result {
        let begin: SuspendingClock.Instant = .now
        let result = sync()
        let nanoseconds: Double = (.now - begin) / .nanoseconds(1)
        histogram.withLock { $0.note(nanoseconds: UInt64(max(nanoseconds, 0))) }
        return result
    }
}

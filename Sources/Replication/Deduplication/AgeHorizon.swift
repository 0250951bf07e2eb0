import TorcBase
import TorcModel

/// Tells which writes are older than `span`, without a time for each. A write passes the horizon after one to two spans.
struct AgeHorizon {
    /// Writes up to this version are at least one span old.
    private(set) var passed: Version = .zero
    /// Writes up to this version will be at `advancesAt`.
    private var next: Version = .zero
    private var advancesAt: Instant = .zero

    /// - Returns: whether the horizon has moved.
    @discardableResult
    mutating func advance(now: Instant, span: Duration, latest: @autoclosure () -> Version?) -> Bool {
        guard now >= advancesAt else { return false }
        (passed, next, advancesAt) = (next, latest() ?? .zero, now + span)
        return true
    }
}

import TorcBase

/// Decides when a series of long commands pauses, so that the leader can remove the slot's expired keys and garbage.
///
/// Invariant: such work gets a pause after each `seriesMax` for which long commands have kept it out. A pause ends as soon as the work is
/// done, and a command that follows a gap never waits.
struct UpkeepPause {
    private static let seriesMax: Duration = .seconds(1)
    private static let pauseMax: Duration = .seconds(1)
    /// Two ticks, which is long enough for upkeep to have run.
    private static let gapMin: Duration = .milliseconds(100)

    private var seriesStart: Instant = .zero
    private var lastEnd: Instant?
    private var pauseEnd: Instant?

    mutating func onCommandQueued(at now: Instant) {
        if lastEnd.map({ now.since($0) >= Self.gapMin }) ?? true { (seriesStart, pauseEnd) = (now, nil) }
    }

    mutating func onCommandEnded(at now: Instant) { lastEnd = now }

    /// Whether the queued command has to wait.
    mutating func holds(at now: Instant, hasWork: @autoclosure () -> Bool) -> Bool {
        guard now.since(seriesStart) >= Self.seriesMax else { return false }
        let end: Instant = pauseEnd ?? now + Self.pauseMax
        pauseEnd = end
        if now < end, hasWork() { return true }
        (seriesStart, pauseEnd) = (now, nil)
        return false
    }
}

import TorcBase

/// Spaces the attempts of transactions that keep failing.
///
/// Invariant: a transaction makes a bounded number of attempts in one turn. The node's own shards refuse a step within the turn,
/// where time stands still, so no deadline would end an unbroken series of attempts.
final class RetryPacer {
    /// Losing a conflict or two is normal, and costs no pause.
    private static let immediateAttemptsMax: Int = 3
    private static let pauseMax: Duration = .milliseconds(20)

    private var waiting: [(dueAt: Instant, begin: () -> Void)] = []
    /// When `beginDue` has work.
    private(set) var dueAt: Instant?

    /// Calls `begin` at once, or after a pause that grows with the attempts.
    func retry(after attempts: Int, now: Instant, _ begin: @escaping () -> Void) {
        guard attempts >= Self.immediateAttemptsMax else { return begin() }
        let time: Instant = now + min(.milliseconds(attempts - Self.immediateAttemptsMax + 1), Self.pauseMax)
        waiting.append((time, begin))
        dueAt = dueAt.orEarlier(time)
    }

    func beginDue(now: Instant) {
        guard let dueAt, dueAt <= now else { return }
        let due: [() -> Void] = waiting.filter { $0.dueAt <= now }.map(\.begin)
        waiting.removeAll { $0.dueAt <= now }
        self.dueAt = waiting.lazy.map(\.dueAt).min()
        for begin in due { begin() }
    }
}

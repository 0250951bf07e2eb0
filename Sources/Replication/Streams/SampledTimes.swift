import TorcBase

/// Samples the duration of operations that span turns: one at a time, and at most one for each tick. Unsampled operations cost
/// nothing. The resolution is one turn.
package struct SampledTimes<Subject> {
    package private(set) var histogram = DurationHistogram()
    /// Whether the next operation should be sampled.
    package private(set) var isDue = false
    /// What is being timed.
    package private(set) var subject: Subject?
    private var since = Instant.zero

    package init() {}

    /// About every 50 ms.
    package mutating func onTick() { isDue = subject == nil }

    package mutating func begin(_ subject: Subject, at now: Instant) {
        isDue = false
        self.subject = subject
        since = now
    }

    package mutating func end(at now: Instant) {
        subject = nil
        histogram.note(now.since(since))
    }

    /// Discards the current sample.
    mutating func drop() { subject = nil }
}

extension DurationHistogram {
    mutating func note(_ duration: Duration) { note(nanoseconds: duration.wholeMicroseconds * 1_000) }
}

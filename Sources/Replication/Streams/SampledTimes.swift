import TorcBase

/// Times some of the things of a kind that begin in one turn and end in a later one: one at a time, and the next begins after the
/// next tick. So the others cost nothing, however many there are. Times are those of turns.
package struct SampledTimes<Subject> {
    package private(set) var histogram = DurationHistogram()
    /// Whether the next that begins is wanted.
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

    /// It came to nothing that says how long such a thing takes.
    mutating func drop() { subject = nil }
}

extension DurationHistogram {
    mutating func note(_ duration: Duration) { note(nanoseconds: duration.wholeMicroseconds * 1_000) }
}

/// Gives an upper bound for the longest time in which a ring did not serve, from polls that found it serving.
struct PauseMeter {
    private(set) var longestPause: Duration = .zero
    /// The ring served at some moment after this.
    private var lastAskedAt: ContinuousClock.Instant

    init(startingAt start: ContinuousClock.Instant) { lastAskedAt = start }

    mutating func noteServing(askedAt: ContinuousClock.Instant, answeredAt: ContinuousClock.Instant) {
        longestPause = max(longestPause, answeredAt - lastAskedAt)
        lastAskedAt = askedAt
    }
}

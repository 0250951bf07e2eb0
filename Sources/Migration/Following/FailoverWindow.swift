/// Tells a failover, which loses the last writes because Redis replicates asynchronously, from a source that has lost its data.
struct FailoverWindow {
    private static let length: Duration = .seconds(30)

    /// The stream's offset about once a second. The first sample is the start of the window.
    private var samples: [(offset: Int64, time: ContinuousClock.Instant)] = []

    mutating func note(received offset: Int64, at now: ContinuousClock.Instant) {
        if let last = samples.last, now - last.time < .seconds(1) { return }
        samples.append((offset, now))
        while samples.count > 1, now - samples[1].time >= Self.length { samples.removeFirst() }
    }

    /// True if a master has all writes from before the window, and has not restarted since.
    func explainsLoss(after shared: Int64, uptime: Duration, at now: ContinuousClock.Instant) -> Bool {
        // Redis may round its uptime up by a second.
        samples.first.map { shared >= $0.offset && uptime - .seconds(1) >= now - $0.time } ?? false
    }
}

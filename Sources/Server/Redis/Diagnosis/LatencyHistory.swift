/// When one kind of event took long, and how long: LATENCY. Of each second the worst is kept.
struct LatencyHistory {
    private static let samplesMax = 160

    /// The oldest first.
    private(set) var samples: [(seconds: Int64, milliseconds: Int64)] = []
    /// Also of those that are forgotten.
    private(set) var worst: Int64 = 0

    mutating func note(_ milliseconds: Int64, at seconds: Int64) {
        worst = max(worst, milliseconds)
        let before = samples.last?.seconds == seconds ? samples.removeLast().milliseconds : 0
        samples.append((seconds, max(before, milliseconds)))
        if samples.count > Self.samplesMax { samples.removeFirst() }
    }
}

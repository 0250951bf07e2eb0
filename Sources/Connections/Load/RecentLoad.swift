/// The request rate and latency over the last ten seconds. Times are in milliseconds of the loop's clock.
struct RecentLoad {
    private static let span: UInt64 = 10_000
    /// More than `RequestSampler` produces in that window.
    private static let timesMax = 8_192

    /// Samples of the total request count, oldest first.
    private var totals: [(at: UInt64, count: UInt64)] = []
    /// A ring buffer of the latest latencies.
    private var times: [(at: UInt64, microseconds: UInt32)] = []
    private var earliest = 0

    /// - Parameter count: of all requests since the node started.
    mutating func note(count: UInt64, at now: UInt64) {
        // CONFIG RESETSTAT resets the count.
        if let last = totals.last, count < last.count { totals = [] }
        totals.append((now, count))
        // The last sample before the window is kept as its start.
        while totals.count > 2, totals[1].at + Self.span <= now { totals.removeFirst() }
    }

    mutating func note(nanoseconds: UInt64, at now: UInt64) {
        let time = (now, UInt32(clamping: nanoseconds / 1_000))
        guard times.count == Self.timesMax else { return times.append(time) }
        times[earliest] = time
        earliest = (earliest + 1) % Self.timesMax
    }

    /// Rounded up, so that 0 means that there was none.
    var requestsPerSecond: UInt64 {
        guard let first = totals.first, let last = totals.last, last.at > first.at else { return 0 }
        return ((last.count - first.count) * 1_000 + (last.at - first.at) - 1) / (last.at - first.at)
    }

    /// The latency at each quantile in (0, 1], or an empty list if there were no requests.
    func microseconds(ofParts parts: [Double], at now: UInt64) -> [UInt32] {
        let recent = times.filter { $0.at + Self.span > now }.map(\.microseconds).sorted()
        guard !recent.isEmpty else { return [] }
        return parts.map { recent[min(recent.count, max(1, Int((Double(recent.count) * $0).rounded(.up)))) - 1] }
    }
}

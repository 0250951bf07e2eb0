/// What clients asked of this node in the last ten seconds, and how long that took. Times are the loop's, in milliseconds.
struct RecentLoad {
    private static let span: UInt64 = 10_000
    /// More than are timed in that while (`RequestSampler`).
    private static let timesMax = 8_192

    /// How many requests there had been at moments of this while, the earliest first.
    private var totals: [(at: UInt64, count: UInt64)] = []
    /// The latest, in no order: where it is full the next takes the place of the earliest.
    private var times: [(at: UInt64, microseconds: UInt32)] = []
    private var earliest = 0

    /// - Parameter count: of all requests since the node started.
    mutating func note(count: UInt64, at now: UInt64) {
        // CONFIG RESETSTAT has them begin anew.
        if let last = totals.last, count < last.count { totals = [] }
        totals.append((now, count))
        // The last one from before is where the while begins.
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

    /// In how many microseconds these parts of the requests were answered, each of them above 0 and at most 1; empty where
    /// nothing was asked.
    func microseconds(ofParts parts: [Double], at now: UInt64) -> [UInt32] {
        let recent = times.filter { $0.at + Self.span > now }.map(\.microseconds).sorted()
        guard !recent.isEmpty else { return [] }
        return parts.map { recent[min(recent.count, max(1, Int((Double(recent.count) * $0).rounded(.up)))) - 1] }
    }
}

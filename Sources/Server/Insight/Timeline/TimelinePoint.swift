import TorcModel
import TorcProtocol
import TorcRequests

/// The whole ring during one step of the timeline. Durations are in microseconds, and nil means that nothing was measured.
struct TimelinePoint: Equatable {
    /// The end of the step, in seconds since 1970.
    let time: Int
    /// The number of `NodeSample`s in it. Of two points for one step, the one with more is the better.
    var samples: Int
    var requestsPerSecond: Int = 0
    var errorsPerSecond: Int = 0
    /// The mean of the nodes' medians, weighted by their requests.
    var p50: Int?
    /// These three are those of the slowest node.
    var p99: Int?
    var roundTrip: Int?
    var sync: Int?
    /// Nil unless every slot had exactly one leader that reported.
    var keys: Int?
    var bytes: Int?
}

extension TimelinePoint {
    init(time: Int, of nodes: [NodeSample]) {
        func sum(_ figure: (NodeSample) -> Int) -> Int { nodes.reduce(0) { $0 &+ figure($1) } }
        self.init(
            time: time, samples: nodes.count, requestsPerSecond: sum(\.requestsPerSecond), errorsPerSecond: sum(\.errorsPerSecond)
        )
        p50 = Self.weightedMean(nodes.map { ($0.p50, $0.requestsPerSecond) })
        p99 = nodes.compactMap(\.p99).max()
        roundTrip = nodes.flatMap(\.roundTrips.values).max()
        sync = nodes.compactMap(\.sync).max()
        if sum(\.slots) == Slot.count { (keys, bytes) = (sum(\.keys), sum(\.bytes)) }
    }

    /// Rates are averaged. The slowest times are kept, so that a short stall still shows after a day.
    /// - Parameter points: the oldest first.
    init(time: Int, merging points: [TimelinePoint]) {
        func sum(_ figure: (TimelinePoint) -> Int) -> Int { points.reduce(0) { $0 &+ figure($1) } }
        func mean(_ figure: (TimelinePoint) -> Int) -> Int { (sum(figure) + max(points.count, 1) - 1) / max(points.count, 1) }
        self.init(
            time: time, samples: sum(\.samples), requestsPerSecond: mean(\.requestsPerSecond),
            errorsPerSecond: mean(\.errorsPerSecond))
        p50 = Self.weightedMean(points.map { ($0.p50, $0.requestsPerSecond) })
        p99 = points.compactMap(\.p99).max()
        roundTrip = points.compactMap(\.roundTrip).max()
        sync = points.compactMap(\.sync).max()
        keys = points.compactMap(\.keys).last
        bytes = points.compactMap(\.bytes).last
    }

    private static func weightedMean(_ items: [(value: Int?, weight: Int)]) -> Int? {
        var (sum, weights): (Double, Double) = (0, 0)
        for case (let value?, let weight) in items {
            sum += Double(value) * Double(weight)
            weights += Double(weight)
        }
        return weights > 0 ? Int((sum / weights).rounded()) : nil
    }

    /// The order is on the wire: do not change it.
    var figures: [Int?] { [time, samples, requestsPerSecond, errorsPerSecond, p50, p99, roundTrip, sync, keys, bytes] }

    init(_ row: ReplyRow) {
        self.init(
            time: row.count(0), samples: row.count(1), requestsPerSecond: row.count(2), errorsPerSecond: row.count(3),
            p50: row.figure(4), p99: row.figure(5), roundTrip: row.figure(6), sync: row.figure(7), keys: row.figure(8),
            bytes: row.figure(9))
    }

    func write(to object: inout JSONObject) {
        object.add("time_s", time)
        object.add("requests_per_second", requestsPerSecond)
        object.add("errors_per_second", errorsPerSecond)
        object.add("p50_us", p50)
        object.add("p99_us", p99)
        object.add("round_trip_us", roundTrip)
        object.add("sync_us", sync)
        object.add("keys", keys)
        object.add("bytes", bytes)
    }
}

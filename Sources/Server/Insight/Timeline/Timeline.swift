import TorcModel
import TorcRequests

/// The ring's last hour in steps of 10 seconds, its last day in steps of 5 minutes, and the failovers of that day. Times are in
/// seconds since 1970.
///
/// Invariant: its size depends neither on the uptime nor on the number of nodes.
struct Timeline: Equatable {
    struct Series: Equatable {
        let step: Int
        let span: Int
        /// Ascending, and at most one for each step.
        private(set) var points: [TimelinePoint] = []

        /// The end of the step that contains `time`.
        func end(ofStepAt time: Int) -> Int { (time + step - 1) / step * step }

        fileprivate mutating func put(_ point: TimelinePoint, now: Int) {
            let window: ClosedRange<Int> = (now - span)...end(ofStepAt: now)
            // The upper end matters after the clock was set back.
            if points.first.map({ $0.time < window.lowerBound }) == true || points.last.map({ $0.time > now + step }) == true {
                points.removeAll { !window.contains($0.time) }
            }
            guard window.contains(point.time), point.time % step == 0 else { return }
            guard let index = points.lastIndex(where: { $0.time <= point.time }) else { return points.insert(point, at: 0) }
            if points[index].time < point.time {
                points.insert(point, at: index + 1)
            } else if points[index].samples < point.samples {
                points[index] = point
            }
        }
    }

    struct Failover: Equatable {
        /// When the leader fell silent.
        let time: Int
        let node: NodeID
        /// The slots that it led.
        let slots: Int
    }

    /// The first byte of a row. The numbers are on the wire: do not change them.
    private enum RowKind: UInt8 { case hour = 1, day = 2, failover = 3 }

    static let step: Int = 10
    static let failoversMax: Int = 256
    /// Two nodes notice one failover at most this far apart.
    private static let noticeSpread: Int = 3

    private(set) var hour: Series = Series(step: step, span: 3_600)
    private(set) var day: Series = Series(step: 300, span: 86_400)
    /// The oldest first.
    private(set) var failovers: [Failover] = []

    mutating func add(_ point: TimelinePoint, now: Int) {
        hour.put(point, now: now)
        let end: Int = day.end(ofStepAt: point.time)
        let parts: [TimelinePoint] = hour.points.filter { day.end(ofStepAt: $0.time) == end }
        if !parts.isEmpty { day.put(TimelinePoint(time: end, merging: parts), now: now) }
        failovers.removeAll { $0.time < now - day.span }
    }

    mutating func add(_ failover: Failover, now: Int) {
        guard ((now - day.span)...(now + Self.step)).contains(failover.time),
            !failovers.contains(where: { $0.node == failover.node && abs($0.time - failover.time) <= Self.noticeSpread })
        else { return }
        failovers.insert(failover, at: failovers.firstIndex { $0.time > failover.time } ?? failovers.count)
        if failovers.count > Self.failoversMax { failovers.removeFirst() }
    }

    // MARK: Copying between nodes

    var rows: [ReplyRow] {
        var rows: [ReplyRow] = hour.points.map { ReplyRow(figures: $0.figures, bytes: [RowKind.hour.rawValue]) }
        rows += day.points.map { ReplyRow(figures: $0.figures, bytes: [RowKind.day.rawValue]) }
        rows += failovers.map { ReplyRow(figures: [$0.time, $0.slots], bytes: [RowKind.failover.rawValue] + $0.node.text.utf8) }
        return rows
    }

    /// Fills gaps from another node's `rows`.
    mutating func merge(_ rows: [ReplyRow], now: Int) {
        for row in rows {
            switch row.bytes.first.flatMap(RowKind.init) {
            case .hour: hour.put(TimelinePoint(row), now: now)
            case .day: day.put(TimelinePoint(row), now: now)
            case .failover:
                guard let node = NodeID(String(decoding: row.bytes.dropFirst(), as: UTF8.self)) else { continue }
                add(Failover(time: row.count(0), node: node, slots: row.count(1)), now: now)
            case nil: continue
            }
        }
    }
}

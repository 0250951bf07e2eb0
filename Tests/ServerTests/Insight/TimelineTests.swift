import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests
import XCTest

@testable import TorcServer

final class TimelineTests: XCTestCase {
    private let start: Int = 1_800_000_000
    private let node: NodeID = NodeID("n1")!

    func test_add_forDays_keepsOneDayAndItsSpike() {
        var timeline: Timeline = Timeline()
        let end: Int = start + 100_000
        for time in stride(from: start, through: end, by: 100) {
            timeline.add(
                TimelinePoint(time: time, samples: 3, requestsPerSecond: 7, p99: time == end - 50_000 ? 900 : 1), now: time)
            timeline.add(Timeline.Failover(time: time, node: node, slots: 1), now: time)
        }
        XCTAssertEqual(timeline.hour.points.first?.time, end - 3_600)
        XCTAssertTrue((288...290).contains(timeline.day.points.count))
        XCTAssertEqual(timeline.day.points.count { $0.p99 == 900 }, 1)
        XCTAssertTrue(timeline.day.points.allSatisfy { $0.requestsPerSecond == 7 })
        XCTAssertEqual(timeline.failovers.count, Timeline.failoversMax)
    }

    func test_merge_nodesWithGaps_agreeOnTheBestPoints() {
        for seed in UInt64(0)..<10 {
            var random: Random = Random(seed: seed)
            var (one, other, best): (Timeline, Timeline, [TimelinePoint]) = (Timeline(), Timeline(), [])
            let now: Int = start + 600
            for time in stride(from: start, through: now, by: Timeline.step) {
                let counts: [Int] = (0..<2).map { _ in Int.random(in: 0...3, using: &random) }
                let points: [TimelinePoint] = counts.map { TimelinePoint(time: time, samples: $0, requestsPerSecond: 10 * $0) }
                if counts[0] > 0 { one.add(points[0], now: time) }
                if counts[1] > 0 { other.add(points[1], now: time) }
                if counts != [0, 0] { best.append(points[counts[0] > counts[1] ? 0 : 1]) }
            }
            one.add(Timeline.Failover(time: start, node: node, slots: 5), now: now)
            other.add(Timeline.Failover(time: start + 1, node: node, slots: 5), now: now)
            one.merge(other.rows, now: now)
            other.merge(one.rows, now: now)
            XCTAssertEqual(one.hour.points, best, "seed \(seed)")
            XCTAssertEqual(other.hour.points, best, "seed \(seed)")
            XCTAssertEqual([one.failovers.count, other.failovers.count], [1, 1])
        }
    }

    func test_merge_arbitraryRows_keepsOrderAndBounds() {
        var (random, timeline): (Random, Timeline) = (Random(seed: 1), Timeline())
        let values: [Int64] = [.min, -1, 0, .max, Int64(start), Int64(start - 10), Int64(start + 1), Int64(start + 600)]
        let rows: [ReplyRow] = (0..<2_000).map { _ in
            let numbers: [Int64] = (0..<Int.random(in: 0...12, using: &random)).compactMap { _ in
                values.randomElement(using: &random)
            }
            return ReplyRow(numbers, bytes: [UInt8.random(in: 0...4, using: &random), 110])
        }
        timeline.merge(rows, now: start)
        timeline.add(TimelinePoint(time: start, samples: 1), now: start)
        XCTAssertEqual(timeline.hour.points.map(\.time), [start - 10, start])
    }

    func test_point_whileASlotHasNoLeader_hasNoKeyCount() {
        var sample: NodeSample = NodeSample(node: node, time: start, slots: Slot.count, keys: 9, roundTrips: [node: 4])
        XCTAssertEqual(NodeSample(sample.rows), sample)
        XCTAssertEqual(TimelinePoint(time: start, of: [sample]).keys, 9)
        sample.slots -= 1
        XCTAssertNil(TimelinePoint(time: start, of: [sample]).keys)
    }

    func test_failoverWatch_marksOnlyShardsLostInSilence() {
        func failovers(_ steps: [(isSilent: Bool, shards: Int)]) -> Int {
            var watch: FailoverWatch = FailoverWatch()
            return steps.compactMap { watch.observe(node, isSilent: $0.isSilent, shards: $0.shards, slots: { 1 }, time: 0) }.count
        }
        XCTAssertEqual(failovers([(false, 3), (true, 3), (true, 2), (true, 0)]), 1, "a crash")
        XCTAssertEqual(failovers([(false, 3), (false, 0), (true, 0)]), 0, "a planned stop")
        XCTAssertEqual(failovers([(false, 3), (true, 3), (false, 3), (false, 0)]), 0, "a short silence")
        XCTAssertEqual(failovers([(true, 3), (true, 0)]), 0, "outdated configurations at the start")
    }
}

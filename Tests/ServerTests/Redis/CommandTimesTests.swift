import XCTest

@testable import TorcRedisServer
@testable import TorcServer

final class CommandTimesTests: XCTestCase {
    func test_percentile_ofOneCall_isAtMostAQuarterAboveItsTime() {
        for microseconds in (1...5_000).map({ UInt64($0) }) + (13...25).flatMap({ [1 << $0, 1 << $0 + 1] as [UInt64] }) {
            var times = CommandTimes()
            times.note(nanoseconds: microseconds * 1_000)
            let bound = times.percentile(permille: 500)
            XCTAssertTrue((microseconds...microseconds + microseconds / 4).contains(bound), "\(microseconds): \(bound)")
        }
    }

    func test_figures_ofManyCalls_followTheirShares() {
        var times = CommandTimes()
        for _ in 0..<98 { times.note(nanoseconds: 3_000) }
        times.note(nanoseconds: 100_000)
        times.note(nanoseconds: 3_600_000_000_000)
        XCTAssertEqual([500, 990, 999].map(times.percentile), [3, 112, 1 << 26])
        XCTAssertEqual(times.cumulative.map { [$0.microseconds, $0.calls] }, [[4, 98], [128, 99], [1 << 26, 100]])
        XCTAssertEqual(times.mean, 36_000_003.94, accuracy: 0.01)
    }
}

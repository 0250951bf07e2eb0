import XCTest

@testable import TorcConnections
@testable import TorcServer

final class RecentLoadTests: XCTestCase {
    func test_requestsPerSecond_isThatOfTheLastTenSeconds_roundedUp() {
        var load = RecentLoad()
        XCTAssertEqual(load.requestsPerSecond, 0)
        for second in 0...30 { load.note(count: UInt64(second <= 15 ? second * 1_000 : 15_000), at: UInt64(second * 1_000)) }
        XCTAssertEqual(load.requestsPerSecond, 0)
        for second in 31...34 { load.note(count: 15_000 + UInt64(second - 30) * 7, at: UInt64(second * 1_000)) }
        XCTAssertEqual(load.requestsPerSecond, 3)
    }

    func test_requestsPerSecond_whereTheCountBeginsAnew_areThoseSince() {
        var load = RecentLoad()
        for (second, count) in [5_000, 9_000, 0, 40, 80].enumerated() {
            load.note(count: UInt64(count), at: UInt64(second * 1_000))
        }
        XCTAssertEqual(load.requestsPerSecond, 40)
    }

    func test_microseconds_areThoseOfTheLastTenSeconds() {
        var load = RecentLoad()
        XCTAssertEqual(load.microseconds(ofParts: [0.5], at: 0), [])
        for number in 1...100 { load.note(nanoseconds: UInt64(number) * 1_000, at: 1_000) }
        XCTAssertEqual(load.microseconds(ofParts: [0.001, 0.5, 0.99, 1], at: 10_999), [1, 50, 99, 100])
        XCTAssertEqual(load.microseconds(ofParts: [0.5], at: 11_000), [])
    }

    func test_note_ofMoreThanHaveRoom_dropsTheEarliest() {
        var load = RecentLoad()
        for number in 1...20_000 { load.note(nanoseconds: UInt64(number) * 1_000, at: 5) }
        XCTAssertEqual(load.microseconds(ofParts: [0.0001, 1], at: 5), [20_000 - 8_191, 20_000])
    }
}

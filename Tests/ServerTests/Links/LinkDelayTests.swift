import TorcBase
import XCTest

@testable import TorcServer

final class LinkDelayTests: XCTestCase {
    private var delay = LinkDelay()

    private func time(_ milliseconds: Int) -> Instant { Instant(microseconds: UInt64(milliseconds) * 1_000) }

    /// The receiver's clock is far ahead of the sender's.
    private func isLate(sentAt sent: Int, delayedBy milliseconds: Int) -> Bool {
        let now = time(1_000_000 + sent + milliseconds)
        delay.onStamp(time(sent), arrivedAt: now)
        return delay.isLate(at: now)
    }

    func test_isLate_comparesWithTheUsualDelay() {
        XCTAssertFalse(isLate(sentAt: 0, delayedBy: 300))
        XCTAssertFalse(isLate(sentAt: 100, delayedBy: 349))
        XCTAssertTrue(isLate(sentAt: 200, delayedBy: 350))
        XCTAssertFalse(isLate(sentAt: 300, delayedBy: 300))
    }

    func test_isLate_afterALongPause_holdsForAllThatHasWaited() {
        XCTAssertFalse(isLate(sentAt: 0, delayedBy: 1))
        for sent in stride(from: 250, to: 9_900, by: 250) { XCTAssertTrue(isLate(sentAt: sent, delayedBy: 10_000 - sent)) }
        XCTAssertFalse(isLate(sentAt: 10_000, delayedBy: 1))
    }

    func test_isLate_afterAPauseBehindTheStamp_holds() {
        XCTAssertFalse(isLate(sentAt: 0, delayedBy: 1))
        XCTAssertTrue(delay.isLate(at: time(1_000_080)))
    }

    func test_isLate_whileClocksDrift_neverHolds() {
        for second in 0..<1_000 { XCTAssertFalse(isLate(sentAt: second * 1_000, delayedBy: second)) }
    }

    func test_isLate_onALinkThatStaysSlow_ends() {
        XCTAssertFalse(isLate(sentAt: 0, delayedBy: 1))
        let results = stride(from: 250, through: 5_000, by: 250).map { isLate(sentAt: $0, delayedBy: 500) }
        XCTAssertEqual([results.first, results.last], [true, false])
    }

    func test_stamp_isDueEveryTenMilliseconds() {
        XCTAssertEqual([0, 9, 10, 19, 25].map { delay.stamp(at: time($0)) }, [time(0), nil, time(10), nil, time(25)])
    }
}

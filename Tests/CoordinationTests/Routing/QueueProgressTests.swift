import TorcBase
import XCTest

@testable import TorcCoordination

final class QueueProgressTests: XCTestCase {
    private var progress = QueueProgress()

    private func tick(_ milliseconds: Int, oldest: UInt64?, afterTimeouts: UInt64? = nil) -> UInt64? {
        defer { progress.note(oldest: afterTimeouts ?? oldest) }
        return progress.lastAdvanced(oldest: oldest, now: .zero + .milliseconds(milliseconds), patience: .milliseconds(500))
    }

    func test_queue_advancesUntilItsOldestRequestHasStoodForThePatience() {
        XCTAssertEqual(
            [tick(0, oldest: 1), tick(50, oldest: 2), tick(500, oldest: 2), tick(550, oldest: 2)], [nil, 1, 1, nil])
    }

    func test_requestThatWasSetAside_isLeftBehindByLaterOnes() {
        XCTAssertEqual([tick(0, oldest: 1), tick(50, oldest: 2), tick(100, oldest: 7)], [nil, 1, 2])
    }

    func test_timeouts_andRequestsOfAnIdleNode_areNoProgress() {
        XCTAssertEqual(
            [tick(0, oldest: nil), tick(50, oldest: 1, afterTimeouts: 5), tick(100, oldest: 5)], [nil, nil, nil])
    }
}

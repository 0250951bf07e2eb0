import XCTest

@testable import TorcStorage

final class BurstWatchTests: XCTestCase {
    private var watch = {
        var tuning = DiskTuning()
        tuning.behindBytesMax = 800 << 20
        return BurstWatch(tuning)
    }()
    private var (now, logBytes) = (ContinuousClock.now, 0)

    override func setUp() { XCTAssertFalse(pauses(afterMiB: 0, unreadMiB: 200)) }

    /// One second later.
    private func pauses(afterMiB grown: Int, unreadMiB: Int) -> Bool {
        (now, logBytes) = (now + .seconds(1), logBytes + grown << 20)
        return watch.wantsPause(logBytes: logBytes, unreadBytes: unreadMiB << 20, at: now)
    }

    func test_writeBackThatKeepsUp_neverPauses() {
        XCTAssertFalse(pauses(afterMiB: 500, unreadMiB: 24))
    }

    func test_pause_lastsAsLongAsTheBurst() {
        XCTAssertTrue(pauses(afterMiB: 50, unreadMiB: 25))
        XCTAssertTrue(pauses(afterMiB: 50, unreadMiB: 150))
        XCTAssertFalse(pauses(afterMiB: 10, unreadMiB: 160))
        XCTAssertTrue(pauses(afterMiB: 50, unreadMiB: 180))
    }

    func test_lastingLoad_getsOnePause_untilItHasEndedAndTheWriteBackHasCaughtUp() {
        XCTAssertTrue(pauses(afterMiB: 50, unreadMiB: 699))
        XCTAssertFalse(pauses(afterMiB: 50, unreadMiB: 700))
        XCTAssertFalse(pauses(afterMiB: 50, unreadMiB: 400))
        XCTAssertFalse(pauses(afterMiB: 50, unreadMiB: 0))
        XCTAssertFalse(pauses(afterMiB: 50, unreadMiB: 100), "the load has not ended")
        XCTAssertFalse(pauses(afterMiB: 1, unreadMiB: 100))
        XCTAssertFalse(pauses(afterMiB: 50, unreadMiB: 100), "the write-back has not caught up")
        XCTAssertFalse(pauses(afterMiB: 1, unreadMiB: 0))
        XCTAssertTrue(pauses(afterMiB: 50, unreadMiB: 100))
    }
}

import XCTest

@testable import TorcStorage

final class UrgencyGaugeTests: XCTestCase {
    private var gauge = UrgencyGauge(DiskTuning())
    private var (now, logBytes) = (ContinuousClock.now, 0)

    override func setUp() { XCTAssertEqual(urgency(unreadMiB: 0), .normal) }

    /// One second later, in a burst.
    private func urgency(unreadMiB: Int, isDiskTight: Bool = false) -> WriteBackUrgency {
        (now, logBytes) = (now + .seconds(1), logBytes + 100 << 20)
        return gauge.urgency(logBytes: logBytes, unreadBytes: unreadMiB << 20, isDiskTight: isDiskTight, at: now)
    }

    func test_growingBacklog_pauses_resumes_andHurriesOneCheckpointBeforeTheLimit() {
        XCTAssertEqual(
            [31, 32, 895, 896, 976, 977].map { urgency(unreadMiB: $0) },
            [.normal, .paused, .paused, .normal, .normal, .nearLimit])
    }

    func test_fullTableOrTightDisk_endsAPause() {
        XCTAssertEqual(urgency(unreadMiB: 200), .paused)
        XCTAssertEqual(urgency(unreadMiB: 200, isDiskTight: true), .awaited)
        gauge.isTableFull = true
        XCTAssertEqual(urgency(unreadMiB: 200), .awaited)
    }

    func test_forbiddenPauses_neverHappen() {
        gauge.forbidPauses()
        XCTAssertEqual(urgency(unreadMiB: 200), .normal)
    }

    func test_halfOfTheLimit_isFarBehind_unlessPausesAreForbidden() {
        XCTAssertEqual([511, 512].map { gauge.isFarBehind(unreadBytes: $0 << 20) }, [false, true])
        gauge.forbidPauses()
        XCTAssertFalse(gauge.isFarBehind(unreadBytes: 1 << 30))
    }

    func test_smallDisk_hasNoPauses() {
        gauge = UrgencyGauge(DiskTuning(diskBytes: 4 << 30))
        XCTAssertEqual([0, 200].map { urgency(unreadMiB: $0) }, [.normal, .normal])
    }

    func test_hurriedCheckpoint_growsWithThePendingEntries_exceptOnASmallDisk() {
        func mib(_ urgency: WriteBackUrgency, pendingMiB: Int, _ tuning: DiskTuning = DiskTuning()) -> Int {
            urgency.checkpointLogBytes(pendingBytes: pendingMiB << 20, tuning: tuning) >> 20
        }
        XCTAssertEqual([0, 3, 50].map { mib(.nearLimit, pendingMiB: $0) }, [4, 12, 24])
        XCTAssertEqual(mib(.nearLimit, pendingMiB: 50, DiskTuning(diskBytes: 512 << 20)), 4)
        XCTAssertEqual(mib(.awaited, pendingMiB: 50), 4)
        XCTAssertEqual(mib(.normal, pendingMiB: 50), 192)
    }
}

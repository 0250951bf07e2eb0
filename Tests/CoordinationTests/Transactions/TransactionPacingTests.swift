import TorcBase
import XCTest

@testable import TorcCoordination

final class TransactionPacingTests: XCTestCase {
    func test_pacer_beginsEarlyAttemptsAtOnce_andLaterOnesInALaterTurn() {
        let (pacer, start) = (RetryPacer(), Instant(microseconds: 1_000_000))
        var begun: [Int] = []
        for attempts in [1_000, 3, 2] { pacer.retry(after: attempts, now: start) { begun.append(attempts) } }
        pacer.beginDue(now: start)
        XCTAssertEqual(begun, [2])
        XCTAssertEqual(pacer.dueAt, start + .milliseconds(1))
        pacer.beginDue(now: start + .milliseconds(1))
        XCTAssertEqual(begun, [2, 3])
        pacer.beginDue(now: start + .milliseconds(20))
        XCTAssertEqual(begun, [2, 3, 1_000])
        XCTAssertNil(pacer.dueAt)
    }

    func test_transaction_isLongByAnyKindOfWork_butNotByALittleOfEach() {
        var little = TransactionWork()
        little.noteRound()
        little.noteStep(size: 10_000)
        little.noteComputing(for: .milliseconds(50))
        XCTAssertFalse(little.isLong)
        let kinds: [(inout TransactionWork) -> Void] = [
            { for _ in 0..<20 { $0.noteRound() } }, { for _ in 0..<300 { $0.noteStep(size: 0) } }, { $0.noteStep(size: 2 << 20) },
            { $0.noteComputing(for: .milliseconds(100)) }, { $0.noteWaitForLongWork() },
        ]
        for add in kinds {
            var work = little
            add(&work)
            XCTAssertTrue(work.isLong)
        }
    }
}

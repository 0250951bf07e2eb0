import TorcBase
import XCTest

@testable import TorcSimulator

final class AppendHistoryTests: XCTestCase {
    private var history = AppendHistory()

    /// - Parameter saw: for each key from 0 on, the list that it found.
    private func add(from begin: UInt64, to end: UInt64, appends: Int, saw: [[Int]]) {
        let number = history.begin(at: Instant(microseconds: begin), appends: appends)
        let observations = saw.enumerated().map { AppendHistory.Observation(key: $0, count: $1.count, last: $1.last ?? 0) }
        history.end(number, .done(at: Instant(microseconds: end), observations))
    }

    func test_history_withAnOrder_passes() {
        add(from: 1, to: 9, appends: 2, saw: [[], []])
        add(from: 2, to: 3, appends: 0, saw: [[], []])
        add(from: 4, to: 5, appends: 1, saw: [[1], [1]])
        XCTAssertNil(history.problem(with: [[1, 3], [1]]))
    }

    func test_writeSkew_isACycle() {
        add(from: 1, to: 3, appends: 1, saw: [[], []])
        add(from: 2, to: 4, appends: 1, saw: [[], []])
        XCTAssertNotNil(history.problem(with: [[1], [2]]))
    }

    func test_staleRead_isACycleOnlyAfterTheWriteHasEnded() {
        add(from: 1, to: 3, appends: 1, saw: [[]])
        add(from: 2, to: 5, appends: 0, saw: [[]])
        XCTAssertNil(history.problem(with: [[1]]))
        add(from: 4, to: 5, appends: 0, saw: [[]])
        XCTAssertNotNil(history.problem(with: [[1]]))
    }

    func test_readOfHalfATransaction_isACycle() {
        add(from: 1, to: 9, appends: 2, saw: [[], []])
        add(from: 2, to: 3, appends: 0, saw: [[1], []])
        XCTAssertNotNil(history.problem(with: [[1], [1]]))
    }

    func test_unknownOutcome_mayHaveDoneAllOrNothing() {
        _ = history.begin(at: .zero, appends: 2)
        XCTAssertEqual(
            [[[], []], [[1], [1]], [[1], []], [[1, 1], [1, 1]]].map { history.problem(with: $0) == nil },
            [true, true, false, false])
    }
}

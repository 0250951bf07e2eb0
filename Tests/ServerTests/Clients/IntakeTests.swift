import TorcModel
import TorcRequests
import XCTest

@testable import TorcConnections

final class IntakeTests: ClientsTestCase {
    private let written = Outcome.written(version: .zero, timestamp: Timestamp(milliseconds: 1))
    private let set =
        Array("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1048576\r\n".utf8) + [UInt8](repeating: 0x76, count: 1 << 20) + [13, 10]

    func test_largeWritesOfManyClients_waitTheirTurn_whileSmallRequestsPass() throws {
        let writers = try (0..<12).map { _ in try connect() }
        for writer in writers { writer.send(set) }
        run { self.sink.pending.count >= 4 }
        let reader = try connect()
        reader.send("*2\r\n$3\r\nGET\r\n$1\r\nb\r\n")
        run { self.sink.pending.contains { !$0.operation.isWrite } }
        run(turns: 100)
        XCTAssertEqual(sink.pending.count(where: \.operation.isWrite), IntakeWindow.bytesMin >> 20)
        run {
            self.sink.answerAll { $0.operation.isWrite ? self.written : .notFound }
            return writers.allSatisfy { $0.text == "+OK\r\n" }
        }
    }

    func test_window_followsTheRate() {
        var window = IntakeWindow()
        window.open(64 << 20)
        window.answer(32 << 20, at: 10_000)
        XCTAssertFalse(window.hasRoom(at: 10_000))
        window.answer(1 << 20, at: 10_001)
        XCTAssertTrue(window.hasRoom(at: 10_001))
        XCTAssertTrue(window.hasRoom(at: 10_000 + IntakeWindow.period))
        XCTAssertFalse(window.hasRoom(at: 10_000 + 2 * IntakeWindow.period))
        window.forget(28 << 20)
        XCTAssertTrue(window.hasRoom(at: 10_000 + 2 * IntakeWindow.period))
    }
}

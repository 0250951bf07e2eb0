import TorcBase
import XCTest

@testable import TorcCoordination

final class SerialResendsTests: XCTestCase {
    /// Ends the first two of five requests of one connection, so far apart.
    private func advancing(after pause: Duration) -> [[UInt64]] {
        var serial = SerialResends()
        let start = Instant(microseconds: 5_000_000)
        serial.begin((1...5).map { (number: $0, token: 7) })
        XCTAssertEqual(serial.takeDue(now: start) { $0 > 1 }, [2])
        XCTAssertEqual(serial.takeDue(now: start + pause) { $0 > 2 }, [3])
        return [serial.takeAdvancing(), serial.takeAdvancing()]
    }

    func test_line_getsMoreTime_onlyWhileItsRequestsEndPromptly() {
        XCTAssertEqual(advancing(after: .milliseconds(10)), [[3, 4, 5], []])
        XCTAssertEqual(advancing(after: .milliseconds(1_500)), [[], []])
    }
}

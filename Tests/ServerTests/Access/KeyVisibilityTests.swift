import TorcRedis
import TorcRequests
import XCTest

@testable import TorcConnections

final class KeyVisibilityTests: XCTestCase {
    private let visibility: KeyVisibility = KeyVisibility(Rights(bytes: Array("~open:* ~exact: %W~written:* +@read".utf8)))

    private func allows(_ name: String, database: UInt8 = 0, isPartial: Bool = false) -> Bool {
        visibility.allows(KeyLabel(Array(name.utf8), database: database, isPartial: isPartial))
    }

    private func allows(command line: String, isComplete: Bool = true) -> Bool {
        visibility.allows(RESPCommand(line.split(separator: " ").map { Array($0.utf8) }), database: 0, isComplete: isComplete)
    }

    func test_allows_key_needsToReadIt() {
        XCTAssertEqual(
            [allows("open:1"), allows("other"), allows("written:1"), allows("open:1", database: 5)], [true, false, false, false])
    }

    func test_allows_prefix_needsToReadAllItsKeys() {
        XCTAssertEqual(["open:", "exact:", ""].map { allows($0, isPartial: true) }, [true, false, false])
    }

    func test_allows_command_needsToReadEveryKey() {
        let lines: [String] = ["set open:1 v", "mget open:1 other", "dbsize", "flushall", "unknown", "get"]
        XCTAssertEqual(lines.map { allows(command: $0) }, [true, false, true, false, false, false])
        XCTAssertFalse(allows(command: "mget open:1", isComplete: false))
    }
}

import XCTest

@testable import torc

final class HistoryFileTests: XCTestCase {
    func test_lineThatMayHoldAPassword_isNotKept() {
        for line in [
            "auth hidden", "2 AUTH hidden", "config set requirepass hidden", "CONFIG SET requirepass=hidden",
            "RING requirepass=hidden",
            "CONFIG SET tls-key-file-pass hidden", "acl setuser a >hidden", "export redis://:hidden@host:6379",
            "import a:hidden@host", "redis-cli -a hidden",
            "backup s3://key:hidden@bucket/x", "standby -from host -password hidden", "SECRET n1 ADD hidden",
            #"{"type":"AUTH","password":"hidden"}"#,
        ] {
            XCTAssertFalse(HistoryFile.mayKeep(Array(line.utf8)), line)
        }
    }

    func test_ordinaryLine_isKept() {
        for line in [
            "GET auth:1", "SET mail a@example.org", "HGETALL author", "STATUS", "backup s3://bucket/x", "CONFIG SET maxmemory 1",
        ] {
            XCTAssertTrue(HistoryFile.mayKeep(Array(line.utf8)), line)
        }
    }

    func test_history_leavesOutAURLWithALogin() {
        XCTAssertEqual(
            ["import redis://:secret@a", "import redis://a"].map { HistoryFile.mayKeep(Array($0.utf8)) }, [false, true])
    }
}

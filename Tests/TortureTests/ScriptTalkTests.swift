import TorcHistory
import TorcProtocol
import XCTest

@testable import torc_torture

final class ScriptTalkTests: XCTestCase {
    private func step(_ key: String, _ reply: String) throws -> TalkStep {
        var talk = ScriptTalk(client: 2)
        _ = talk.begin(.add(1), key: key)
        var bytes = Array(reply.utf8)
        XCTAssertNil(RedisReply(takenFrom: &bytes))
        bytes += "\r\n".utf8
        return talk.onReply(try XCTUnwrap(RedisReply(takenFrom: &bytes)))
    }

    func test_reply_countsOnlyWithItsOwnSeal() throws {
        XCTAssertEqual(try step("k", "$6\r\n#7|2.1"), .end(.result(.number(7))))
        XCTAssertEqual(try step("k", "$6\r\n#7|5.1"), .wrong("#7|5.1"))
    }

    func test_errors_sayWhetherAnythingWasDone() throws {
        XCTAssertEqual(try step("k", "-TRYAGAIN x"), .end(.refused("TRYAGAIN x")))
        XCTAssertEqual(try step("k", "-UNAVAILABLE x"), .end(.unknown("UNAVAILABLE x")))
        XCTAssertEqual(try step("k", "-UNAVAILABLE x; nothing was done"), .end(.refused("UNAVAILABLE x; nothing was done")))
        // To its SELECT.
        XCTAssertEqual(try step("db1-k", "-UNAVAILABLE x"), .end(.refused("UNAVAILABLE x")))
        XCTAssertEqual(try step("k", "-ERR x"), .wrong("-ERR x"))
    }
}

import TorcModel
import XCTest

@testable import TorcRedis
@testable import TorcRedisServer
@testable import TorcServer

/// CLIENT PAUSE and CLIENT REPLY.
final class RedisPauseTests: RedisTestCase {
    func test_pause_ofWrites_holdsWrites_andWhatIsBehindThem_untilItEnds() throws {
        let client = try connect()
        let other = try connect()
        XCTAssertEqual(reply(to: "CLIENT PAUSE 60000 WRITE", from: other), "+OK")
        client.send("GET a\r\nSET a\r\nSET a 1\r\nGET a\r\n")
        run { self.sink.pending.count == 1 }
        sink.answer(with: .notFound)
        run { client.lineCount == 2 }
        run(turns: 20)
        XCTAssertEqual(client.text, "$-1\r\n-ERR wrong number of arguments for 'set' command\r\n")
        XCTAssertEqual(sink.submissions, 1)
        XCTAssertTrue(reply(to: "INFO clients", from: other).contains("blocked_clients:1 "))
        XCTAssertEqual(reply(to: "CLIENT UNPAUSE", from: other), "+OK")
        run { self.sink.pending.count == 2 }
        XCTAssertEqual(sink.pending.map(\.operation.isWrite), [true, false])
    }

    func test_pause_ofWrites_holdsOnlyTheFormsOfFunctionThatWrite() throws {
        answerInAnyOrder()
        let (client, other) = (try connect(), try connect())
        XCTAssertEqual(reply(to: "CLIENT PAUSE 60000 WRITE", from: other), "+OK")
        client.send("FUNCTION LIST\r\nFUNCTION FLUSH\r\n")
        run { client.lineCount >= 1 }
        XCTAssertTrue(reply(to: "INFO clients", from: other).contains("blocked_clients:1 "))
        XCTAssertEqual(reply(to: "CLIENT UNPAUSE", from: other), "+OK")
        run { client.lineCount == 2 }
    }

    func test_pause_endsByItself_andHoldsTransactionsWithWrites() throws {
        let client = try connect()
        client.send("MULTI\r\nINCR a\r\n")
        run { client.text == "+OK\r\n+QUEUED\r\n" }
        let other = try connect()
        let began = ContinuousClock.now
        XCTAssertEqual(reply(to: "CLIENT PAUSE 150 WRITE", from: other), "+OK")
        client.send("EXEC\r\n")
        run { self.sink.submissions > 0 }
        XCTAssertGreaterThanOrEqual(ContinuousClock.now - began, .milliseconds(150))
        run { self.sink.pending.count == 1 }
        XCTAssertNil(redis.pause)
    }

    func test_heldCommand_ofAClientThatEnds_isNotDone() throws {
        let client = try connect()
        client.send("CLIENT PAUSE 60000\r\nSET a 1\r\n")
        run { client.lineCount == 1 }
        client.sendEnd()
        run { client.isAtEnd }
        XCTAssertEqual(client.lineCount, 1)
        XCTAssertEqual(sink.submissions, 0)
    }

    func test_replies_thatAreOff_areNotWritten_andCommandsAreDone() throws {
        put(["a", "b"])
        answerInAnyOrder()
        let client = try connect()
        client.send(
            "CLIENT REPLY OFF\r\nGET a\r\nSET c 1\r\nMGET a b\r\nNOSUCH\r\nDBSIZE\r\nMULTI\r\nGET a\r\nSET {a}d 1\r\nEXEC\r\n")
        client.send("CLIENT REPLY ON\r\nCLIENT REPLY SKIP\r\nGET a\r\nGET b\r\n")
        run { client.text.hasSuffix("b\r\n") }
        XCTAssertEqual(client.text, "+OK\r\n$1\r\nb\r\n")
        for key in ["c", "{a}d"] { XCTAssertNotNil(table[Slot(key: Array(key.utf8))]?[Array(key.utf8)], key) }
    }
}

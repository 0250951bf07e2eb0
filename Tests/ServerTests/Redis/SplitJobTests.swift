import TorcBase
import XCTest

@testable import TorcRedisServer
@testable import TorcServer

/// MGET, MSET and DEL of more keys than one round has.
final class SplitJobTests: RedisTestCase {
    private let keys = (0..<40_000).map { "{\($0 % 7)}\($0)" }

    private func array(_ words: [String]) -> String {
        "*\(words.count)\r\n" + words.map { "$\($0.utf8.count)\r\n\($0)\r\n" }.joined()
    }

    private var pendingKeys: Int {
        sink.pending.reduce(0) { count, submission in
            guard case .procedure(let procedure) = submission.operation else { return count + 1 }
            return count + procedure.commands[0].count - 1
        }
    }

    func test_mget_isSentInRounds_andAnsweredInOrder() throws {
        put(keys.prefix(39_999))
        var rounds: [Int] = []
        sink.onTurnEnd = { [unowned self] in
            if pendingKeys > 0 { rounds.append(pendingKeys) }
            sink.answerAll(outcome)
        }
        let client = try connect()
        let values = keys.dropLast().map { "$\($0.utf8.count)\r\n\($0)\r\n" }.joined()
        let expected = "*40000\r\n\(values)$-1\r\n+PONG\r\n"
        client.send(array(["MGET"] + keys) + "PING\r\n")
        run { client.received.count >= expected.utf8.count }
        XCTAssertTrue(client.text == expected)
        XCTAssertEqual(rounds.reduce(0, +), keys.count)
        XCTAssertLessThan(rounds.max() ?? .max, SplitJob.keysPerRound + Limits.batchWritesMax)
    }

    func test_del_inATransaction_countsAllRounds() throws {
        splitTransactions()
        put(keys)
        sink.answerAtOnce = { [unowned self] in outcome($0) }
        let client = try connect()
        client.send("MULTI\r\n" + array(["DEL"] + keys) + "EXEC\r\n")
        run { client.lineCount == 4 }
        XCTAssertEqual(client.text, "+OK\r\n+QUEUED\r\n*1\r\n:40000\r\n")
        XCTAssertEqual(keyCount, 0)
    }

    func test_failureInTheFirstRound_sendsNoOther_andMayBeRetried() throws {
        let client = try connect()
        client.send(array(["DEL"] + keys))
        run { !self.sink.pending.isEmpty }
        let parts = sink.submissions
        sink.answerAll { _ in .unavailable("no majority") }
        run { client.lineCount == 1 }
        XCTAssertEqual(client.text, "-TRYAGAIN unavailable: no majority\r\n")
        XCTAssertEqual(sink.submissions, parts)
    }

    func test_failureInALaterRound_saysThatTheOutcomeIsUnknown() throws {
        put(keys)
        let client = try connect()
        client.send(array(["DEL"] + keys))
        run { !self.sink.pending.isEmpty }
        sink.answerAll(outcome)
        run { !self.sink.pending.isEmpty }
        sink.answerAll { _ in .unavailable("no majority") }
        run { client.lineCount == 1 }
        XCTAssertTrue(client.text.hasPrefix("-UNAVAILABLE") && client.text.contains("outcome unknown"), client.text)
    }
}

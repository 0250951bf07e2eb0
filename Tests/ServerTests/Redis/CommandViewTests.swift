import TorcBase
import TorcCoordination
import TorcModel
import TorcRedis
import TorcReplication
import TorcWire
import XCTest

@testable import TorcConnections
@testable import TorcRedisServer
@testable import TorcServer

/// Commands that are handed over from the read buffer, and pipelines that publish.
final class CommandViewTests: RedisTestCase {
    private func array(_ line: String) -> String {
        let words = line.split(separator: " ")
        return "*\(words.count)\r\n" + words.map { "$\($0.utf8.count)\r\n\($0)\r\n" }.joined()
    }

    private func names(_ submission: TestSink.Submission) -> [String] {
        guard case .procedure(let procedure) = submission.operation else { return [submission.operation.isWrite ? "SET" : "GET"] }
        return procedure.commands.map(\.nameText)
    }

    func test_pipeline_isPrefetchedAndSentInItsOrder_withoutWaiting() throws {
        let client = try connect()
        XCTAssertEqual(reply(to: "PING", from: client), "+PONG")
        let lines = ["SETEX a 5 1", "HSET b f v", "GET c", "EXISTS a", "BLPOP d 0"]
        client.send(lines.map(array).joined())
        run { self.sink.pending.count == 5 }
        XCTAssertEqual(sink.pending.flatMap(names), ["setex", "hset", "GET", "exists", "blpop"])
        XCTAssertEqual(sink.pending.map(\.operation.isWrite), [true, true, false, false, true])
        XCTAssertEqual(sink.expected.prefix(2), [[0x61], [0x62]])
        let outcomes = sink.pending.prefix(4).map(outcome)
        for index in (0..<4).reversed() { sink.answer(at: index, with: outcomes[index]) }
        run { client.lineCount >= 7 }
        XCTAssertTrue(client.text.hasSuffix("+OK\r\n:1\r\n$-1\r\n:1\r\n"), client.text)
    }

    func test_commands_ofAUserWithRules_areTakenFromTheReadBuffer_ifTheyAreAllowed() throws {
        let client = try connect()
        XCTAssertEqual(reply(to: "PING", from: client), "+PONG")
        for connection in clients.connections {
            (connection.conversation as? RedisConversation)?.session.rights = Rights(bytes: Array("~a* +hset +incr".utf8))
        }
        sink.answerAtOnce = { [unowned self] in outcome($0) }
        client.send(["HSET a1 f v", "HSET a2 f v", "INCR b"].map(array).joined())
        run { client.text.contains("-NOPERM") }
        XCTAssertEqual(sink.expected, [Array("a1".utf8), Array("a2".utf8)], "only that route prefetches keys")
        XCTAssertEqual(sink.submissions, 2)
    }

    func test_commandsOfOneSlot_shareAProcedure_onlyWhereThatPays() throws {
        for (line, count, submissions) in [
            ("LPUSH l x", 3, 1), ("LPUSH l x", 16, 1), ("INCR n", 3, 3), ("INCR n", 16, 1), ("BLPOP l 0", 3, 1),
        ] {
            let client = try connect()
            XCTAssertEqual(reply(to: "SELECT 1", from: client), "+OK")
            client.send(String(repeating: array(line), count: count))
            run { self.sink.pending.flatMap(self.names).count == count }
            XCTAssertEqual(sink.pending.count, submissions, "\(count) × \(line)")
            sink.pending = []
        }
    }

    private final class Marks: Outbox {
        var latest: UInt64 = 0

        func send(_ message: PeerMessage, to node: NodeID) { if case .channels(.mark(let number)) = message { latest = number } }
        func unsentBytes(to node: NodeID) -> Int { 0 }
    }

    func test_pipelinedSubscriptions_shareTheirWaitForOtherNodes_andOtherCommandsWait() throws {
        let marks = Marks()
        let router = ChannelRouter(outbox: marks)
        router.onLinkOpened(with: sink.server)
        redis.channels.router = router
        let client = try connect()
        client.send("HELLO 3\r\n" + (0..<50).map { array("SUBSCRIBE c\($0)") }.joined() + array("SET a 1"))
        run { self.redis.channels.audiences.items(of: .channel).count == 50 }
        run(turns: 20)
        XCTAssertFalse(client.text.contains("subscribe"))
        XCTAssertEqual(sink.submissions, 0)
        router.onMessage(.heard(marks.latest), from: sink.server)
        run { client.text.hasSuffix("c49\r\n:50\r\n") && self.sink.submissions == 1 }
    }

    /// Inline commands go through the session one by one; arrays are queued together.
    func test_transactions_ofArrays_comeToWhatInlineOnesDo() throws {
        answerInAnyOrder()
        let lines = [
            "SET {t}a 1", "GET {t}a", "EXISTS {t}a {t}b", "DEL {t}b", "PING", "GET", "NOSUCH", "GET other", "SELECT 0", "MULTI",
            "EXISTS" + String(repeating: " {t}a", count: 70),
        ]
        var random = Random(seed: 39)
        for round in 0..<40 {
            let choices = round.isMultiple(of: 2) ? 5 : lines.count
            let body = (0..<Int.random(in: 0...40, using: &random)).map { _ in lines[Int.random(in: 0..<choices, using: &random)]
            }
            let transaction = ["MULTI"] + body + [round.isMultiple(of: 5) ? "DISCARD" : "EXEC"]
            let replies = try [transaction.map(array).joined(), transaction.joined(separator: "\r\n")].map { text in
                table = [:]
                return reply(to: text, from: try connect())
            }
            XCTAssertEqual(replies[0], replies[1], "\(transaction)")
            XCTAssertTrue(replies[0].hasPrefix("+OK"))
        }
    }

    func test_transactionsThatPublish_areSentTogether_andPublishInTheirOrder() throws {
        let (subscriber, client) = (try connect(), try connect())
        subscriber.send(array("SUBSCRIBE c"))
        run { subscriber.text.hasSuffix(":1\r\n") }
        let start = subscriber.text
        client.send(["a", "b", "c"].flatMap { ["MULTI", "SET \($0) 1", "PUBLISH c \($0)", "EXEC"] }.map(array).joined())
        run { self.sink.pending.count == 3 }
        for index in [2, 1] { sink.answer(at: index, with: outcome(sink.pending[index])) }
        run(turns: 20)
        XCTAssertEqual(subscriber.text, start, "the first write is not done")
        sink.answer(with: outcome(sink.pending[0]))
        run { subscriber.lineCount == 6 + 3 * 7 && client.lineCount == 3 * 6 }
        XCTAssertEqual(subscriber.text, start + ["a", "b", "c"].map { array("message c \($0)") }.joined())
    }
}

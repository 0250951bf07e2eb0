import TorcBase
import TorcModel
import TorcUV
import XCTest

@testable import TorcConnections
@testable import TorcServer

private func get(_ key: String) -> String { "{\"type\":\"GET\",\"key\":\"\(key)\"}\n" }

private func text(_ count: Int) -> [UInt8] { Array(repeating: UInt8(ascii: "v"), count: count) }

/// What a client cannot make a node do.
final class ClientsLimitsTests: ClientsTestCase {
    /// As most client libraries write a pipeline.
    func test_clientThatWritesAllBeforeItReads_isAnswered() throws {
        let value = text(8_192), count = 2_500
        sink.answerAtOnce = { _ in .found(entry(value)) }
        let client = try connect()
        client.reads = false
        for number in 0..<count { client.send(get("\(number)")) }
        run { self.sink.submissions == count }
        run(turns: 5)
        XCTAssertGreaterThan(clients.room.unreadBytes, 8 << 20)
        client.reads = true
        run { client.lineCount == count }
        XCTAssertEqual(try client.responses().map(\.key), (0..<count).map { Array("\($0)".utf8) })
        run { self.clients.room.unreadBytes == 0 }
    }

    func test_redisClientThatWritesAllBeforeItReads_isAnswered_alsoWithLargeValues() throws {
        let value = text(Limits.largeValueBytes), count = 200
        sink.answerAtOnce = { _ in .found(entry(value)) }
        let client = try connect()
        client.reads = false
        client.send(String(repeating: "*2\r\n$3\r\nGET\r\n$1\r\na\r\n*1\r\n$4\r\nPING\r\n", count: count))
        run { self.sink.submissions == count }
        client.reads = true
        let answer = Array("$\(value.count)\r\n".utf8) + value + Array("\r\n+PONG\r\n".utf8)
        run { client.received.count == count * answer.count }
        var all: [UInt8] = []
        for _ in 0..<count { all += answer }
        XCTAssertTrue(client.received == all)
    }

    /// Where there is little room: it reads as it writes, and is only slowed down.
    func test_clientThatReadsSlowly_getsAll_andNeverHasMoreThanItsRoom() throws {
        // The client shares the server's thread, so a stall counts as time in which it reads nothing.
        var limits = littleRoom
        limits.answerPatience = 1_500
        try serve(limits: limits)
        let value = text(4_096), count = 8_000
        sink.answerAtOnce = { _ in .found(entry(value)) }
        let client = try connect()
        for number in 0..<count { client.send(get("\(number)")) }
        var most = 0
        var lastRead = ContinuousClock.now
        run(within: .seconds(120)) {
            // A slow server would never get ahead of a client that reads by the clock alone.
            let isBehind = self.clients.room.isShort || self.sink.submissions == count
            client.reads = isBehind && ContinuousClock.now - lastRead >= .milliseconds(200)
            if client.reads { lastRead = ContinuousClock.now }
            most = max(most, self.clients.room.unreadBytes)
            return client.lineCount == count || client.isAtEnd
        }
        XCTAssertEqual(client.lineCount, count)
        XCTAssertGreaterThan(most, littleRoom.outputBytesMax / 2)
        XCTAssertLessThanOrEqual(most, littleRoom.outputBytesMax)
    }

    func test_clientThatReadsNothing_whereRoomIsShort_isClosed_andTheLogSaysWhy() throws {
        try serve(limits: littleRoom)
        sink.answerAtOnce = { _ in .found(entry(text(4_096))) }
        var warnings: [String] = []
        clients.onWarning = { warnings.append($0) }
        let silent = try connect(), other = try connect()
        silent.reads = false
        for number in 0..<8_000 { silent.send(get("\(number)")) }
        run { self.clients.room.isShort }
        other.send(get("a"))
        run { other.lineCount == 1 }
        run { self.clients.count == 1 }
        XCTAssertEqual(warnings.count, 1)
        XCTAssertTrue(warnings.first?.contains("(-output-buffer)") == true, "\(warnings)")
        XCTAssertEqual(clients.room.unreadBytes, 0)
        other.send(get("a"))
        run { other.lineCount == 2 }
    }

    private var littleRoom: ClientLimits {
        var limits = ClientLimits()
        limits.boundOutput(to: 4 << 20, of: 0)
        limits.answerPatience = 300
        return limits
    }

    /// They would wait for the disk longer than a request may.
    func test_largeRequests_areTakenUpAhead_onlySoMany() throws {
        var limits = ClientLimits()
        limits.requestBytesAhead = 1 << 20
        try serve(limits: limits)
        var most = 0
        sink.onTurnEnd = { [unowned self] in most = max(most, sink.pending.count) }
        let client = try connect()
        let set = Array("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$100000\r\n".utf8) + text(100_000) + Array("\r\n".utf8)
        for _ in 0..<100 { client.send(set) }
        var looks = 0
        run {
            looks += 1
            if looks % 50 == 0 { self.sink.answerAll { _ in .written(version: .zero, timestamp: Timestamp(milliseconds: 1)) } }
            return client.lineCount == 100
        }
        XCTAssertTrue((2...13).contains(most), "\(most)")
    }

    func test_nodeThatIsNearlyFull_slowsPipelinesDown_andStillServesEveryConnection() throws {
        try serve()
        sink.pendingMax = 10
        let (first, second) = (try connect(), try connect())
        for number in 0..<60 { first.send(get("\(number)")) }
        run { self.sink.isNearlyFull }
        run(turns: 20)
        let open = sink.pending.count
        XCTAssertLessThan(open, 30)
        for number in 0..<60 { second.send(get("\(number)")) }
        run { self.sink.pending.count > open }
        run(turns: 20)
        XCTAssertEqual(sink.pending.count, open + 1)
        sink.onTurnEnd = { [unowned self] in sink.answerAll() }
        run { first.lineCount == 60 && second.lineCount == 60 }
    }

    func test_answersAtOnce_farMoreThanTheLimitInOneRead_reachAClientThatReads() throws {
        try serve(limits: smallOutput)
        sink.valueAtOnce = { _, _, _ in .some(text(20_000)) }
        let client = try connect()
        for _ in 0..<1_000 { client.send(get("a")) }
        run { client.lineCount == 1_000 || client.isAtEnd }
        XCTAssertEqual(client.lineCount, 1_000)
    }

    func test_manyLargeAnswers_askedForAhead_reachAClientThatReads() throws {
        try serve(expectsLargeAnswers: true)
        let value = text(1_000_000)
        var openMax = 0
        sink.onTurnEnd = { [unowned self] in
            openMax = max(openMax, sink.pending.count)
            while !sink.pending.isEmpty { sink.answer(with: .found(entry(value))) }
        }
        let client = try connect()
        for _ in 0..<150 { client.send(get("a")) }
        run { client.lineCount == 150 || client.isAtEnd }
        XCTAssertEqual(client.lineCount, 150)
        XCTAssertLessThanOrEqual(openMax, 64)
    }

    func test_outputOverItsLimit_closes() throws {
        try serve(limits: smallOutput)
        let client = try connect()
        for _ in 0..<100 { client.send(get("a")) }
        client.reads = false
        run { self.sink.pending.count == 100 }
        let value = text(60_000)
        for _ in 0..<4 { sink.answer(at: 50, with: .found(entry(value))) }  // wait behind the first
        run(turns: 5)
        XCTAssertEqual(clients.count, 1)
        for _ in 0..<30 { sink.answer(at: 50, with: .found(entry(value))) }
        run { self.clients.count == 0 }
        sink.answerAll()
        client.reads = true
        run { client.isAtEnd }
        XCTAssertEqual(client.text, "")
    }

    func test_outputOverItsLimit_whileTheClientDoesNotRead_closes() throws {
        try serve(limits: smallOutput)
        let client = try connect()
        for _ in 0..<4_000 { client.send(get("a")) }
        client.reads = false
        run { self.sink.pending.count == 4_000 }
        let value = text(10_000)
        sink.onTurnEnd = { [unowned sink] in
            guard let sink, !sink.pending.isEmpty else { return }
            sink.answer(with: .found(entry(value)))
        }
        run { self.clients.count == 0 }
        XCTAssertGreaterThan(sink.pending.count, 0)
    }

    func test_outputUpToItsLimit_isNotClosed() throws {
        try serve(limits: smallOutput)
        let client = try connect()
        sink.answerAtOnce = { _ in .found(entry(text(100_000))) }
        for number in 1...50 {
            client.send(get("a"))
            run { client.lineCount == number }
        }
    }

    private var smallOutput: ClientLimits {
        var limits = ClientLimits()
        limits.outputBytesMax = 400 * 1024
        limits.outputBytesToPause = 100 * 1024
        return limits
    }

    func test_unfinishedRequests_tooManyBytes_theLongestSilentIsToldAndClosed() throws {
        var limits = ClientLimits()
        limits.inputBytesMax = 400 * 1024
        try serve(limits: limits)
        sink.answerAtOnce = { _ in .notFound }
        let small = try connect()
        small.send("*2\r\n$3\r\nGET\r\n$1")
        let half = String(repeating: "x", count: 150 * 1024)
        let silent = try ["{\"type\":\"SET\",\"key\":\"a\",\"value\":\"", "*2\r\n$3\r\nGET\r\n$200000\r\n"].map { begin in
            let client = try connect()
            let before = self.clients.inputBytes
            client.send(begin + half)
            run { self.clients.inputBytes >= before + begin.utf8.count + half.utf8.count }
            // The time of the loop has moved on.
            let read = loop.turnTime
            run { self.loop.turnTime > read }
            return client
        }
        for number in silent.indices {
            let next = try connect()
            next.send("*2\r\n$3\r\nGET\r\n$200000\r\n" + half)
            run { silent[number].isAtEnd }
            XCTAssertTrue(silent[number].text.contains("this node holds "), silent[number].text)
            XCTAssertLessThanOrEqual(clients.inputBytes, limits.inputBytesMax)
        }
        XCTAssertTrue(silent[1].text.hasPrefix("-ERR "), silent[1].text)
        small.send("\r\na\r\n")
        run { small.text == "$-1\r\n" || small.isAtEnd }
        XCTAssertEqual(small.text, "$-1\r\n")
    }

    func test_clients_oneTooMany_isToldAndClosed() throws {
        var limits = ClientLimits()
        limits.clientsMax = 3
        try serve(limits: limits)
        sink.answerAtOnce = { _ in .notFound }
        let all = try (0..<3).map { _ in try connect() }
        for client in all { client.send(get("a")) }
        run { all.allSatisfy { $0.lineCount == 1 } }

        let fourth = try connect()
        fourth.send(get("a"))
        run { fourth.isAtEnd }
        XCTAssertEqual(try fourth.responses().map(\.error), ["max number of clients reached: this node has 3"])
        XCTAssertEqual(sink.submissions, 3)

        all[1].sendEnd()
        run { self.clients.count == 2 }
        let fifth = try connect()
        fifth.send(get("a"))
        run { fifth.lineCount == 1 }
        XCTAssertEqual(try fifth.responses().map(\.error), ["key not found"])
    }

    func test_redisClient_isServed_inBothForms() throws {
        for request in ["*1\r\n$4\r\nPING\r\n", "PING\r\n"] {
            let client = try connect()
            client.send(request)
            run { client.text == "+PONG\r\n" }
            client.send("QUIT\r\n")
            run { client.isAtEnd }
            client.close()
        }
        run { self.clients.count == 0 }
    }
}

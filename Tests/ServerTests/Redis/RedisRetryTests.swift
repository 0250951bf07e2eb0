import TorcModel
import TorcRequests
import XCTest

@testable import TorcConnections
@testable import TorcRedisServer
@testable import TorcServer

/// No reply makes a client repeat a write that took effect, or go on in the wrong state.
final class RedisRetryTests: RedisTestCase {
    private let down = Outcome.unavailable("no majority")
    private let notDone = "-UNAVAILABLE no majority; nothing was done"
    private let tryAgain = "-TRYAGAIN unavailable: no majority"

    /// Every request for the slot of the key `dead` fails.
    private func failDeadSlot(with failure: Outcome) {
        sink.answerAtOnce = { [unowned self] in $0.slot == Slot(key: Array("dead".utf8)) ? failure : outcome($0) }
    }

    private func array(_ line: String) -> String {
        let words = line.split(separator: " ")
        return "*\(words.count)\r\n" + words.map { "$\($0.utf8.count)\r\n\($0)\r\n" }.joined()
    }

    /// Sends the commands in one piece, and reads as many lines.
    private func ask(_ commands: [String], lines: Int? = nil) throws -> [String] {
        let client = try connect()
        client.send(commands.map(array).joined())
        run { client.lineCount >= lines ?? commands.count || client.isAtEnd }
        return client.text.split(separator: "\r\n").map(String.init)
    }

    func test_failedCommand_getsTryAgain_onlyIfNothingFollowsIt() throws {
        failDeadSlot(with: down)
        for command in [
            "GET dead", "SET dead 1", "INCR dead", "APPEND dead x", "HSET dead f v", "MGET dead a", "DEL dead {dead}2",
            "WATCH dead",
            "EVAL return(1) 1 dead",
        ] {
            XCTAssertEqual(try ask([command]), [tryAgain], command)
            XCTAssertEqual(try ask([command, "SET a 1"]), [notDone, "+OK"], command)
            XCTAssertEqual(try ask(["SET a 1", command]), ["+OK", tryAgain], command)
        }
        XCTAssertEqual(try ask(["HSET dead f v", "HSET dead g v"]), [notDone, notDone])
    }

    func test_failedCommand_whoseFollowerIsAnsweredFirst_isNotRetryable() throws {
        let client = try connect()
        client.send(array("SET dead 1") + array("SET a 1"))
        run { self.sink.pending.count == 2 }
        sink.answer(at: 1, with: outcome(sink.pending[1]))
        sink.answer(with: .busy("too much"))
        run { client.lineCount == 2 }
        XCTAssertEqual(client.text, "-UNAVAILABLE busy: too much; nothing was done\r\n+OK\r\n")
    }

    func test_failedCommand_whosePipelineIsStillArriving_isNotRetryable() throws {
        let client = try connect()
        client.send(array("SET dead 1"))
        run { self.sink.pending.count == 1 }
        client.send("*3\r\n$3\r\nSE")
        client.pump()
        sink.answer(with: down)
        run { client.lineCount == 1 }
        XCTAssertEqual(client.text, notDone + "\r\n")
    }

    func test_pipelineOfDifferentScripts_doesNotWaitForEachInTurn() throws {
        let client = try connect()
        client.send(array("SELECT 1") + (1...5).map { array("EVAL return(\($0)) 1 key\($0)") }.joined())
        run { self.sink.pending.count == 5 }
        XCTAssertEqual(sink.pending.count, 5)
    }

    func test_push_waitsForAnEarlierWriteToAnotherSlot() throws {
        for between in [[], ["LREM queue 0 1"]] {
            let client = try connect()
            client.send((["HSET job data 1"] + between + ["LPUSH queue 1"]).map(array).joined())
            run { self.sink.pending.count > between.count }
            XCTAssertFalse(sink.pending.contains { $0.sendsPush })
            for _ in 0...between.count { sink.answer(with: Outcome(reply: Array(":1\r\n".utf8))) }
            run { !self.sink.pending.isEmpty }
            XCTAssertEqual(sink.pending.map(\.sendsPush), [true])
            sink.answer(with: Outcome(reply: Array(":1\r\n".utf8)))
        }
    }

    /// Nobody knows yet which slots they use.
    func test_pipelineOfNewScriptsInDatabase0_failsAtOnceBehindOneThatTimedOut() throws {
        let client = try connect()
        client.send((1...5).map { array("EVAL return(\($0)) 1 key\($0)") }.joined())
        run { self.sink.pending.count == 1 }
        let began = ContinuousClock.now
        run { ContinuousClock.now - began > .milliseconds(1_100) }
        XCTAssertEqual(sink.pending.count, 1)
        sink.answer(with: down)
        run { client.lineCount == 5 }
        XCTAssertEqual([client.lineCount, sink.pending.count], [5, 0])
    }

    func test_writeOfSeveralSlots_isRetryable_onlyIfItDidNothing() throws {
        sink.answerAtOnce = { [down] _ in down }
        XCTAssertEqual(try ask(["MSET dead 1 a 1"]), [tryAgain])
        XCTAssertEqual(try ask(["MULTI", "MSET dead 1 a 1", "EXEC"], lines: 3)[2], tryAgain)
        sink.answerAtOnce = { _ in .unknown("u") }
        XCTAssertTrue(try ask(["MSET dead 1 a 1"])[0].hasSuffix("; outcome unknown"))
    }

    func test_failedWatch_guardsTheTransactionThatWasSentWithIt() throws {
        sink.answerAtOnce = { [down] in
            guard case .procedure(let procedure) = $0.operation else { return down }
            return procedure.expectations.isEmpty ? .busy("unguarded") : .aborted(at: 0, .conflict(.nothing))
        }
        XCTAssertEqual(try ask(["WATCH a", "MULTI", "SET a 1", "EXEC"]), [notDone, "+OK", "+QUEUED", "*-1"])
    }

    func test_failedScriptLoad_closesAConnection_onlyBeforeItsFirstWrite() throws {
        sink.answerAtOnce = { [unowned self] in $0.slot == Space.scriptSlot ? down : outcome($0) }
        put(["a"])
        XCTAssertEqual(try ask(["SELECT 0", "SCRIPT LOAD return(1)", "PING"]), ["+OK", notDone])
        XCTAssertEqual(try ask(["DEL a", "SCRIPT LOAD return(1)", "PING"]), [":1", notDone, "+PONG"])
    }

    func test_retriedJSONWrite_atANodeInNoRing_hasAnUnknownOutcome() throws {
        let client = try connect()
        client.send(#"{"type":"GET","key":"a"}"# + "\n")
        run { self.sink.pending.count == 1 }
        sink.answer(with: .notFound)
        clients.access.follow(nil, isKnown: false, isLate: false)
        for isRetry in [false, true] {
            client.send(#"{"type":"SET","key":"a","value":"1","client":"c","seq":1,"retry":\#(isRetry)}"# + "\n")
        }
        run { client.lineCount == 3 }
        let early = "unavailable: this node is in no ring yet"
        XCTAssertEqual(try client.responses().dropFirst().map(\.error), [early, early + "; outcome unknown"])
    }

    func test_setupCommand_atANodeInNoRing_waitsForTheRing() throws {
        sink.answerAtOnce = { [unowned self] in outcome($0) }
        for command in ["SELECT 1", "READONLY", "MULTI", "SUBSCRIBE a", "CONFIG GET save", "CLIENT CONSISTENCY one", "AUTH a b"] {
            clients.access.follow(nil, isKnown: true, isLate: false)
            let client = try connect()
            XCTAssertEqual(reply(to: "ECHO a", from: client), "$1 a")
            clients.access.follow(nil, isKnown: false, isLate: false)
            XCTAssertEqual(reply(to: "CLIENT SETNAME n\r\nCLIENT SETINFO lib-name l", from: client), "+OK +OK")
            let before = client.received.count
            client.send(array(command))
            run { self.clients.connections.contains { $0.conversation.isBlocked } || client.received.count > before }
            clients.access.follow(nil, isKnown: true, isLate: false)
            run { client.received.count > before }
            let reply = String(decoding: client.received[before...], as: UTF8.self)
            XCTAssertTrue(command == "AUTH a b" ? reply.hasPrefix("-WRONGPASS") : !reply.hasPrefix("-"), "\(command): \(reply)")
        }
    }
}

extension TestSink.Submission {
    fileprivate var sendsPush: Bool {
        if case .procedure(let procedure) = operation {
            procedure.commands.contains { $0[0] == Array("LPUSH".utf8) }
        } else {
            false
        }
    }
}

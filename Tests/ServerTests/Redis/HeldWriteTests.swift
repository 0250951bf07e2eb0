import TorcModel
import XCTest

@testable import TorcConnections
@testable import TorcRedisServer
@testable import TorcServer

/// No route hands a write to the coordinator while a read is open.
final class HeldWriteTests: RedisTestCase {
    private func arrays(_ pipeline: String) -> String {
        pipeline.split(separator: ";").map { line in
            let words = line.split(separator: " ")
            return "*\(words.count)\r\n" + words.map { "$\($0.utf8.count)\r\n\($0)\r\n" }.joined()
        }.joined()
    }

    /// What is submitted before any answer, then what after those answers, and so on: `r` for a read, and `w` for a write.
    private func rounds(of text: String, in database: Int? = 0) throws -> String {
        let client = try connect()
        if let database { XCTAssertEqual(reply(to: "SELECT \(database)", from: client), "+OK") }
        client.send(text)
        run { !self.sink.pending.isEmpty }
        var rounds: [String] = []
        while true {
            run(turns: 5)
            run { !self.sink.pending.isEmpty || !self.clients.connections.contains { $0.conversation.isBlocked } }
            guard !sink.pending.isEmpty else { return rounds.joined(separator: " ") }
            rounds.append(sink.pending.map { $0.operation.isWrite ? "w" : "r" }.joined())
            sink.answerAll(outcome)
        }
    }

    func test_write_waitsForEveryOpenRead() throws {
        clients.pipelineOrder = .strict
        let pipelines = [
            "GET k; SET X 1", "GET k; DEL X", "STRLEN k; SET X 1", "STRLEN k; INCR X", "GET k; MULTI; INCR X; EXEC",
            "MULTI; GET k; EXEC; SET X 1", "EXISTS k k; DEL X X",
        ]
        for (layout, database) in [(DatabaseLayout.oneShard, 0), (.oneShard, 1), (.sharded, 1)] {
            clients.layout = layout
            for pipeline in pipelines {
                for (key, expected) in [("k", "r w"), ("other", "r w")] {
                    let text = pipeline.replacingOccurrences(of: " X", with: " \(key)")
                    let inline = text.replacingOccurrences(of: "; ", with: "\r\n") + "\r\n"
                    XCTAssertEqual(try rounds(of: arrays(text), in: database), expected, "\(text), \(layout), \(database)")
                    XCTAssertEqual(try rounds(of: inline, in: database), expected, "inline \(text), \(layout), \(database)")
                }
            }
        }
    }

    func test_write_waitsForAReadThatAwaitsItsConfirmation() throws {
        clients.layout = .oneShard
        sink.valueTogether = { _, _ in .some([1]) }
        let client = try connect()
        client.send(arrays("GET k"))
        run { !self.sink.groups.isEmpty }
        client.send(arrays("SET other 1; SET k 1"))
        run(turns: 20)
        XCTAssertEqual(sink.pending.count, 0)
        clients.confirm(try XCTUnwrap(sink.groups.keys.first))
        run { self.sink.pending.map(\.operation.isWrite) == [true] }
    }

    func test_writesBehindARead_goAsOneList() throws {
        clients.layout = .oneShard
        let removals = String(repeating: "HDEL h x;", count: 8)
        XCTAssertEqual(try rounds(of: arrays("GET k;" + removals)), "r w")
    }

    func test_pushes_waitForEarlierWritesOfOtherSlots_alsoAsAList() throws {
        XCTAssertEqual(try rounds(of: arrays("HSET a f 1; HSET b f 1; PING; RPUSH q 1; RPUSH q 2")), "ww w")
        XCTAssertEqual(try rounds(of: arrays("MULTI; HSET a f 1; EXEC; MULTI; INCR b; EXEC; MULTI; RPUSH q 1; EXEC")), "ww w")
    }

    func test_commandsThatGoInParts_keepTheOrderOfEachPart() throws {
        XCTAssertEqual(try rounds(of: arrays("MGET a b; SET b 1")), "rr w")
        XCTAssertEqual(try rounds(of: arrays("GET b; MULTI; MSET a 1 b 2; EXEC")), "r w")
    }

    func test_pairsOfAReadAndAWrite_goTogetherAfterTheFirstRead() throws {
        for layout in [DatabaseLayout.oneShard, .sharded] {
            clients.layout = layout
            XCTAssertEqual(try rounds(of: arrays(String(repeating: "GET k; SET k 1;", count: 8))), "r w")
            let long = try rounds(of: arrays(String(repeating: "GET k; SET k 1;", count: 100)))
            XCTAssertLessThanOrEqual(long.count { $0 == "w" }, 3, long)
        }
    }

    func test_jsonWrite_waitsForEveryOpenRead_orPerKeyForThoseOfItsKey() throws {
        let reads = [
            #"{"type":"GET","key":"k"}"#, #"{"type":"GET","key":"k","consistency":"all"}"#,
            #"{"type":"COMMAND","command":["STRLEN","k"]}"#,
        ]
        for read in reads {
            for (key, order, expected) in [("other", "strict", "r w"), ("k", "per-key", "r w"), ("other", "per-key", "rw")] {
                let read = read.dropLast() + #","pipeline_order":"\#(order)"}"#
                for write in [#""SET","key":"\#(key)","value":"1""#, #""COMMAND","command":["INCR","\#(key)"]"#] {
                    XCTAssertEqual(try rounds(of: "\(read)\n{\"type\":\(write)}\n", in: nil), expected, "\(read) \(write)")
                }
            }
        }
    }
}

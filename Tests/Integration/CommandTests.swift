import XCTest

/// `torc` as scripts use it: one command, or lines from a pipe.
final class CommandTests: IntegrationTestCase {
    private func torc(
        _ node: NodeProcess, _ arguments: [String], input: ChildProcess.Input = .nothing
    ) throws -> ChildProcess {
        try runClient(["-server", "127.0.0.1:\(node.port)"] + arguments, input: input)
    }

    func test_oneCommand_outputAndExitCode() throws {
        let node = try startLoneNode()
        let set = try torc(node, ["SET", "key", "a value"])
        XCTAssertEqual(set.exitCode, 0)
        XCTAssertEqual(set.output, "OK\n")
        let get = try torc(node, ["get", "key"])
        XCTAssertEqual(get.exitCode, 0)
        XCTAssertEqual(get.output, "a value\n")
        XCTAssertEqual(try torc(node, ["DELETE", "key"]).exitCode, 0)
        let missing = try torc(node, ["GET", "key"])
        XCTAssertEqual(missing.exitCode, 1)
        XCTAssertEqual(missing.output, "")
        XCTAssertTrue(missing.errors.contains("key not found"))
    }

    func test_wrongUse_isTwo() throws {
        let node = try startLoneNode()
        XCTAssertEqual(try torc(node, ["GET"]).exitCode, 2)
        XCTAssertEqual(try torc(node, ["NONSENSE", "key"]).exitCode, 2)
        XCTAssertEqual(try torc(node, ["GET", ""]).exitCode, 2)
        let flag = try runClient(["-no-such-flag"])
        XCTAssertEqual(flag.exitCode, 2)
        XCTAssertEqual(flag.errorLines.count, 1)
        XCTAssertEqual(try runClient(["-server", "nowhere", "GET", "key"]).exitCode, 2)
        XCTAssertEqual(try runClient(["-help"]).exitCode, 0)
    }

    func test_nobodyThere_isThree() throws {
        let port = try FreePorts.next(1)[0]
        let process = try runClient(["-server", "127.0.0.1:\(port)", "-timeout", "300ms", "GET", "key"])
        XCTAssertEqual(process.exitCode, 3)
        XCTAssertEqual(process.errorLines.count, 1, process.errors)
    }

    func test_noMajority_isThree() throws {
        let ring = try TestRing(2, in: self)
        ring.kill(1)
        let process = try torc(ring[0], ["SET", "key", "value"])
        XCTAssertEqual(process.exitCode, 3)
        XCTAssertTrue(process.errors.contains("no majority"), process.errors)
    }

    func test_pipe_runsLinesWithoutPrompts() throws {
        let node = try startLoneNode()
        let lines = "SET a 1\nSET b \"2 3\"\n\nGET a\nGET b\nDELETE a\nSTATUS\nEXIT\nGET never\n"
        let process = try torc(node, [], input: .pipe(lines))
        XCTAssertEqual(process.exitCode, 0)
        XCTAssertEqual(Array(process.outputLines.prefix(5)), ["OK", "OK", "1", "2 3", "OK"])
        XCTAssertFalse(process.output.contains(">"))
        XCTAssertEqual(process.errors, "")
    }

    func test_pipe_failures_setTheExitCode() throws {
        let node = try startLoneNode()
        let process = try torc(node, [], input: .pipe("GET missing\nSET a 1\n"))
        XCTAssertEqual(process.exitCode, 1)
        XCTAssertEqual(process.output, "OK\n")
        XCTAssertEqual(process.errors, "torc: line 1: key not found\n")
    }

    /// Saved by an editor on Windows: a mark first, two bytes a character, CRLF, quotes that it made curly.
    func test_pipe_fileAsPeopleSaveIt_isRead() throws {
        let node = try startLoneNode()
        let lines =
            "\u{FEFF}# what follows is for the test\r\n\r\nSET name \"Ada Lovelace\"\r\nGET name\r\nNONSENSE\r\nGET name\r\n"
        let file = "\(folder)/commands.txt"
        try Data(lines.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }).write(to: URL(fileURLWithPath: file))
        let process = try torc(node, [], input: .file(path: file))
        XCTAssertEqual(process.outputLines, ["OK", "Ada Lovelace", "Ada Lovelace"])
        XCTAssertEqual(process.errors, "torc: line 5: unknown command NONSENSE; HELP shows all\n")
        XCTAssertEqual(process.exitCode, 2)
    }

    func test_select_choosesTheDatabaseOfLaterLines_andEndsTheInputIfItIsRefused() throws {
        let node = try startLoneNode()
        let file = "\(folder)/select.txt"
        try Data("SET a 0\nselect 1\nSET a A\\B\nGET a\nSELECT 0\nGET a\nSELECT 256\nSET a 2\n".utf8)
            .write(to: URL(fileURLWithPath: file))
        let process = try torc(node, [], input: .file(path: file))
        XCTAssertEqual(process.outputLines, ["OK", "OK", "OK", "A\\B", "OK", "0"])
        XCTAssertEqual(process.errors, "torc: line 7: SELECT takes a database from 0 to 255\n")
        XCTAssertEqual(process.exitCode, 2)
    }

    func test_refusedMulti_endsTheInput() throws {
        let node = try startLoneNode()
        let file = "\(folder)/multi.txt"
        try Data("SET a 0\nmulti\nSET a 1\nDISCARD\n".utf8).write(to: URL(fileURLWithPath: file))
        let process = try torc(node, [], input: .file(path: file))
        XCTAssertEqual(process.outputLines, ["OK"])
        XCTAssertEqual(process.exitCode, 2)
    }

    /// What a script does between the restarts of two nodes.
    func test_statusWait_endsWhenAllIsThere_andSaysWhatIsNotWhenTimeIsUp() throws {
        let ring = try TestRing(3, in: self)
        XCTAssertEqual(try torc(ring[0], ["STATUS", "-wait", "settled", "-nodes", "3", "-timeout", "30s"]).exitCode, 0)
        let more = try torc(ring[0], ["STATUS", "-wait", "settled", "-nodes", "4", "-timeout", "100ms"])
        XCTAssertEqual(more.exitCode, 1)
        XCTAssertEqual(more.errors, "torc: not settled: the ring has 3 of 4 nodes\n")
        ring.kill(2)
        let process = try torc(ring[0], ["STATUS", "-wait", "settled", "-timeout", "500ms"])
        XCTAssertEqual(process.exitCode, 1)
        XCTAssertTrue(process.errors.hasPrefix("torc: not settled: "), process.errors)
        XCTAssertEqual(try torc(ring[0], ["STATUS"]).exitCode, 0)
        try ring.restart(2)
        XCTAssertEqual(try torc(ring[0], ["STATUS", "-wait", "settled", "-timeout", "60s"]).exitCode, 0)
    }

    func test_jsonStatus_isOneObjectWithAllFields() throws {
        let ring = try TestRing(2, in: self)
        let process = try torc(ring[0], ["-json", "status"])
        XCTAssertEqual(process.exitCode, 0)
        XCTAssertEqual(process.outputLines.count, 1)
        let object = try XCTUnwrap(
            JSONSerialization.jsonObject(with: Data(process.output.utf8)) as? [String: Any])
        XCTAssertEqual(Set(object.keys), ["ring", "nodes", "waiting", "warnings", "slots", "databases", "summary"])
        XCTAssertEqual(
            object["slots"] as? [String: Int],
            ["under_replicated": 16_384, "without_majority": 0, "copies_min": 2, "failures_tolerated": 0])
        let text = try torc(ring[0], ["status"]).output
        XCTAssertTrue(
            text.contains("warning: ring: 16384 slots have fewer than 3 copies (as few as 2): the ring has 2 nodes"), text)
        let nodes = try XCTUnwrap(object["nodes"] as? [[String: Any]])
        XCTAssertEqual(nodes.count, 2)
        let fields: Set = ["id", "addr", "zone", "status", "liveness", "targets", "holds", "keys", "bytes"]
        for node in nodes { XCTAssertTrue(fields.isSubset(of: Set(node.keys)), "\(node.keys)") }
        XCTAssertEqual(nodes.compactMap { $0["addr"] as? String }, ring.ports.map { "127.0.0.1:\($0)" })
        XCTAssertEqual((object["waiting"] as? [Any])?.count, 0)
    }

    func test_bytesThatAreNotText_goInAndOut() throws {
        let node = try startLoneNode()
        let set = try LineClient(port: node.port)
            .ask(#"{"type":"SET","key":"bytes","value":"AP8=","encoding":"base64"}"#)
        XCTAssertTrue(set.isSuccess)
        let process = try torc(node, ["-json", "GET", "bytes"])
        XCTAssertTrue(process.output.contains("\"AP8=\""), process.output)
    }
}

import XCTest

/// Nodes that have a copy of everything and no say (`-role reader`).
final class ReaderTests: IntegrationTestCase {
    /// A ring of three and a reader, the fourth.
    private func ring(_ flags: [String] = []) throws -> TestRing {
        let ring = try TestRing(3, in: self)
        try ring.add(["-role", "reader"] + flags).waitUntilReady()
        return ring
    }

    private func head(ofGet key: String, at node: NodeProcess) throws -> String {
        let client = try LineClient(port: node.port)
        try client.send("GET /kv/\(key)?consistency=one HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
        var answer: [UInt8] = []
        while let bytes = try client.receiveBytes(), !bytes.isEmpty { answer += bytes }
        return String(decoding: answer, as: UTF8.self)
    }

    func test_reader_answersFromItsCopy_andSaysHowFarItMayBeBehind() throws {
        let ring = try ring()
        try ring.client(0).setAll((0..<500).map { ("key-\($0)", "value-\($0)") })
        let reader = try ring.client(3)
        try poll(until: "the reader has every key", within: .seconds(20)) {
            try reader.getAll((0..<500).map { "key-\($0)" }, consistency: "one").count == 500
        }
        let status = try XCTUnwrap(reader.status().node("server4"))
        XCTAssertEqual(status.holds, 16_384)
        XCTAssertEqual(status.leads, 0)
        try poll(until: "the reader says how far it may be behind", within: .seconds(20)) {
            try head(ofGet: "key-1", at: ring[3]).contains("\r\nTorc-Lag: ")
        }
        XCTAssertFalse(try head(ofGet: "key-1", at: ring[0]).contains("Torc-Lag"))
        let wait = ["-server", "127.0.0.1:\(ring[0].port)", "STATUS", "-wait", "settled", "-nodes", "4", "-timeout", "20s"]
        XCTAssertEqual(try runClient(wait).exitCode, 0, "the reader counts")
        // What it does not decide it sends on.
        XCTAssertTrue(try reader.set("key-1", "new").isSuccess)
        XCTAssertEqual(try reader.get("key-1"), "new")
    }

    func test_reader_answersFromItsCopyOfACollection_whileNoMemberRuns() throws {
        let ring = try ring(["-max-lag", "120s"])
        func reply(to commands: String, at node: NodeProcess) throws -> String {
            let client = try LineClient(port: node.port)
            try client.send("\(commands)\r\nQUIT\r\n")
            var answer: [UInt8] = []
            while let bytes = try client.receiveBytes(), !bytes.isEmpty { answer += bytes }
            return String(decoding: answer, as: UTF8.self)
        }
        try poll(until: "the hash is written", within: .seconds(20)) { try reply(to: "HSET h f v", at: ring[0]).hasPrefix(":") }
        // A later write of the same slot shows how far the reader's copy is.
        XCTAssertTrue(try ring.client(0).set("{h}done", "yes").isSuccess)
        try poll(until: "the reader's copy has both", within: .seconds(20)) {
            let answer = try head(ofGet: "%7Bh%7Ddone", at: ring[3])
            return answer.contains("\r\nTorc-Lag: ") && answer.hasSuffix("yes")
        }
        for index in 0..<3 { ring[index].process.signal(SIGSTOP) }
        defer { for index in 0..<3 { ring[index].process.signal(SIGCONT) } }
        XCTAssertEqual(
            try reply(to: "READONLY\r\nHGETALL h", at: ring[3]), "+OK\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n+OK\r\n")
    }

    func test_reader_thatHearsNothing_answersNothingFromItsCopy() throws {
        let ring = try ring(["-max-lag", "1s"])
        XCTAssertTrue(try ring.client(0).set("key", "value").isSuccess)
        let reader = try ring.client(3)
        try poll(until: "the reader answers from its copy", within: .seconds(20)) {
            let answer = try reader.ask(LineClient.getRequest("key", consistency: "one"))
            return answer.isSuccess && answer.node == ring[3].id
        }
        for index in 0..<3 { ring[index].process.signal(SIGSTOP) }
        try poll(until: "the reader knows that it is behind", within: .seconds(20)) {
            let answer = try reader.ask(LineClient.getRequest("key", consistency: "one"))
            guard !answer.isSuccess else { return false }
            return answer.error?.contains("behind, more than its -max-lag of 1 s") == true
        }
        for index in 0..<3 { ring[index].process.signal(SIGCONT) }
        try poll(until: "the reader answers again", within: .seconds(20)) {
            (try? reader.get("key", consistency: "one")) == "value"
        }
    }

    func test_writes_doNotWaitForAReader_whichComesBackAndLeaves() throws {
        let ring = try ring()
        let load = WriteLoad(ports: Array(ring.ports.prefix(3)))
        try load.goOn(for: 50)
        ring[3].process.signal(SIGSTOP)
        try load.goOn(for: 200)
        ring.kill(3)
        try load.goOn(for: 50)
        try load.stop()
        XCTAssertEqual(load.records.flatMap(\.errors), [])

        ring.nodes[3].process.end()
        let port = ring[3].port
        let member = try startNode("server4", port: port, ["-join", "127.0.0.1:\(ring[0].port)"])
        XCTAssertEqual(try member.process.waitForExit(), 1)
        XCTAssertTrue(member.process.errors.contains("is that of a reader: start it with -role reader"), member.process.errors)

        let reader = try startNode("server4", port: port, ["-join", "127.0.0.1:\(ring[0].port)", "-role", "reader"])
        try reader.waitUntilReady()
        try poll(until: "the reader has what was written meanwhile", within: .seconds(20)) {
            try load.losses(readBy: LineClient(port: port), consistency: "one").isEmpty
        }
        reader.process.signal(SIGINT)
        XCTAssertEqual(try reader.process.waitForExit(within: .seconds(20)), 0)
        try ring.waitUntilSettled(without: [3])
    }

    func test_reader_withoutARing_saysWhatItNeeds() throws {
        let node = try runNode(["-data", dataPath("r"), "-addr", "127.0.0.1:0", "-role", "reader"])
        XCTAssertEqual(node.exitCode, 2)
        XCTAssertTrue(node.errors.contains("a reader needs a ring to read from: name one of its nodes with -join"), node.errors)
    }
}

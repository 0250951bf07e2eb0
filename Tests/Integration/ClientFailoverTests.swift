import XCTest

/// The client talks to the node that leads a key, and goes on with another one when a node fails.
final class ClientFailoverTests: IntegrationTestCase {
    func test_repl_itsNodeDies_goesOnWithANodeThatItLearnedOf() throws {
        let ring = try TestRing(3, in: self)
        let terminal = try Terminal()
        // It is told of one node only.
        let process = try start(
            Programs.client, ["-server", "127.0.0.1:\(ring[1].port)"], input: .terminal(path: terminal.path),
            environment: ["HOME": folder, "XDG_STATE_HOME": "", "TERM": "dumb"])
        try terminal.waitFor("> ")
        let before = try process.bytesRead()
        try terminal.type("SET key value\n")
        try terminal.waitFor("OK")
        // It asks for the other nodes by itself: an answer much longer than that to SET.
        try poll(until: "it has learned of the others") { try process.bytesRead() > before + 600 }
        ring.kill(1)
        try terminal.waitFor("> ")
        try terminal.type("GET key\n")
        try terminal.waitFor("value")
        try terminal.waitFor("> ")
        try terminal.type("SET key other\n")
        try terminal.waitFor("OK")
        try terminal.type("EXIT\n")
        XCTAssertEqual(try process.waitForExit(), 0)
        XCTAssertEqual(try ring.client(2).get("key"), "other")
    }

    private func startREPL(_ ring: TestRing, _ flags: [String] = []) throws -> Terminal {
        let terminal = try Terminal()
        _ = try start(
            Programs.client, ["-server", "127.0.0.1:\(ring[0].port)"] + flags, input: .terminal(path: terminal.path),
            environment: ["HOME": folder, "XDG_STATE_HOME": "", "TERM": "dumb"])
        try terminal.waitFor("> ")
        // Enough for each node to lead some.
        for number in 0..<30 {
            try terminal.type("SET key\(number) value\(number)\n")
            try terminal.waitFor("OK")
        }
        try poll(until: "each node has a connection of the client") {
            try ring.client(0).status().nodes.allSatisfy { $0.connections ?? 0 > 0 }
        }
        return terminal
    }

    func test_repl_leaderStops_goesOnWithItsSuccessor() throws {
        let ring = try TestRing(4, in: self)
        // Unless the others tell it of the successor, it waits for half of its timeout.
        let terminal = try startREPL(ring, ["-timeout", "1h"])
        let client = try ring.client(0)
        let number = try XCTUnwrap(
            (0..<30).first { try client.ask(LineClient.getRequest("key\($0)")).node == ring[2].id })
        ring[2].process.signal(SIGSTOP)
        try terminal.type("GET key\(number)\n")
        try terminal.waitFor("\nvalue\(number)")
        try terminal.type("SET key\(number) other\n")
        try terminal.waitFor("OK")
        ring[2].process.signal(SIGCONT)
    }

    func test_repl_leaderDies_itsKeysAreServed() throws {
        let ring = try TestRing(4, in: self)
        let terminal = try startREPL(ring)
        ring.kill(2)
        for number in 0..<30 {
            try terminal.type("GET key\(number)\n")
            try terminal.waitFor("\nvalue\(number)")
        }
    }

    func test_command_firstServerIsDead_usesTheSecond() throws {
        let node = try startLoneNode()
        let dead = try FreePorts.next(1)[0]
        let process = try runClient(["-server", "127.0.0.1:\(dead),127.0.0.1:\(node.port)", "SET", "key", "value"])
        XCTAssertEqual(process.exitCode, 0, process.errors)
    }
}

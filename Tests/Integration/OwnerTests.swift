import XCTest

/// All that an owner does with a ring, one after the other while clients write and nodes die.
final class OwnerTests: IntegrationTestCase {
    private func run(_ words: [String], at node: NodeProcess) throws {
        let client = try start(Programs.client, ["-server", "127.0.0.1:\(node.port)"] + words)
        // A backup waits for slots that change hands.
        _ = try client.waitForExit(within: .seconds(120))
        XCTAssertEqual(client.exitCode, 0, "\(words): \(client.errors)")
    }

    /// 3 → 5 → 3 nodes and copies, with a pin, a reader and backups on the way, and a node killed in each half.
    func test_owner_growsAndShrinksARing_underLoadAndKills_losingNothing() throws {
        let ring = try TestRing(3, in: self)
        let load = WriteLoad(ports: ring.ports)
        try load.goOn(for: 50)
        try ring.add(["-role", "reader"])
        for _ in 0..<2 { try ring.add() }
        for node in ring.nodes { try node.waitUntilReady() }
        try run(["REPLICAS", "5"], at: ring[4])
        try run(["MOVE", "load-0-0", "server5"], at: ring[0])
        let (full, changes) = ("\(folder)/full.torc", "\(folder)/changes.torc")
        try run(["backup", full], at: ring[1])
        try load.goOn(for: 50)

        ring.kill(2)
        var dead: Set = [ring[2].port]
        try load.goOn(for: 50, except: dead)
        try ring.restart(2)
        try ring[2].waitUntilReady()
        try ring.waitUntilSettled()
        let server5 = try XCTUnwrap(ring.client(0).status().node("server5"))
        XCTAssertEqual(server5.holds, RingStatus.slots)
        try run(["REPLICAS", "3"], at: ring[5])
        try run(["backup", changes, "-since", full], at: ring[4])
        ring.kill(1)
        dead.insert(ring[1].port)
        try load.goOn(for: 50, except: dead)
        try ring.restart(1)
        try ring[1].waitUntilReady()

        try run(["UNPIN", "load-0-0"], at: ring[0])
        for index in [4, 5] {
            ring[index].process.signal(SIGINT)
            XCTAssertEqual(try ring[index].process.waitForExit(within: .seconds(90)), 0)
        }
        try load.goOn(for: 50, except: dead)
        try load.stop()
        try ring.waitUntilSettled(without: [4, 5])

        XCTAssertEqual(load.records.flatMap(\.errors), [])
        for index in 0..<3 { XCTAssertEqual(try load.losses(readBy: ring.client(index)), []) }
        try poll(until: "the reader has everything", within: .seconds(20)) {
            try load.losses(readBy: ring.client(3), consistency: "one").isEmpty
        }
        let history = try runClient(["-server", "127.0.0.1:\(ring[0].port)", "HISTORY"])
        for words in ["joined as a reader", "have 5 copies", "have 3 copies"] {
            XCTAssertTrue(history.output.contains(words), history.output)
        }

        let other = try startNode("other", port: FreePorts.next(1)[0])
        try other.waitUntilReady()
        try run(["restore", full, changes], at: other)
        let keys = try LineClient(port: other.port).getAll((0..<10).map { "load-0-\($0)" })
        XCTAssertFalse(keys.isEmpty)
    }
}

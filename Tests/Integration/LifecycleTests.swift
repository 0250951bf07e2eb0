import XCTest

/// The life of a node in one ring. `scripts/test -all` also runs it on unoptimized programs, which take about ten times as long.
/// So the node takes only a small share. `RingChangeTests` and `CrashTests` check that no request fails meanwhile.
final class LifecycleTests: IntegrationTestCase {
    private let patience = Duration.seconds(300)
    private let light = ["-weight", "1"]

    func test_node_joinsForwardsIsKilledAndLeaves_noAcknowledgedWriteIsLost() throws {
        let ring = try TestRing(3, flags: ["-weight", "16", "-failover-after", "10s"], in: self, within: patience)
        let entries = (0..<1_000).map { (key: "key-\($0)", value: "value-\($0)") }
        try poll(until: "the keys are written", within: patience) {
            try ring.client(0).setAll(entries)
            return true
        }

        try ring.add(light).waitUntilReady(within: patience)
        try ring.waitUntilSettled(within: patience)
        let copies = try XCTUnwrap(ring.client(0).status().keys)
        XCTAssertEqual(copies.values.reduce(0, +), 3 * entries.count)
        // Its share is 1/49 of 3,000 copies.
        XCTAssertTrue((30...120).contains(copies["server4"] ?? 0), "\(copies)")

        let forwarder = try ring.client(3)
        let leaders = try entries.map { try forwarder.ask(LineClient.setRequest($0.key, "new")) }.filter(\.isSuccess).map(\.node)
        XCTAssertEqual(leaders.count, entries.count)
        XCTAssertEqual(Set(leaders), Set(ring.ids))

        let keys = entries.map(\.key)
        let load = WriteLoad(ports: [ring.ports[0], ring.ports[3]])
        try load.goOn()
        ring.kill(3)
        try load.goOn(except: [ring.ports[3]])
        try load.stop()
        try assertNothingIsLost(keys, load, ring[1])

        try ring.restart(3, light)
        try ring[3].waitUntilReady(within: patience)
        try ring.waitUntilSettled(within: patience)
        try assertNothingIsLost(keys, load, ring[3])

        ring[3].process.signal(SIGINT)
        XCTAssertEqual(try ring[3].process.waitForExit(within: patience), 0)
        try ring.waitUntilSettled(without: [3], within: patience)
        try assertNothingIsLost(keys, load, ring[2])
        XCTAssertEqual(Set(try XCTUnwrap(ring.client(0).status().keys).values).count, 1, "each node has every key again")
    }

    /// Repeats a read that fails, but not one that returns a wrong value.
    private func assertNothingIsLost(_ keys: [String], _ load: WriteLoad, _ node: NodeProcess, line: UInt = #line) throws {
        let losses = try poll("\(node.id) serves all keys", within: patience) { () -> [String]? in
            let client = try LineClient(port: node.port)
            let values = try client.getAll(keys)
            return try load.losses(readBy: client) + keys.filter { values[$0] != "new" }
        }
        XCTAssertEqual(losses, [], line: line)
    }
}

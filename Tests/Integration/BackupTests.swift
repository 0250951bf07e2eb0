import Foundation
import Synchronization
import XCTest

/// `torc backup` and `torc restore`, on real rings.
final class BackupTests: IntegrationTestCase {
    /// Writes groups of keys, each of one slot and in one step, round after round.
    private final class GroupLoad: Sendable {
        /// The last one is larger than a page of a copy.
        static let groups = (0..<11).map { group in (0..<12).map { "{group\(group)}\($0)" } }
        private static let large = 40_000

        private let state = Mutex((rounds: 0, isStopped: false, hasEnded: false))

        init(port: UInt16) {
            Thread { [self] in
                var client: LineClient?
                while !state.withLock({ $0.isStopped }) {
                    client = client ?? (try? LineClient(port: port))
                    let round = state.withLock { $0.rounds } + 1
                    // What fails while a node is missed is written again.
                    if (try? write(round, client)) == true { state.withLock { $0.rounds = round } } else { client = nil }
                }
                state.withLock { $0.hasEnded = true }
            }.start()
        }

        private func write(_ round: Int, _ client: LineClient?) throws -> Bool {
            guard let client else { return false }
            for (number, keys) in Self.groups.enumerated() {
                let value = "\(round) " + String(repeating: "x", count: number == Self.groups.count - 1 ? Self.large : 0)
                let words = ["MSET"] + keys.flatMap { [$0, value] }
                try client.send("*\(words.count)\r\n" + words.map { "$\($0.utf8.count)\r\n\($0)\r\n" }.joined())
                guard try client.receiveLine().hasPrefix("+OK") else { return false }
            }
            return true
        }

        /// Those that are acknowledged.
        var rounds: Int { state.withLock { $0.rounds } }

        func stop() throws {
            state.withLock { $0.isStopped = true }
            try poll(until: "the load has ended") { state.withLock { $0.hasEnded } }
        }
    }

    private func restore(_ files: String..., flags: [String] = [], to node: NodeProcess) throws -> ChildProcess {
        try runClient(["-server", "127.0.0.1:\(node.port)", "restore"] + files + flags)
    }

    private func checkGroups(at client: LineClient, since round: Int) throws {
        for group in GroupLoad.groups {
            let values = try client.getAll(group)
            XCTAssertEqual(values.count, group.count)
            XCTAssertEqual(Set(values.values).count, 1, "what one step wrote is there whole or not at all")
            XCTAssertGreaterThanOrEqual(values.values.first?.split(separator: " ").first.flatMap { Int($0) } ?? 0, round)
        }
    }

    private func startOther(_ id: String, _ flags: [String] = []) throws -> NodeProcess {
        let node = try startNode(id, port: FreePorts.next(1)[0], flags)
        try node.waitUntilReady()
        return node
    }

    func test_backup_whileWritesAndAKillGoOn_hasEachSlotOfOneMoment() throws {
        let ring = try TestRing(3, in: self)
        let client = try ring.client(0)
        let keys = (0..<1_000).map { "key-\($0)" }
        try client.setAll(keys.map { ($0, "value of \($0)") })
        let redis = try ring.client(1)
        try redis.send("SET passing 1 EX 5000\r\n")
        XCTAssertEqual(try redis.receiveLine(), "+OK\r")
        let load = GroupLoad(port: ring[0].port)
        defer { try? load.stop() }
        try poll(until: "rounds of writes") { load.rounds >= 3 }

        let acknowledged = load.rounds
        let file = "\(folder)/backup"
        let servers = ring.ports.prefix(2).map { "127.0.0.1:\($0)" }.joined(separator: ",")
        let backup = try start(Programs.client, ["-server", servers, "backup", file, "-rate", "300kB"])
        try poll(until: "the backup is under way") {
            (try FileManager.default.attributesOfItem(atPath: file + ".partial")[.size] as? Int ?? 0) > 0
        }
        ring.kill(2)
        XCTAssertEqual(try backup.waitForExit(within: .seconds(60)), 0, backup.errors)
        XCTAssertGreaterThan(load.rounds, acknowledged + 1, "nothing was written meanwhile: this tests nothing")
        try load.stop()

        let other = try startOther("other")
        let restored = try restore(file, to: other)
        XCTAssertEqual(restored.exitCode, 0, restored.errors)
        let copy = try LineClient(port: other.port)
        XCTAssertEqual(try copy.getAll(keys), Dictionary(uniqueKeysWithValues: keys.map { ($0, "value of \($0)") }))
        try checkGroups(at: copy, since: acknowledged)
        let times = try LineClient(port: other.port)
        try times.send("TTL passing\r\n")
        let left = try XCTUnwrap(Int(try times.receiveLine().dropFirst().dropLast()))
        XCTAssertTrue((4_000...5_000).contains(left), "\(left)")
    }

    /// Into a ring that sends clients to other nodes.
    func test_backups_thatGoOnFromEachOther_areTogetherTheRingOfTheLast() throws {
        let ring = try TestRing(3, in: self)
        let client = try ring.client(0)
        func write(_ numbers: Range<Int>, _ value: String) throws {
            try client.setAll(numbers.map { ("key-\($0)", "\(value) of \($0)") })
        }
        try write(0..<2_000, "first")
        let load = GroupLoad(port: ring[0].port)
        defer { try? load.stop() }
        try poll(until: "rounds of writes") { load.rounds >= 3 }
        let servers = ring.ports.prefix(2).map { "127.0.0.1:\($0)" }.joined(separator: ",")
        func back(up file: String, since older: String? = nil) throws -> ChildProcess {
            let flags = older.map { ["-since", "\(folder)/\($0)"] } ?? []
            return try start(
                Programs.client, ["-json", "-server", servers, "backup", "\(folder)/\(file)", "-rate", "300kB"] + flags)
        }
        XCTAssertEqual(try back(up: "whole").waitForExit(within: .seconds(60)), 0)

        try write(100..<130, "second")
        for number in 500..<520 { try client.delete("key-\(number)") }
        let acknowledged = load.rounds
        let second = try back(up: "second", since: "whole")
        try poll(until: "the backup is under way") {
            (try FileManager.default.attributesOfItem(atPath: "\(folder)/second.partial")[.size] as? Int ?? 0) > 0
        }
        ring.kill(2)
        XCTAssertEqual(try second.waitForExit(within: .seconds(60)), 0, second.errors)
        XCTAssertGreaterThan(load.rounds, acknowledged + 1, "nothing was written meanwhile: this tests nothing")
        try load.stop()
        try write(510..<512, "third")
        try client.delete("key-7")
        let third = try back(up: "third", since: "second")
        XCTAssertEqual(try third.waitForExit(within: .seconds(60)), 0, third.errors)

        let lone = try startOther("lone")
        XCTAssertEqual(try restore("\(folder)/whole", "\(folder)/second", to: lone).exitCode, 0)
        try checkGroups(at: try LineClient(port: lone.port), since: acknowledged)

        let first = try startOther("other1", ["-redis-cluster"])
        let other = try startOther("other2", ["-redis-cluster", "-join", "127.0.0.1:\(first.port)"])
        let early = try restore("\(folder)/whole", "\(folder)/third", to: other)
        XCTAssertEqual(early.exitCode, 2)
        XCTAssertTrue(early.errors.contains("only what changed since"), early.errors)
        let restored = try restore("\(folder)/whole", "\(folder)/second", "\(folder)/third", to: other)
        XCTAssertEqual(restored.exitCode, 0, restored.errors)
        let keys = (0..<2_000).map { "key-\($0)" } + GroupLoad.groups.flatMap { $0 }
        let there = try client.getAll(keys)
        XCTAssertEqual(there.count, keys.count - 19)
        XCTAssertEqual(try LineClient(port: first.port).getAll(keys), there)
        XCTAssertTrue(restored.output.contains("\(there.count) keys"), restored.output)
    }

    /// It does not try for a minute what cannot succeed, which would miss the deadline of `runClient`.
    func test_restore_whereThereIsNoRoom_saysSoAtOnce() throws {
        let node = try startLoneNode()
        let client = try LineClient(port: node.port)
        let value = String(repeating: "x", count: 100_000)
        // A node looks at its memory once in a tick: far more than comes in one.
        let requests = (0..<2_000).map { LineClient.setRequest("key-\($0)", value) }
        try client.pipeline(requests, window: 16) { XCTAssertTrue($1.isSuccess, $1.error ?? "") }
        let file = "\(folder)/backup"
        XCTAssertEqual(try runClient(["-server", "127.0.0.1:\(node.port)", "backup", file, "-rate", "0"]).exitCode, 0)
        let small = try startOther("small", ["-storage", "memory", "-memory", "20MB"])
        let restored = try restore(file, to: small)
        XCTAssertEqual(restored.exitCode, 3, restored.errors)
        XCTAssertTrue(restored.errors.contains("the ring may have a part of the keys"), restored.errors)
    }

    func test_restore_whereItMayNot_changesNothing() throws {
        let node = try startLoneNode()
        let client = try LineClient(port: node.port)
        try client.setAll([("a-1", "1"), ("a-2", "2"), ("b-1", "3")])
        let server = "127.0.0.1:\(node.port)"
        let file = "\(folder)/backup"
        XCTAssertEqual(try runClient(["-server", server, "backup", file]).exitCode, 0)
        try client.setAll([("a-1", "new"), ("b-1", "new")])

        let refused = try restore(file, to: node)
        XCTAssertEqual(refused.exitCode, 1)
        XCTAssertTrue(refused.errors.contains("has keys already, such as "), refused.errors)
        let whole = try XCTUnwrap(FileManager.default.contents(atPath: file))
        try whole.dropLast(40).write(to: URL(fileURLWithPath: "\(folder)/torn"))
        let torn = try restore("\(folder)/torn", flags: ["-prefix", "a"], to: node)
        XCTAssertEqual(torn.exitCode, 2)
        XCTAssertTrue(torn.errors.contains("not whole: it ends too early; nothing was restored"), torn.errors)
        XCTAssertEqual(try client.getAll(["a-1", "a-2", "b-1"]), ["a-1": "new", "a-2": "2", "b-1": "new"])

        XCTAssertEqual(try restore(file, flags: ["-prefix", "a-"], to: node).exitCode, 0)
        XCTAssertEqual(try client.getAll(["a-1", "a-2", "b-1"]), ["a-1": "1", "a-2": "2", "b-1": "new"])
    }
}

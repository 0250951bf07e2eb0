import Foundation
import XCTest

/// Data folders that are put back to an earlier state, and copies of folders whose node lives.
final class OldFolderTests: IntegrationTestCase {
    private let keys = (0..<300).map { "key-\($0)" }

    private func write(_ value: String, to ring: TestRing) throws {
        try ring.client(0).setAll(keys.map { ($0, value) })
    }

    /// The folder as it is at one moment; its node stands still meanwhile.
    private func copyFolder(of node: NodeProcess, to name: String) throws {
        node.process.suspend()
        defer { node.process.signal(SIGCONT) }
        try FileManager.default.copyItem(atPath: dataPath(node.id), toPath: dataPath(name))
    }

    private func putBack(_ name: String, to node: NodeProcess, only parts: [String]? = nil) throws {
        for part in try parts ?? FileManager.default.contentsOfDirectory(atPath: dataPath(name)) {
            let target = "\(dataPath(node.id))/\(part)"
            try FileManager.default.removeItem(atPath: target)
            try FileManager.default.copyItem(atPath: "\(dataPath(name))/\(part)", toPath: target)
        }
    }

    /// Reads every key through each node, from now on until all answer: no answer is ever old.
    private func assertReadsNothingOld(_ ring: TestRing, within limit: Duration) throws {
        let deadline = ContinuousClock.now + limit
        for index in ring.nodes.indices {
            var open = keys
            while !open.isEmpty {
                guard ContinuousClock.now < deadline else {
                    return XCTFail("\(open.count) keys cannot be read through \(ring[index].id) within \(limit)")
                }
                guard let client = try? ring.client(index) else {
                    pace(.milliseconds(20))
                    continue
                }
                var left: [String] = []
                for key in open {
                    // A node that comes back anew closes the connections that it had.
                    guard let answer = try? client.ask(LineClient.getRequest(key)) else {
                        left.append(key)
                        break
                    }
                    if answer.isSuccess {
                        XCTAssertEqual(String(decoding: answer.value ?? [], as: UTF8.self), "new", "\(ring[index].id): \(key)")
                    } else {
                        XCTAssertNotEqual(answer.error, "key not found")
                        left.append(key)
                        break
                    }
                }
                open = left.isEmpty ? [] : Array(open.drop { $0 != left[0] })
            }
        }
    }

    private func assertComesBackAnew(_ ring: TestRing) throws {
        try ring.restart(2)
        try assertReadsNothingOld(ring, within: .seconds(20))
        try ring[2].waitUntilReady()
        try ring.waitUntilSettled()
        let said = ring[2].process.errors
        XCTAssertTrue(said.contains("is an older copy of the one that the ring knows of server3"), said)
        for index in 0..<3 {
            XCTAssertEqual(Set(try ring.client(index).getAll(keys, consistency: "one").values), ["new"])
        }
    }

    /// A node reports how far its log is synced on each tick. It has had several by the time that these keys have expired.
    private func waitUntilServer3ReportsItsDisk(_ ring: TestRing) throws {
        let client = try ring.client(2)
        try client.set(keys[0], "new", consistency: "all")
        let requests = (0..<30).map { #"{"type":"SET","key":"brief-\#($0)","value":"v","ttl":0.2}"# }
        try client.pipeline(requests) { XCTAssertTrue($1.isSuccess, $1.error ?? "") }
        try poll(until: "all nodes have removed the expired keys", every: .milliseconds(100)) {
            try client.status().nodes.allSatisfy { $0.keys == keys.count }
        }
    }

    /// A snapshot of the machine, put back after a crash.
    func test_folderOfTheSameStart_putBackAfterAKill_showsNothingOld() throws {
        let ring = try TestRing(3, in: self)
        try write("old", to: ring)
        try copyFolder(of: ring[2], to: "backup")
        try write("new", to: ring)
        try waitUntilServer3ReportsItsDisk(ring)
        ring.kill(2)
        try putBack("backup", to: ring[2])
        try assertComesBackAnew(ring)
    }

    /// A backup that was made while the node was stopped.
    func test_folderOfAnEarlierStart_putBack_showsNothingOld() throws {
        let ring = try TestRing(3, in: self)
        try write("old", to: ring)
        ring[2].process.signal(SIGTERM)
        XCTAssertEqual(try ring[2].process.waitForExit(), 0)
        try copyFolder(of: ring[2], to: "backup")
        try ring.restart(2)
        try ring[2].waitUntilReady()
        try write("new", to: ring)
        ring[2].process.signal(SIGTERM)
        XCTAssertEqual(try ring[2].process.waitForExit(), 0)
        try putBack("backup", to: ring[2])
        try assertComesBackAnew(ring)
    }

    func test_oldStoreUnderANewIdentityFile_showsNothingOld() throws {
        let ring = try TestRing(3, in: self)
        try write("old", to: ring)
        ring.kill(2)
        try copyFolder(of: ring[2], to: "backup")
        for _ in 0..<2 {
            try ring.restart(2)
            try ring[2].waitUntilReady()
            try write("new", to: ring)
            ring.kill(2)
        }
        try putBack("backup", to: ring[2], only: ["db", "log"])
        try assertComesBackAnew(ring)
    }

    func test_allFoldersPutBack_theRingGoesOnFromThere() throws {
        let ring = try TestRing(3, in: self)
        try write("old", to: ring)
        for node in ring.nodes { try copyFolder(of: node, to: "backup-\(node.id)") }
        try write("new", to: ring)
        for index in 0..<3 { ring.kill(index) }
        for node in ring.nodes { try putBack("backup-\(node.id)", to: node) }
        for index in 0..<3 { try ring.restart(index) }
        for node in ring.nodes { try node.waitUntilReady() }
        try ring.waitUntilSettled()
        XCTAssertEqual(Set(try ring.client(1).getAll(keys).values), ["old"])
        for node in ring.nodes { XCTAssertFalse(node.process.errors.contains("older copy")) }
    }

    func test_copyBesideTheLivingNode_isRefused_andTheNodeGoesOn() throws {
        let ring = try TestRing(3, in: self)
        try write("new", to: ring)
        try copyFolder(of: ring[2], to: "copy")
        for join in [[], ["-join", "127.0.0.1:\(ring[2].port)"]] {
            let copy = try startNode("server3", port: FreePorts.next(1)[0], join, data: dataPath("copy"))
            XCTAssertEqual(try copy.process.waitForExit(within: .seconds(10)), 1)
            let said = copy.process.errors
            XCTAssertTrue(said.contains("server3, which lives at 127.0.0.1:\(ring[2].port) and goes on"), said)
            XCTAssertTrue(said.contains("start it with an empty -data folder and another -id"), said)
        }
        XCTAssertTrue(ring[2].process.isRunning)
        try ring.waitUntilSettled()
        XCTAssertEqual(Set(try ring.client(2).getAll(keys).values), ["new"])
        XCTAssertEqual(try ring.client(0).status().node("server3")?.addr, "127.0.0.1:\(ring[2].port)")
    }
}

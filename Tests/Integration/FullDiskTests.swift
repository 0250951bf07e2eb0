import TorcTestRandom
import XCTest

/// A disk without room. It takes a small file system in memory, which only root can mount.
final class FullDiskTests: IntegrationTestCase {
    private var mountPoint: String?
    /// RocksDB compresses what it can.
    private let value = String(
        (0..<100_000).map { _ in "abcdefghijklmnopqrstuvwxyzABCDEF0123456789".randomElement(using: &testRandom) ?? "a" })

    override func tearDownWithError() throws {
        let mountPoint = mountPoint
        self.mountPoint = nil
        if let mountPoint {
            endProcesses()
            umount(mountPoint)
        }
        try super.tearDownWithError()
    }

    private func mountDisk(at path: String, megabytes: Int) throws {
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        guard mount("none", path, "tmpfs", 0, "size=\(megabytes)m") == 0 else {
            throw XCTSkip("cannot mount a small disk: \(String(cString: strerror(errno)))")
        }
        mountPoint = path
    }

    /// Sets key-0, key-1, … until one is refused.
    /// - Returns: how many were written, and the error.
    private func fill(through client: LineClient, from first: Int = 0) throws -> (count: Int, error: String) {
        for number in first..<10_000 {
            let answer = try client.ask(LineClient.setRequest("key-\(number)", value))
            if !answer.isSuccess { return (number, answer.error ?? "?") }
        }
        throw LineClient.Failure(description: "the disk has room for everything")
    }

    func test_diskThatClientsFill_takesNoMore_andTheNodeGoesOn() throws {
        let path = "\(folder)/disk"
        try mountDisk(at: path, megabytes: 512)
        let node = try startNode("server1", port: FreePorts.next(1)[0], data: "\(path)/data")
        try node.waitUntilReady()
        var client = try LineClient(port: node.port)
        var (count, error) = try fill(through: client)
        XCTAssertEqual(error, "refused: server1 has no room for more data on its disk: free space there, or delete keys")
        XCTAssertGreaterThan(count, 1_500, "what it needs itself stays free, no more")
        XCTAssertEqual(try client.get("key-0"), value)

        // It may have given room back meanwhile, and starts again where there is none.
        count = try fill(through: client, from: count).count
        node.process.signal(SIGTERM)
        XCTAssertEqual(try node.process.waitForExit(), 0)
        let again = try startNode("server1", port: node.port, data: "\(path)/data")
        try again.waitUntilReady()
        client = try LineClient(port: node.port)
        count = try fill(through: client, from: count).count
        for number in 0..<count { XCTAssertEqual(try client.get("key-\(number)"), value) }

        for number in 0..<(count - 10) { try client.delete("key-\(number)") }
        try poll(until: "there is room again", within: .seconds(60)) {
            try client.ask(LineClient.setRequest("more", value)).isSuccess
        }
        for number in (count - 10)..<count { XCTAssertEqual(try client.get("key-\(number)"), value) }
    }

    func test_memberWithAFullDisk_isLeftOut_andDeletesFreeIt() throws {
        try mountDisk(at: dataPath("server2"), megabytes: 512)
        let ring = try TestRing(3, in: self)
        let client = try ring.client(0)
        let count = 6_000
        for number in 0..<count { try client.set("key-\(number)", value) }
        try ring[1].waitUntilItSays("takes no more data: server2 has no room for more data on its disk")
        try ring[1].waitUntilItSays("it is degraded, because it is out of space")

        for number in 10..<count { try client.delete("key-\(number)") }
        // While it filled up, it may have found room for a moment.
        var lines: [Substring] { ring[1].process.errors.split(separator: "\n") }
        do {
            try poll(until: "it has room for good", within: .seconds(60)) {
                lines.last { $0.contains("degraded") }?.contains("this node is no longer degraded") == true
            }
        } catch {
            let free = try FileManager.default.attributesOfFileSystem(forPath: dataPath("server2"))[.systemFreeSize]
            return XCTFail("\(error); free bytes: \(free ?? "?"); its log ends with: \(lines.suffix(8).joined(separator: " | "))")
        }
        ring.kill(2)
        try poll(until: "it has caught up", within: .seconds(60)) {
            try client.ask(LineClient.setRequest("more", "value")).isSuccess
        }
        for number in 0..<10 { XCTAssertEqual(try client.get("key-\(number)"), value) }
    }

    /// Of what others write nobody tells the node, nor can it stop them.
    func test_diskThatOthersFill_writesAreNotAcknowledged_andTheNodeSaysSo() throws {
        let path = "\(folder)/disk"
        try mountDisk(at: path, megabytes: 100)
        let node = try startNode("server1", port: FreePorts.next(1)[0], data: "\(path)/data")
        try node.waitUntilReady()
        let client = try LineClient(port: node.port)
        for number in 0..<20 { try client.set("key-\(number)", value) }
        fillWithOthers(at: "\(path)/others")
        do {
            // What is not refused finds no room.
            while node.process.isRunning { try client.delete("key-0") }
        } catch is LineClient.Failure {}
        try node.waitUntilItSays("No space left")
        XCTAssertEqual(try node.process.waitForExit(), 1)

        XCTAssertEqual(unlink("\(path)/others"), 0)
        let again = try startNode("server1", port: node.port, data: "\(path)/data")
        try again.waitUntilReady()
        let reader = try LineClient(port: node.port)
        for number in 1..<20 { XCTAssertEqual(try reader.get("key-\(number)"), value) }
    }

    private func fillWithOthers(at path: String) {
        let file = open(path, O_WRONLY | O_CREAT, 0o600)
        defer { close(file) }
        var bytes = [UInt8](repeating: 1, count: 1 << 20)
        while !bytes.isEmpty {
            if write(file, bytes, bytes.count) < bytes.count { bytes.removeLast((bytes.count + 1) / 2) }
        }
    }
}

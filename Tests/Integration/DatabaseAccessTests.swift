import Foundation
import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests
import XCTest

/// Databases 1 to 255 by JSON, HTTP and `torc`, and in backups.
final class DatabaseAccessTests: IntegrationTestCase {
    private typealias Content = [[UInt8]: [UInt8]]

    private let longest = [UInt8](repeating: 0xFF, count: Limits.keyBytesMax)

    @discardableResult
    private func http(_ node: NodeProcess, _ line: String, _ body: [UInt8] = [], status: Int = 200) throws -> [UInt8] {
        let client = try LineClient(port: node.port)
        try client.send("\(line) HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: \(body.count)\r\n\r\n")
        try client.send(body)
        var answer: [UInt8] = []
        while let more = try client.receiveBytes() { answer += more }
        XCTAssertTrue(answer.starts(with: "HTTP/1.1 \(status)".utf8), String(decoding: answer.prefix(500), as: UTF8.self))
        return Array(answer[try XCTUnwrap(answer.firstRange(of: Array("\r\n\r\n".utf8))).upperBound...])
    }

    private func object(_ node: NodeProcess, _ target: String) throws -> [String: Any] {
        try XCTUnwrap(JSONSerialization.jsonObject(with: Data(try http(node, "GET \(target)"))) as? [String: Any])
    }

    @discardableResult
    private func torc(_ node: NodeProcess, _ words: String, code: Int32 = 0) throws -> String {
        let process = try runClient(["-server", "127.0.0.1:\(node.port)"] + words.split(separator: " ").map(String.init))
        XCTAssertEqual(process.exitCode, code, process.errors)
        return process.output + process.errors
    }

    private func slot(_ database: UInt8) -> Slot { Database(number: database).slot(of: []) }

    private func put(_ content: Content, _ space: Space, _ slot: Slot, _ node: NodeProcess, status: Int = 204) throws {
        var run = EntryRun()
        for (key, value) in content {
            let entry = Entry(value: value, version: .zero, timestamp: Timestamp(milliseconds: 1), expiry: nil)
            run.append(KeyedEntry(key: space.name(of: key, in: slot), entry: entry))
        }
        var writer = ByteWriter()
        writer.write(run)
        try http(node, "POST /cluster/entries?slot=\(slot.index)", writer.bytes, status: status)
    }

    private func content(_ space: Space, _ slot: Slot, _ node: NodeProcess) throws -> Content {
        var content: Content = [:]
        var after: [UInt8]?
        while true {
            var reader = ByteReader(
                try http(node, "GET " + HTTPSlotsRequest(slots: slot.index...slot.index, after: after).target))
            let page: SlotPiece = try reader.read()
            for item in page.entries.entries where Space(of: item.key, in: slot) == space {
                content[Array(item.key.dropFirst(Space.prefixBytes))] = item.entry.value
            }
            if page.isLast { return content }
            after = page.end
        }
    }

    func test_keysOfADatabase_areTheSameAtEveryNodeAndInEveryProtocol() throws {
        let ring = try TestRing(3, in: self)
        try torc(ring[0], "-database 1 MSET a 1 b 2 b1 3 b2 4 b3 5 c 6")
        try http(ring[1], "PUT /kv/a?database=2", [55], status: 201)
        for index in 0..<3 {
            let node = ring[index]
            XCTAssertEqual(try http(node, "GET /kv/a?database=1"), [49])
            XCTAssertEqual(try torc(node, "-database 2 GET a"), "7\n")
            try http(node, "GET /kv/a", status: 404)
            let client = try ring.client(index)
            let written = try client.ask(#"{"type":"INCR","key":"c","database":1,"seen":""}"#)
            let seen = try XCTUnwrap(written.seen)
            XCTAssertEqual(SeenVersions(text: seen)?.floor(of: slot(1)).description, written.version)
            let read = try client.ask(
                #"{"type":"GET","key":"c","database":1,"consistency":"one","seen":"\#(String(decoding: seen, as: UTF8.self))"}"#)
            XCTAssertEqual(read.value, Array("\(7 + index)".utf8))

            let first = try object(node, "/kv?database=1&prefix=b&limit=2")
            let cursor = try XCTUnwrap(first["cursor"] as? String)
            let second = try object(node, "/kv?database=1&prefix=b&limit=2&cursor=\(cursor)")
            XCTAssertEqual([first, second].map { $0["keys"] as? [String] }, [["b", "b1"], ["b2", "b3"]])
            XCTAssertNil(second["cursor"] as? String)
            try http(node, "GET /kv?database=2&cursor=\(cursor)", status: 400)
        }
        XCTAssertEqual(try object(ring[0], "/kv")["keys"] as? [String], [])
        try http(ring[0], "GET /kv/a?database=256", status: 400)
        try poll(until: "all members tell their version") {
            let members = try object(ring[0], "/cluster/explain?key=a&database=1")["members"] as? [[String: Any]]
            return members?.compactMap { $0["version"] as? String }.count == 3
        }
    }

    func test_backups_bringEachEntryBackToItsPlace() throws {
        let node = try startLoneNode()
        // Pages end at the empty key and at the longest.
        let page = [UInt8](repeating: 1, count: Limits.chunkBytesMax)
        var first: Content = [[]: page, [97]: [1], [98]: [2], longest: page, [1] + longest.dropFirst(): page]
        let last: Content = [[97]: [3], longest: [UInt8](repeating: 4, count: Limits.formerValueBytesMax + 1)]
        let scripts = [Array("e0e1f9fabfc9d4800c877a703b823ac0578ff8db".utf8): Array("return 1".utf8)]
        try put(first, .database, slot(1), node)
        try put(last, .database, slot(255), node)
        try put(scripts, .scripts, Space.scriptSlot, node)
        try put(scripts, .scripts, slot(1), node, status: 400)
        try put(scripts, .replies, slot(1), node, status: 400)
        // A key of database 0 with the very bytes that name `a` in the others, and one in the slot of database 1.
        let plain = ["%7B%FF%7D%01a", "db1"]
        for key in plain { try http(node, "PUT /kv/\(key)", [5], status: 201) }
        XCTAssertTrue(try torc(node, "backup \(folder)/whole -rate 0").hasPrefix("9 keys and 1 script,"))
        try torc(node, "-database 1 DELETE b")
        try put([longest: [6]], .database, slot(1), node)
        (first[[98]], first[longest]) = (nil, [6])
        try torc(node, "backup \(folder)/newer -since \(folder)/whole")

        let other = try startNode("other", port: FreePorts.next(1)[0], [])
        try other.waitUntilReady()
        let restore = "restore \(folder)/whole \(folder)/newer"
        XCTAssertTrue(try torc(other, restore + " -prefix a").hasPrefix("2 keys and 1 script,"))
        try torc(other, "-database 1 DELETE a")
        XCTAssertTrue(try torc(other, restore, code: 1).contains("a in database 255"))
        try torc(other, "-database 255 DELETE a")
        XCTAssertTrue(try torc(other, restore).hasPrefix("8 keys and 1 script,"))
        XCTAssertTrue(try content(.database, slot(1), other) == first)
        XCTAssertTrue(try content(.database, slot(255), other) == last)
        XCTAssertEqual(try content(.scripts, Space.scriptSlot, other), scripts)
        for key in plain { XCTAssertEqual(try http(other, "GET /kv/\(key)"), [5]) }
        XCTAssertTrue(try torc(other, "-database 255 \(restore) -prefix a").hasPrefix("1 key "))
    }
}

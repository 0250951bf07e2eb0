import TorcClient
import TorcModel
import TorcProtocol
import XCTest

/// Collections by JSON, HTTP, `TorcClient` and `torc`, on real nodes.
final class CollectionAccessTests: IntegrationTestCase {
    /// XCTest's own takes nothing that is awaited.
    private func same<Value: Equatable>(_ value: Value, _ expected: Value, line: UInt = #line) {
        XCTAssertEqual(value, expected, line: line)
    }

    private func all<Element>(_ scan: TorcScan<Element>) async throws -> [Element] {
        try await scan.reduce(into: []) { $0.append($1) }
    }

    private func code<Value>(of call: () async throws -> Value) async -> TorcError.Code? {
        do { _ = try await call() } catch { return (error as? TorcError)?.code }
        return nil
    }

    private func waitUntil(_ count: Int, waitAt node: NodeProcess) async throws {
        for _ in 0..<2_000 {
            if String(decoding: try node.http("GET /metrics"), as: UTF8.self).contains("\ntorc_connections_waiting \(count)\n") {
                return
            }
            try await Task.sleep(for: .milliseconds(5))
        }
        throw TimedOut(description: "\(count) clients wait")
    }

    func test_handles_readWhatTheyWrote() async throws {
        let ring = try TorcClient(servers: [try startLoneNode().address], options: ClientOptions(database: 2))
        let (hash, numbers) = (ring.hash("h", of: [UInt8].self), Array(0..<700))
        let fields = Dictionary(uniqueKeysWithValues: numbers.map { ("é\($0)", [UInt8($0 % 256)]) })
        same(try await hash.set(fields), 700)
        same(try await hash.set("é1", [], onlyIfAbsent: true), false)
        same(try await [hash.all(), Dictionary(uniqueKeysWithValues: all(hash.scan()))], [fields, fields])
        same(try await [hash.get("é255"), hash.get("none")], [[255], nil])
        same(try await [hash.increment("n", by: -2), hash.remove(["n"]), hash.remove([]), hash.count()], [-2, 1, 0, 700])
        same(await code { try await ring.get("h") }, .refused)
        same(await code { try await ring.compareAndSet("h", expect: .absent, []) }, .refused)
        same(await code { try await ring.list("h").count() }, .refused)

        let list = ring.list("l", of: Int.self)
        same(try await [list.append(numbers), list.prepend([-2, -1])], [700, 702])
        same(try await all(list.scan()), [-2, -1] + numbers)
        same(
            try await [list.popFirst(), list.popLast(waiting: .forever), list.moveFirst(to: "m"), list.remove(1)],
            [-2, 699, -1, 1])
        try await list.keep(from: 0, through: 2)
        try await list.set(-1, 9)
        same(try await list.range(), [0, 2, 9])

        let set = ring.members("s", of: Int.self)
        same(try await [set.insert(numbers), set.remove([690])], [700, 1])
        same(try await all(set.scan(matching: "69?")).sorted(), Array(691...699))
        same(try await set.contains(set.pop() ?? 1), false)

        let scores = ring.sortedSet("z")
        try await scores.insert([("a", 0.1), ("b", 2), ("c", .infinity)])
        same(try await scores.range(descending: true).map(\.score), [.infinity, 2, 0.1])
        same(try await scores.range(scores: 1 ... .infinity, limit: 1).map(\.member), ["b"])
        same(try await all(scores.scan()).map(\.score).sorted(), [0.1, 2, .infinity])
        same(
            try await [scores.popMin()?.score, scores.popMax(waiting: .forever)?.score, scores.increment("b")],
            [0.1, .infinity, 3])

        let stream = ring.stream("x")
        same(try await [stream.createGroup("g"), stream.createGroup("g")], [true, false])
        let ids = try await [stream.append(["n": "1"]), stream.append(["n": "2"], keeping: 5)]
        same(try await all(stream.scan(after: ids[0])).map(\.fields), [["n": "2"]])
        same(try await stream.read(group: "g", consumer: "a", count: 5, waiting: .forever).map(\.id), ids)
        same(try await stream.acknowledge([ids[0]], group: "g"), 1)
        same(try await all(stream.claim(group: "g", consumer: "b", idleFor: .zero)).map(\.id), [ids[1]])
    }

    func test_waitingPop_holdsUpNobody_andLosesNothingWhenCancelled() async throws {
        let node = try startLoneNode()
        let ring = try TorcClient(servers: [node.address])
        let list = ring.list("jobs", of: Int.self)
        same(try await list.popFirst(waiting: .upTo(.zero)), nil)
        for round in 0..<20 {
            let pop = Task { try await list.popFirst(waiting: .forever) }
            if round % 4 > 0 { try await waitUntil(1, waitAt: node) }
            async let pushed = list.append(round % 3 == 0 ? [] : [round])
            if round % 2 == 0 { _ = try await pushed }
            pop.cancel()
            _ = try await pushed
            same(try await [pop.value, list.popFirst()].compactMap { $0 }, round % 3 == 0 ? [] : [round])
        }
        let pop = Task { try await list.popFirst(waiting: .forever) }
        try await waitUntil(1, waitAt: node)
        ring.close()
        same(await code { try await pop.value }, .outcomeUnknown)
        try await waitUntil(0, waitAt: node)
    }

    func test_subscriptionAndFollower_theirNodeStops_goOnWithAnother() async throws {
        let nodes = try TestRing(3, in: self)
        let ring = try TorcClient(servers: [nodes[0].address], options: ClientOptions(timeout: .seconds(2)))
        let other = try TorcClient(servers: [nodes[1].address], options: ClientOptions(timeout: .seconds(20)))
        var news = try await ring.subscribe(to: ["news"], patterns: ["a*"]).makeAsyncIterator()
        let long = [UInt8](repeating: 0xFF, count: 200_000)
        same(try await ring.publish(long, to: "news"), 1)
        same(try await news.next().map { $0.bytes == long && !$0.followsGap }, true)
        let follower = Task { try await ring.stream("events").follow().first { _ in true }?.id }
        let pop = Task { try await ring.list("jobs").popFirst(waiting: .forever) }
        try await waitUntil(2, waitAt: nodes[0])
        nodes[0].process.signal(SIGSTOP)
        same(await code { try await pop.value }, .outcomeUnknown)
        nodes.kill(0)
        same(try await other.stream("events").append(["a": "b"]), try await follower.value)
        let publisher = Task { while !Task.isCancelled { try await other.publish("again", to: "ab") } }
        defer { publisher.cancel() }
        same(try await news.next().map { $0.pattern == "a*" && $0.followsGap }, true)
        same(try await news.next()?.followsGap, false)
    }

    func test_jsonAndHTTP_waitInOrder_andNoLongerThanTheirClient() async throws {
        let node = try startLoneNode()
        let pop = #"["BLPOP","q",0]"#
        for header in ["", "Connection: close\r\n"] {
            let client = try LineClient(port: node.port)
            try client.send("POST /command HTTP/1.1\r\nHost: localhost\r\n\(header)Content-Length: \(pop.count)\r\n\r\n\(pop)")
            try await waitUntil(1, waitAt: node)
            client.finishSending()
            same(try client.receiveLine(), "HTTP/1.1 200 OK\r")
        }
        let client = try LineClient(port: node.port)
        try client.send(#"{"type":"COMMAND","command":\#(pop)}{"type":"COMMAND","command":["LLEN","q"]}"#)
        try await waitUntil(1, waitAt: node)
        try node.command(["RPUSH", "q", "a", "b", "c"])
        same(try [client.receive().result, client.receive().result], [Array(#"["q","a"]"#.utf8), Array("2".utf8)])
        for retry in [false, true] {
            same(
                try client.ask(#"{"type":"COMMAND","command":["LPOP","q"],"client":"c","seq":1,"retry":\#(retry)}"#).result,
                Array(#""b""#.utf8))
        }
    }

    func test_httpAndTorc_showCollections_andNeverTheirBytes() throws {
        let node = try startLoneNode()
        let words = (0..<600).map { "\($0)" }
        for head in [["RPUSH", "list"], ["SADD", "set"]] { try node.command(head + words) }
        for head in [["HSET", "hash"], ["ZADD", "zset"]] { try node.command(head + words.flatMap { [$0, $0] }) }
        try LineClient(port: node.port).pipeline(words.map { #"{"type":"COMMAND","command":["XADD","stream","*","n",\#($0)]}"# })
        { _, _ in }
        for type in ["list", "set", "hash", "zset", "stream"] {
            var (items, cursor): ([[UInt8]], String?) = ([], "")
            while let query = cursor, items.count <= words.count {
                let page = try XCTUnwrap(JSONReader.read(try node.http("GET /collections/\(type)?\(query)")))
                same([page["type"]?.text, page["length"]?.text], [type, "600"])
                items += (type == "hash" ? page["items"]?.fields.map(\.value) : page["items"]?.elements)?.map(\.bytes) ?? []
                cursor = page["cursor"]?.text.map { "cursor=\($0)" }
            }
            same([items.count, Set(items).count], [600, 600])
            try node.http("GET /collections/\(type)?cursor=x", status: 400)
        }
        // The second GET of a connection goes another way than the first.
        let client = try LineClient(port: node.port)
        for _ in 0..<2 {
            try client.send("GET /kv/list HTTP/1.1\r\nHost: localhost\r\n\r\n")
            same(try client.receiveBytes()?.starts(with: "HTTP/1.1 409".utf8), true)
        }
        for wrong in [["FLUSHALL"], ["LLEN"], ["LMPOP", "9", "a", "LEFT"]] { try node.command(wrong, status: 400) }
        same(try node.command(["SDIFFSTORE", "difference", "set", "absent"]), #"{"result":600}"#)
        try node.command(["LLEN", "set"], status: 409)
        try node.http("PUT /kv/set", status: 204)
        try node.http("DELETE /kv/list", status: 204)
        try node.http("GET /collections/set", status: 409)
        try node.http("GET /collections/list", status: 404)
        same(try runClient(["-server", node.address, "zrange", "zset", "-2", "-1", "withscores"]).output, "598  598\n599  599\n")
        same(try runClient(["-server", node.address, "blpop", "list", "0.01"]).exitCode, 1)
        same(
            try runClient(["-server", node.address, "get", "hash"]).errors,
            "torc: refused: the key holds a hash, not a string: HGETALL key shows it\n")
    }
}

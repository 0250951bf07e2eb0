import TorcModel
import XCTest

@testable import TorcHTTPServer
@testable import TorcServer

final class HTTPConversationTests: ClientsTestCase {
    private func request(_ line: String, _ fields: String = "", body: String = "") -> String {
        "\(line) HTTP/1.1\r\nHost: localhost\r\nContent-Length: \(body.utf8.count)\r\n\(fields)\r\n\(body)"
    }

    private func statuses(_ client: TestClient) -> [String] {
        client.text.components(separatedBy: "HTTP/1.1 ").dropFirst().map { String($0.prefix(3)) }.filter { Int($0) != nil }
    }

    /// The law: each has its own answer, in the order of the requests, and each is done after those before it.
    func test_requestsSentAhead_areDoneAndAnsweredInTheirOrder() throws {
        for pieces in [1...3, 1...200, 1_000_000...1_000_000] {
            let client = try connect()
            client.pieces = pieces
            for number in 0..<40 {
                client.send(request("PUT /kv/k\(number % 3)", body: "v\(number)"))
                client.send(request("GET /kv/k\(number % 3)"))
            }
            var table: [[UInt8]: [UInt8]] = [:]
            var asked = 0
            sink.onTurnEnd = { [unowned self] in
                XCTAssertLessThanOrEqual(sink.pending.count, 1)
                sink.answerAll { submission in
                    asked += 1
                    guard case .batch(let writes) = submission.operation, case .set(let content) = writes.last?.write.action
                    else {
                        return table[submission.key].map { .found(entry($0)) } ?? .notFound
                    }
                    table[submission.key] = content.bytes
                    return .written(version: .zero, timestamp: Timestamp(milliseconds: 1))
                }
            }
            run { asked == 80 && client.text.hasSuffix("v39") }
            XCTAssertEqual(statuses(client), (0..<80).map { $0 % 2 == 0 ? "204" : "200" })
            let values = client.text.components(separatedBy: "\r\n\r\n").compactMap { $0.components(separatedBy: "HTTP").first }
            XCTAssertEqual(values.filter { $0.hasPrefix("v") }, (0..<40).map { "v\($0)" })
        }
    }

    func test_connection_staysAsLongAsTheClientWants() throws {
        sink.answerAtOnce = { _ in .notFound }
        let client = try connect()
        client.send(request("GET /kv/a") + request("GET /kv/a", "Connection: close\r\n") + request("GET /kv/b"))
        run { client.isAtEnd }
        XCTAssertEqual(statuses(client), ["404", "404"])
        let old = try connect()
        old.send("GET /kv/a HTTP/1.0\r\n\r\n")
        run { old.isAtEnd }
        XCTAssertEqual(statuses(old), ["404"])
    }

    func test_largeBody_isAwaited_whereTheClientAsksFirst() throws {
        sink.answerAtOnce = { _ in .written(version: .zero, timestamp: Timestamp(milliseconds: 1)) }
        let client = try connect()
        let body = String(repeating: "x", count: 300_000)
        let whole = request("PUT /kv/a", "Expect: 100-continue\r\n", body: body)
        client.send(String(whole.dropLast(body.count)))
        run { client.text == "HTTP/1.1 100 Continue\r\n\r\n" }
        XCTAssertEqual(sink.submissions, 0)
        client.send(body)
        run { self.statuses(client) == ["100", "204"] }
    }

    func test_whatIsNoRequest_isTheLastThing() throws {
        sink.answerAtOnce = { _ in .notFound }
        for (bytes, status) in [
            ("GET / HTTP/1.1\r\nHost: a\r\n\r\nSET a b\r\n", ["200", "400"]),
            ("POST /kv/a HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n", ["400"]),
            ("PUT /kv/a HTTP/1.1\r\nContent-Length: 999999999\r\n\r\n", ["413"]),
            ("GET / HTTP/1.1\r\n\r\nGET /", ["400", "400"]),
        ] {
            let client = try connect()
            client.send(bytes)
            if bytes.hasSuffix("GET /") { client.sendEnd() }
            run { client.isAtEnd }
            XCTAssertEqual(statuses(client), status, bytes)
        }
        XCTAssertEqual(sink.submissions, 0)
    }

    func test_aPageOfAnotherSite_changesNothing() throws {
        let client = try connect()
        client.send(request("PUT /kv/a", "Origin: http://evil.example\r\n", body: "SET a b\r\n"))
        client.send(request("GET /set?key=a&value=b", "Sec-Fetch-Site: cross-site\r\n"))
        client.send("GET /kv/a HTTP/1.1\r\nHost: evil.example\r\n\r\n")
        run { self.statuses(client).count == 3 }
        XCTAssertEqual(statuses(client), ["403", "403", "421"])
        XCTAssertEqual(sink.submissions, 0)
    }

    /// Each by the reason that it is for.
    func test_connectionsOfNoUse_areClosed_othersAreNot() throws {
        let patience = HTTPNode.Patience(head: 1, body: 1, idle: 1)
        for (bytes, status) in [
            ("GET / HTTP/1.1\r\nHo", ["408"]), ("PUT /a HTTP/1.1\r\nContent-Length: 9\r\n\r\nab", ["408"]),
            (request("GET /"), ["200"]),
        ] {
            http.patience = patience
            let client = try connect()
            client.send(bytes)
            run { client.isAtEnd }
            XCTAssertEqual(statuses(client), status)
        }
        let waiting = try connect()
        waiting.send(request("GET /kv/a"))
        run { self.sink.pending.count == 1 }
        let other = try connect()
        other.send("GET / HTTP/1.1\r\nHo")
        run { other.isAtEnd }
        XCTAssertFalse(waiting.isAtEnd, "it waits for an answer")
        http.patience.idle = 60_000
        sink.answer(with: .notFound)
        run { self.statuses(waiting) == ["404"] }
    }

    func test_keys_comeInPages_eachOnce() throws {
        // Three keys in each of some slots, in the order of their bytes.
        let keys = Dictionary(grouping: (0..<60).map { Array("{\($0 / 3)}k\($0)".utf8) }) { Slot(key: $0) }
        sink.answerAtOnce = { submission in
            guard case .query(.keys(let after, let countMax)) = submission.operation else { return .notFound }
            let sorted = (keys[submission.slot] ?? []).sorted { $0.lexicographicallyPrecedes($1) }
            let rest = sorted.filter { key in after.map { $0.lexicographicallyPrecedes(key) } ?? true }
            let page = Array(rest.prefix(Int(countMax)))
            return .answer(.keys(page, after: page.count < rest.count ? page.last : nil, total: UInt64(sorted.count)))
        }
        for limit in [1, 2, 4, 60, 1_000] {
            var (found, cursor): ([String], String?) = ([], "0")
            while let at = cursor {
                let client = try connect()
                client.send(request("GET /kv?limit=\(limit)&cursor=\(at)"))
                run { client.text.hasSuffix("}\n") }
                let text = client.text.components(separatedBy: "\r\n\r\n")[1]
                let parts = text.components(separatedBy: "\"").enumerated().filter { $0.offset % 2 == 1 }.map(\.element)
                let end = try XCTUnwrap(parts.firstIndex(of: "cursor"))
                XCTAssertLessThanOrEqual(end - 1, limit)
                found += parts[1..<end]
                cursor = parts.dropFirst(end + 1).first
                client.close()
            }
            XCTAssertEqual(found.count, 60, "\(limit)")
            XCTAssertEqual(Set(found).count, 60)
        }
        let client = try connect()
        client.send(request("GET /kv?prefix=%7B7%7D"))
        run { client.text.hasSuffix("}\n") }
        XCTAssertTrue(
            client.text.hasSuffix(#"{"keys":["%7B7%7Dk21","%7B7%7Dk22","%7B7%7Dk23"],"cursor":null}"# + "\n"), client.text)
    }
}

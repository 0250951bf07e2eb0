import XCTest

@testable import TorcConnections
@testable import TorcHTTPServer
@testable import TorcServer

/// `GET /cluster/events`.
final class HTTPEventsTests: ClientsTestCase {
    private func watch(_ method: String = "GET") throws -> TestClient {
        let client = try connect()
        client.send("\(method) /cluster/events HTTP/1.1\r\nHost: localhost\r\n\r\n")
        return client
    }

    /// The ring says its number, and as much more as is asked for.
    private func answer(_ number: Int, filler: Int = 0) {
        clients.completeStatus(
            sink.statusRequests[number], text: Array("{\"round\":\(number)\(String(repeating: " ", count: filler))}".utf8))
    }

    func test_manyWatch_theRingIsAskedOnce_andAllAreTold() throws {
        http.events.interval = .milliseconds(1)
        let watchers = try (0..<20).map { _ in try watch() }
        run {
            watchers.allSatisfy {
                $0.text.hasSuffix("event: node\ndata: {\"id\":\"here\",\"version\":\"\(NodeOptions.version)\"}\n\n")
            }
        }
        for round in 0..<4 {
            run { self.sink.statusRequests.count > round }
            run(turns: 20)
            XCTAssertEqual(sink.statusRequests.count, round + 1, "not again before there is an answer")
            answer(round)
            run { watchers.allSatisfy { $0.text.hasSuffix("event: cluster\ndata: {\"round\":\(round)}\n\n") } }
        }
        // Who comes later need not wait for the next round.
        let late = try watch()
        run { late.text.contains("{\"round\":3}") }
    }

    func test_whoeverLeaves_theOthersAreTold_andTheLastEndsIt() throws {
        http.events.interval = .milliseconds(1)
        var watchers = try (0..<4).map { _ in try watch() }
        run { self.sink.statusRequests.count == 1 }
        // In the name of one of them the ring was asked: it goes before there is an answer.
        let asker = ClientToken(rawValue: sink.statusRequests[0]).place
        clients.connection(at: asker)?.close()
        run { watchers.contains { $0.isAtEnd } && self.sink.statusRequests.count == 2 }
        watchers.removeAll { $0.isAtEnd }
        answer(0)
        answer(1)
        run { watchers.allSatisfy { $0.text.hasSuffix("{\"round\":1}\n\n") } }
        for left in (0...2).reversed() {
            watchers.removeLast().close()
            run {
                if let last = self.sink.statusRequests.indices.last { self.answer(last) }
                return self.clients.count == left
            }
        }
        let asked = sink.statusRequests.count
        run(turns: 50)
        XCTAssertEqual(sink.statusRequests.count, asked)
    }

    func test_slowReader_missesRounds_andOneThatTakesNothingIsClosed() throws {
        http.events.interval = .milliseconds(1)
        let (slow, quick) = (try watch(), try watch())
        run { slow.text.contains("event: node") && quick.text.contains("event: node") }
        slow.reads = false
        let before = quick.lineCount
        // More than the system keeps of a connection.
        let (size, rounds) = (4 << 20, 5)
        for round in 0..<rounds {
            run { self.sink.statusRequests.count > round }
            answer(round, filler: size)
            run { quick.lineCount == before + 3 * (round + 1) }
            XCTAssertLessThan(clients.room.unreadBytes, 2 * size)
        }
        slow.reads = true
        run { self.sink.statusRequests.count > rounds && self.clients.room.unreadBytes == 0 }
        answer(rounds)
        run { slow.received.suffix(13).elementsEqual("{\"round\":\(rounds)}\n\n".utf8) }
        XCTAssertLessThan(slow.lineCount, quick.lineCount)

        slow.reads = false
        for round in rounds + 1..<2 * rounds {
            run { self.sink.statusRequests.count > round }
            answer(round, filler: size)
            run { quick.lineCount == before + 3 * (round + 1) }
        }
        // Only now: a stall while the quick one takes a round would close it too.
        http.patience.body = 500
        run { self.clients.count == 1 }
        XCTAssertFalse(quick.isAtEnd)
    }

    func test_nodeWithoutARing_saysSo_andAHeadIsAHead() throws {
        http.events.interval = .milliseconds(1)
        let (watcher, head) = (try watch(), try watch("HEAD"))
        run { !self.sink.statusRequests.isEmpty }
        clients.complete(sink.statusRequests[0], with: .unavailable("this node is in no ring yet"), servedBy: clients.node)
        run { watcher.text.hasSuffix("event: cluster\ndata: {\"error\":\"this node is in no ring yet\"}\n\n") }
        run { head.isAtEnd }
        XCTAssertTrue(head.text.contains("text/event-stream") && head.text.hasSuffix("\r\n\r\n"), head.text)
    }

    func test_page_runsItsOwnScriptsOnly() throws {
        let texts = try (0..<2).map { _ in
            let client = try connect()
            client.send("GET / HTTP/1.1\r\nHost: localhost\r\nAccept: text/html\r\nConnection: close\r\n\r\n")
            run { client.isAtEnd }
            return client.text
        }
        let nonces = try texts.map { text in
            let nonce = try XCTUnwrap(text.components(separatedBy: "script-src 'nonce-").last?.prefix { $0 != "'" })
            XCTAssertEqual(text.components(separatedBy: "nonce=\"\(nonce)\"").count, 3, "of the style and of the script")
            XCTAssertFalse(text.contains("%NONCE%") || text.contains("unsafe"))
            XCTAssertLessThan(text.utf8.count, 100_000)
            return nonce
        }
        XCTAssertNotEqual(nonces[0], nonces[1])
    }
}

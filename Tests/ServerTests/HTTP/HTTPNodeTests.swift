@testable import TorcControl
import TorcBase
import TorcCluster
import TorcInterface
import TorcModel
import TorcRequests
import XCTest

@testable import TorcConnections
@testable import TorcServer

/// What is asked of the node over HTTP, and not of its keys.
final class HTTPNodeTests: ClientsTestCase {
    private func ask(_ line: String) throws -> TestClient {
        let client = try connect()
        client.send("\(line) HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
        return client
    }

    func test_status_isWhatTheRingSays() throws {
        let client = try ask("GET /cluster")
        run { !self.sink.statusRequests.isEmpty }
        clients.completeStatus(sink.statusRequests[0], text: Array("{\"ring\":1}".utf8))
        run { client.isAtEnd }
        XCTAssertTrue(client.text.hasPrefix("HTTP/1.1 200") && client.text.hasSuffix("\r\n\r\n{\"ring\":1}\n"), client.text)
    }

    func test_orders_areAnsweredInTheirWords() throws {
        for (answer, status, end) in [
            (AdministrationAnswer.done("done \"so\""), 200, "{\"result\":\"done \\\"so\\\"\"}\n"),
            (.refused("not so"), 400, "{\"error\":\"not so\"}\n"),
            (.unknown("n7 is silent"), 504, "{\"error\":\"n7 is silent; outcome unknown\",\"outcome\":\"unknown\"}\n"),
        ] {
            let client = try ask("POST /cluster/forget?id=n7")
            let before = sink.orders.count
            run { self.sink.orders.count > before }
            XCTAssertEqual(sink.orders.last?.text, "FORGET n7")
            clients.complete(try XCTUnwrap(sink.orders.last?.token), with: answer)
            run { client.isAtEnd }
            XCTAssertTrue(client.text.hasPrefix("HTTP/1.1 \(status) ") && client.text.hasSuffix(end), client.text)
        }
    }

    func test_plan_whileAnotherIsComputed_isToBeAskedForLater() throws {
        let client = try ask("GET /cluster/plan")
        run { !self.sink.orders.isEmpty }
        clients.complete(sink.orders[0].token, with: .busy("another plan"), servedBy: sink.server)
        run { client.isAtEnd }
        XCTAssertTrue(client.text.hasPrefix("HTTP/1.1 503 ") && client.text.contains("\r\nRetry-After: "), client.text)
    }

    func test_whatConcernsTheRing_isAskedOfTheDesk() throws {
        for (line, order) in [
            ("POST /cluster/leave?id=there", "LEAVE there"), ("POST /cluster/leave?id=there&cancel=1", "LEAVE there -cancel"),
            ("GET /cluster/leave?id=there", "LEAVE there -proof"), ("GET /cluster/plan", "PLAN"),
            ("GET /cluster/plan?leave=n7", "PLAN -leave n7"),
            ("GET /cluster/plan?join=n7&weight=2&zone=a%20b", "PLAN -join n7 -weight 2 -zone a b"), ("GET /purge", "PURGE"),
            ("POST /purge", "PURGE"),
        ] {
            let before = sink.orders.count
            _ = try ask(line)
            run { self.sink.orders.count > before }
            XCTAssertEqual(sink.orders.last?.text, order)
        }
    }

    func test_whatIsNoPlan_orAskedForByAnotherSite_isRefused() throws {
        for (line, status) in [
            ("GET /cluster/plan?weight=2", "400"), ("GET /cluster/plan?join=a&leave=b", "400"),
            ("GET /cluster/plan?join=a&weight=x", "400"), ("POST /cluster/plan", "405"), ("DELETE /purge", "405"),
            ("GET /purge HTTP/1.1\r\nSec-Fetch-Site: cross-site\r\nX: y", "403"),
        ] {
            let client = try ask(line)
            run { client.isAtEnd }
            XCTAssertTrue(client.text.hasPrefix("HTTP/1.1 \(status)"), client.text)
        }
        XCTAssertEqual(sink.orders.count, 0)
    }

    func test_slots_areAskedEach_asFarAsThereIsRoom() throws {
        let value = [UInt8](repeating: 1, count: 100_000)
        let entry = Entry(
            value: value, version: Version(epoch: 1, sequence: 1), timestamp: Timestamp(milliseconds: 1), expiry: nil)
        var isAlone = false
        sink.answerAtOnce = { submission in
            guard case .query(.page(nil, _, let takesLarge, _)) = submission.operation else { return .answer(.piece(nil)) }
            XCTAssertEqual(
                takesLarge, submission.slot.index == 7 && isAlone, "several large values at a time take too much memory")
            // The first hundred are empty.
            let entries = EntryRun(submission.slot.index < 100 ? [] : [KeyedEntry(key: [1], entry: entry)])
            return .answer(
                .piece(SlotPiece(slot: submission.slot, kind: .first, isLast: true, version: .zero, entries: entries)))
        }
        let empty = SlotPiece.bytesMin
        for (slots, start, length) in [
            ("0-99", "200", "\(100 * empty)"), ("7", "200", "\(empty)"), ("7?after=a", "410", ""),
            ("100-16383", "200", "\(11 * (empty + 100_000 + 4 + 1 + 21))"),
        ] {
            isAlone = !slots.contains("-")
            let client = try ask("GET /cluster/slots/\(slots)")
            run { client.isAtEnd }
            XCTAssertTrue(client.text.hasPrefix("HTTP/1.1 \(start)"), "\(client.text.prefix(200))")
            XCTAssertTrue(client.text.lowercased().contains("content-length: \(length)"), "\(client.text.prefix(200))")
        }
    }

    /// Those of a slot are one write, and what fails is told.
    func test_entries_areWrittenSlotBySlot() throws {
        let expiry = Timestamp(milliseconds: 1 << 50)
        let items = ["{a}1", "{a}2", "b"].map { key in
            KeyedEntry(
                key: Array(key.utf8),
                entry: Entry(
                    value: [1], version: Version(epoch: 1, sequence: 1), timestamp: Timestamp(milliseconds: 1),
                    expiry: key == "b" ? expiry : nil))
        }
        var writer = ByteWriter()
        writer.write(EntryRun(items))
        var batches: [[KeyedWrite]] = []
        for (keysWritten, status) in [(3, "204"), (0, "503"), (1, "504")] {
            sink.answerAtOnce = { submission in
                if case .batch(let items) = submission.operation { batches.append(items) }
                return items.prefix(keysWritten).contains { $0.key == submission.key }
                    ? .batch(version: Version(epoch: 1, sequence: 2), timestamp: Timestamp(milliseconds: 2), [])
                    : .unavailable("no")
            }
            let client = try connect()
            client.send(
                Array("POST /cluster/entries HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n".utf8)
                    + Array("Content-Length: \(writer.count)\r\n\r\n".utf8) + writer.bytes)
            run { client.isAtEnd }
            XCTAssertTrue(client.text.hasPrefix("HTTP/1.1 \(status)"), client.text)
        }
        XCTAssertEqual(batches.prefix(2).map { $0.map(\.key) }, [items[..<2].map(\.key), [items[2].key]])
        XCTAssertEqual(batches[1][0].write, Write(.set([1]), for: .until(expiry)))
    }

    func test_metrics_countWhatWasAnswered() throws {
        sink.answerAtOnce = { _ in .notFound }
        for _ in 0..<3 {
            let client = try ask("GET /kv/a")
            run { client.isAtEnd }
        }
        let client = try ask("GET /metrics")
        run { client.isAtEnd }
        XCTAssertTrue(client.text.contains("\ntorc_http_responses_total{code=\"404\"} 3\n"), client.text)
        XCTAssertTrue(client.text.contains("\ntorc_http_request_duration_seconds_count{method=\"GET\"} 3\n"), client.text)
    }
}

import TorcUV
import XCTest

@testable import TorcConnections
@testable import TorcServer

private func get(_ key: String) -> String { "*2\r\n$3\r\nGET\r\n$\(key.utf8.count)\r\n\(key)\r\n" }

/// Who sends many requests at once has a part of each turn.
final class ClientsTurnsTests: ClientsTestCase {
    /// A turn is full with the first thing that is done in it.
    private func serveLittleATurn() throws {
        var limits = ClientLimits()
        limits.servingTimeMax = 0
        try serve(limits: limits)
    }

    /// The keys asked for, in the order in which they came to be carried out.
    private func noteKeys() -> () -> [String] {
        var keys: [String] = []
        sink.answerAtOnce = {
            keys.append(String(decoding: $0.key, as: UTF8.self))
            return .notFound
        }
        return { keys }
    }

    private func isAnswered(_ client: TestClient, _ count: Int) -> Bool {
        client.received.count == count * "$-1\r\n".utf8.count
    }

    func test_manyRequestsAtOnce_theOneOfAnotherClient_isNotBehindThem() throws {
        try serveLittleATurn()
        let keys = noteKeys()
        let (busy, other) = (try connect(), try connect())
        busy.send((0..<1_000).map { get("busy\($0)") }.joined())
        other.send(get("other"))
        run { self.isAnswered(busy, 1_000) && self.isAnswered(other, 1) }
        XCTAssertLessThan(try XCTUnwrap(keys().firstIndex(of: "other")), 100)
    }

    func test_twoThatSendMuch_areServedInTurn() throws {
        try serveLittleATurn()
        let keys = noteKeys()
        let both = try ["a", "b"].map { name in
            let client = try connect()
            client.send((0..<500).map { get("\(name)\($0)") }.joined())
            return client
        }
        run { both.allSatisfy { self.isAnswered($0, 500) } }
        // Of the first half of all requests each has about a half.
        let first = keys().prefix(500).filter { $0.hasPrefix("a") }.count
        XCTAssertTrue((150...350).contains(first), "\(first) of 500")
    }

    func test_lateClient_isAnsweredInOrder_alsoWhereItsInputHasEnded() throws {
        try serveLittleATurn()
        sink.answerAtOnce = { .found(entry($0.key)) }
        let client = try connect()
        client.pieces = 600...9_000
        let numbers = 10_000..<20_000
        client.send(numbers.map { get("\($0)") }.joined())
        client.sendEnd()
        run { client.isAtEnd }
        XCTAssertEqual(client.text, numbers.map { "$5\r\n\($0)\r\n" }.joined())
    }

    func test_lateClient_thatDoesNotRead_goesOnWhenItReads() throws {
        var limits = ClientLimits()
        limits.servingTimeMax = 0
        limits.boundOutput(to: 2 << 20, of: 0)
        limits.outputBytesToPause = 10_000
        limits.answerPatience = .max
        try serve(limits: limits)
        sink.answerAtOnce = { _ in .found(entry(Array(repeating: 120, count: 4_000))) }
        let client = try connect()
        client.reads = false
        client.send((0..<4_000).map { get("\($0)") }.joined())
        run(turns: 2_000)
        XCTAssertLessThan(sink.submissions, 4_000)
        client.reads = true
        run { client.received.count == 4_000 * 4_009 || client.isAtEnd }
        XCTAssertEqual(client.received.count, 4_000 * 4_009)
    }

    func test_largeValue_besideOneThatIsAlwaysInLine_comesWhole() throws {
        try serveLittleATurn()
        var largest = 0
        sink.answerAtOnce = {
            if case .write(let write) = $0.operation, case .set(let content) = write.action { largest = content.bytes.count }
            return .notFound
        }
        let (busy, other) = (try connect(), try connect())
        busy.send((0..<20_000).map { get("\($0)") }.joined())
        other.send("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$3000000\r\n" + String(repeating: "x", count: 3_000_000) + "\r\n")
        run { largest > 0 }
        XCTAssertEqual(largest, 3_000_000)
        XCTAssertLessThan(sink.submissions, 20_000)
    }
}

import TorcRequests
import TorcTestRandom
import XCTest

@testable import TorcBase
@testable import TorcModel
@testable import TorcWire

/// Requests and their answers in the form in which several go in one message.
final class RequestRunTests: XCTestCase {
    private struct Asked: Equatable {
        let operation: TorcRequests.Operation
        let key: [UInt8]
        let slot: Slot
        let consistency: Consistency
        let address: RequestRun.Address
    }

    private func random() -> Asked {
        let key = (0..<Int.random(in: 1...40, using: &testRandom)).map { _ in UInt8.random(in: 0...255, using: &testRandom) }
        let value = (0..<Int.random(in: 0...300, using: &testRandom)).map { _ in UInt8.random(in: 0...255, using: &testRandom) }
        let operations: [TorcRequests.Operation] = [.get, .write(Write(.set(value), for: .forever))]
        return Asked(
            operation: operations.randomElement(using: &testRandom)!, key: key, slot: Slot(key: key),
            consistency: Consistency.allCases.randomElement(using: &testRandom)!,
            address: RequestRun.Address(
                number: .random(in: 0..<1 << 48, using: &testRandom), epoch: .random(in: 0 ... .max, using: &testRandom),
                lane: Lane(ofToken: .random(in: 0 ... .max, using: &testRandom))))
    }

    private func append(_ asked: Asked, to run: inout RequestRun) -> Int {
        asked.key.withUnsafeBytes { key in
            func append(_ kind: RequestView.Kind) -> Int {
                run.append(RequestView(kind, slot: asked.slot, key: key, consistency: asked.consistency), asked.address)
            }
            guard case .write(let write) = asked.operation else { return append(.get) }
            switch write.action {
            case .set(let content): return content.bytes.withUnsafeBytes { append(.set($0)) }
            default: return -1
            }
        }
    }

    func test_run_showsWhatWasPutIn_inItsOrder_onBothSidesOfTheWire() throws {
        for _ in 0..<200 {
            let asked = (0..<Int.random(in: 0...50, using: &testRandom)).map { _ in random() }
            var run = RequestRun(origin: .random(in: 0 ... .max, using: &testRandom))
            let places = asked.map { append($0, to: &run) }
            var writer = ByteWriter()
            writer.write(run)
            var reader = ByteReader(writer.bytes + [1])
            let read: RequestRun = try reader.read()
            XCTAssertEqual(read, run)
            XCTAssertEqual(reader.remaining, 1)
            var seen: [Asked] = []
            read.forEach(upTo: 16) { requests, addresses in
                XCTAssertEqual(requests.count, addresses.count)
                for (request, address) in zip(requests, addresses) {
                    seen.append(
                        Asked(
                            operation: request.operation, key: Array(request.key), slot: request.slot,
                            consistency: request.consistency, address: address))
                }
            }
            XCTAssertEqual(seen, asked)
            for (place, asked) in zip(places, asked) {
                XCTAssertEqual(run.at(place) { request, _ in request.operation }, asked.operation)
            }
        }
    }

    func test_commands_comeWithTheirScripts_eachOfWhichIsSentOnce() throws {
        let scripts = (0..<3).map {
            Script(sha: Array(repeating: $0, count: 40), text: Array(repeating: $0, count: 500), isReadOnly: false)
        }
        let resp = Array("*2\r\n$4\r\nINCR\r\n$1\r\nk\r\n".utf8)
        var (run, wanted) = (RequestRun(origin: 1), [TorcRequests.Operation]())
        for number in 0..<40 {
            resp.withUnsafeBytes { bytes in
                let command = CommandView(
                    bytes, script: number % 4 == 3 ? nil : scripts[number % 4], in: Database(number: UInt8(number)),
                    CommandView.Flags(rawValue: UInt8(number % 16)))
                let view = RequestView(
                    .command(command), slot: Slot(key: []), key: .init(rebasing: bytes[..<2]), consistency: .all)
                _ = run.append(view, RequestRun.Address(number: UInt64(number), epoch: 1))
                wanted.append(view.operation)
            }
        }
        var writer = ByteWriter()
        writer.write(run)
        XCTAssertLessThan(writer.count, run.bytes.count + 4 * 500)
        var reader = ByteReader(writer.bytes)
        var seen: [TorcRequests.Operation] = []
        (try reader.read() as RequestRun).forEach(upTo: 16) { requests, _ in seen += requests.map(\.operation) }
        XCTAssertEqual(seen, wanted)
        guard case .procedure(let procedure) = seen[1] else { return XCTFail("no procedure") }
        XCTAssertEqual(procedure.commands, [RESPCommand([Array("INCR".utf8), [0x6B]])])
        XCTAssertEqual(procedure.scripts, [scripts[1]])
        for count in 0..<writer.count {
            var cut = ByteReader(Array(writer.bytes[..<count]))
            XCTAssertThrowsError(try cut.read() as RequestRun)
        }
    }

    func test_responses_areThoseThatWerePutIn() throws {
        let (version, timestamp) = (Version(epoch: 3, sequence: 4), Timestamp(milliseconds: 5))
        let entry = Entry(value: [1, 2, 3], version: version, timestamp: timestamp, expiry: Timestamp(milliseconds: 9))
        var run = ResponseRun()
        EntryRun([KeyedEntry(key: [7], entry: entry)]).forEach { run.append(.value($0), to: 1) }
        run.append(.value(nil), to: 2)
        run.append(.written(version, timestamp), to: 3)
        var replies: [Outcome] = []
        Array(":5\r\n".utf8).withUnsafeBytes { resp in
            for reply in [ReplyView(resp, version: version), ReplyView(resp, version: version, lookups: (3, 2))] {
                run.append(.reply(reply), to: UInt64(4 + replies.count))
                replies.append(Outcome(reply))
            }
        }
        XCTAssertEqual(replies[1].procedureReply?.summary, ReadSummary(version: version, lookups: 3, misses: 2))
        run.append(version, timestamp, sum: .min + 1, to: .max)
        var writer = ByteWriter()
        writer.write(run)
        var reader = ByteReader(writer.bytes)
        var seen: [UInt64: Outcome] = [:]
        (try reader.read() as ResponseRun).forEach { number, answer in
            switch answer {
            case .view(let answer): seen[number] = Outcome(answer)
            case .added(let version, let timestamp, let sum):
                seen[number] = .written(version: version, timestamp: timestamp, number: sum)
            }
        }
        XCTAssertEqual(
            seen,
            [
                1: .found(entry), 2: .notFound, 3: .written(version: version, timestamp: timestamp), 4: replies[0], 5: replies[1],
                .max: .written(version: version, timestamp: timestamp, number: .min + 1),
            ])
    }
}

import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// Locks on whole shards, for listings and for the cuts of backups, on five whole nodes in virtual time.
final class SpanTests: XCTestCase {
    private let ring = DatabaseRing(count: 5) { $0.layout = .auto }
    private var client: TestHost { ring.followers[0] }

    private func transaction(_ text: String, isWrite: Bool = true) -> TorcRequests.Operation {
        guard case .procedure(var procedure) = ring.commands(text, in: .zero, isWrite: isWrite) else { return .get }
        procedure.spansSlots = true
        return .procedure(procedure)
    }

    private func fetch(age: UInt64, _ change: (inout SlotFetch) -> Void) -> () -> Outcome? {
        var fetch = SlotFetch(
            for: TransactionID(startedAt: Timestamp(milliseconds: age), request: RequestID(origin: 9, number: age)))
        change(&fetch)
        var outcome: Outcome?
        ring.nodes.turn(client) { $0.coordinator.ask(.crossSlot(.fetch(fetch)), of: [], in: DatabaseRing.slot) { outcome = $0 } }
        return { outcome }
    }

    private func fetchKey(_ key: String, age: UInt64) -> () -> Outcome? { fetch(age: age) { $0.names = [Array(key.utf8)] } }

    private func fetchSpan(age: UInt64, epochsBack: Epoch = 0) -> () -> Outcome? {
        let epoch = ring.replica(at: ring.leader)!.epoch - epochsBack
        return fetch(age: age) { ($0.span, $0.walk) = (SlotFetch.Span(0..<Slot.count, in: epoch), .keys(prefix: [])) }
    }

    /// The answer after a time in which no reservation expires.
    private func soon(_ answer: () -> Outcome?) -> FetchAnswer? {
        ring.nodes.run(until: { answer() != nil }, within: .milliseconds(40))
        return if case .answer(.fetched(let fetched)) = answer() { fetched } else { nil }
    }

    private func release(_ answer: FetchAnswer) {
        ring.nodes.turn(client) {
            $0.coordinator.ask(.crossSlot(.release(answer.ticket)), of: [], in: DatabaseRing.slot) { _ in }
        }
    }

    func test_transaction_listsAndCountsAllShards_andItsOwnChanges() {
        XCTAssertEqual(ring.run("mset {db1}a 1 {db2}b 2", in: .zero), "+OK")
        let outcome = ring.ask(transaction("dbsize; del {db1}a; set {db2}c 3; set {db1}d 4; dbsize; keys {db?}[a-c]"), to: client)
        XCTAssertEqual(DatabaseRing.text(of: outcome), ":2 :1 +OK +OK :3 *2 {db2}b {db2}c")
        XCTAssertTrue(
            ring.nodes.run(until: { ring.leader.node!.service.reservations.all(in: ring.replica(at: ring.leader)!).isEmpty }))
    }

    func test_span_holdsMissingKeys_andLeavesOutOtherDatabases() throws {
        ring.run("set other 1")
        ring.run("set {db1}a 1", in: .zero)
        let span = try XCTUnwrap(soon(fetchSpan(age: 5)))
        XCTAssertEqual(span.walked.map(\.name), [Array("{db1}a".utf8)])
        let key = fetchKey("{db1}new", age: 6)
        XCTAssertNil(soon(key))
        release(span)
        XCTAssertNotNil(soon(key))
    }

    func test_span_ofAnEarlierEpoch_isRefused() {
        XCTAssertEqual(ring.wait(for: fetchSpan(age: 5, epochsBack: 1)), .refused(.interrupted))
    }

    func test_span_thatWaits_isPassedOnlyByTransactionsThatItsHoldersMayWaitFor() throws {
        let holder = try XCTUnwrap(soon(fetchKey("{db1}a", age: 4)))
        let span = fetchSpan(age: 5)
        XCTAssertNil(soon(span))
        let younger = fetchKey("{db1}b", age: 6)
        XCTAssertNil(soon(younger))
        release(try XCTUnwrap(soon(fetchKey("{db1}c", age: 3))))
        release(holder)
        XCTAssertNotNil(soon(span))
        XCTAssertNil(younger())
    }

    func test_cut_hasNoWriteThatWasSentAfterItOpened_inAnyShard() {
        ring.run("set key old")
        guard case .answer(.count(let number)) = ring.ask(.query(.openCut), to: client) else { return XCTFail("no cut") }
        ring.run("set key new")
        guard case .answer(.piece(let piece?)) = ring.ask(.query(.page(after: nil, cut: Cut(number: number)))) else {
            return XCTFail("no page")
        }
        XCTAssertEqual(piece.entries.entries.map(\.entry.value), [Array("old".utf8)])
    }

    func test_cut_thatMeetsALongTransaction_isRefusedAndHoldsNoShard() throws {
        _ = try XCTUnwrap(soon(fetchKey("{db1}a", age: 4)))
        ring.nodes.run(for: .milliseconds(210))
        let began = ring.nodes.now
        guard case .busy = ring.ask(.query(.openCut), to: client) else { return XCTFail("it was not refused") }
        XCTAssertEqual(ring.run("set key 1", in: DatabaseRing.two), "+OK")
        XCTAssertLessThan(ring.nodes.now.since(began), .milliseconds(100))
    }
}

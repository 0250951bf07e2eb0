import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcReplication

final class RequestTableTests: XCTestCase {
    private static let countMax = 1_000

    private func request(_ number: UInt64) -> RememberedRequest {
        RememberedRequest(
            request: RequestID(origin: 7, number: number), version: Version(epoch: 2, sequence: number),
            timestamp: Timestamp(milliseconds: number / 4), answer: BriefAnswer(.written(number: Int64(number) * 10)))
    }

    func test_find_afterRemember_returnsTheFirstAnswer() {
        let table = RequestTable(countMax: Self.countMax)
        table.remember(request(1))
        XCTAssertEqual(table.find(RequestID(origin: 7, number: 1)), request(1))
        XCTAssertNil(table.find(RequestID(origin: 7, number: 2)))
    }

    func test_find_ofALogEntry_returnsItsAnswer() {
        let answers: [WriteAnswer] = [
            .written(number: 7), .conflict(.nothing), .conflict(.replaced(Version(rawValue: 1))), .refused(.overflow),
        ]
        let table = RequestTable(countMax: Self.countMax)
        for (index, answer) in answers.enumerated() {
            let id = RequestID(origin: 1, number: UInt64(index))
            let entry = LogEntry(
                version: Version(epoch: 1, sequence: UInt64(index) + 1), request: id,
                timestamp: Timestamp(milliseconds: 1), key: [1], change: .nothing, answer: answer)
            table.remember(entry.remembered)
            XCTAssertEqual(table.find(id)?.answer.answer, answer)
        }
        XCTAssertEqual(table.tail(through: Version(epoch: 1, sequence: 9)).requests.map(\.answer.answer), answers)
    }

    func test_remember_ofTheSame_isNothing() {
        let table = RequestTable(countMax: Self.countMax)
        table.remember(request(1))
        table.remember(request(1))
        XCTAssertEqual(table.remembered.count, 1)
    }

    func test_undo_forgetsWhatWasBeyond() {
        let table = RequestTable(countMax: Self.countMax)
        for number in 1...5 { table.remember(request(UInt64(number))) }
        table.undo(after: Version(epoch: 2, sequence: 3))
        XCTAssertNil(table.find(RequestID(origin: 7, number: 4)))
        XCTAssertNotNil(table.find(RequestID(origin: 7, number: 3)))
        XCTAssertFalse(table.mayHaveForgotten(request(4).request, firstEpoch: 0))
    }

    func test_remember_ofYoungOnes_forgetsOnlyBeyondTheLimit() {
        let table = RequestTable(countMax: Self.countMax)
        for number in 1...UInt64(Self.countMax) {
            XCTAssertEqual(table.remember(request(number)), [])
        }
        // The first that is forgotten stays as a mark, until the next one is.
        XCTAssertEqual(table.remember(request(UInt64(Self.countMax) + 1)), [])
        XCTAssertNil(table.find(RequestID(origin: 7, number: 1)))
        XCTAssertEqual(table.remembered.first, request(2))
        XCTAssertEqual(table.forgotten, request(1).version)
        XCTAssertTrue(table.mayHaveForgotten(request(1).request, firstEpoch: 0))
        XCTAssertTrue(table.mayHaveForgotten(request(1).request, firstEpoch: 2))
        XCTAssertFalse(table.mayHaveForgotten(request(1).request, firstEpoch: 3))
    }

    /// Whatever a slot has forgotten of others, or of earlier ones: this one it never had.
    func test_mayHaveForgotten_ofWhatNeverCame_isFalse() {
        let table = RequestTable(countMax: Self.countMax)
        table.remember(named(5, at: 1))
        _ = forgetAll(table, from: 2)
        table.remember(request(UInt64(Self.countMax) + 2))
        XCTAssertGreaterThan(table.forgotten, .zero)
        XCTAssertTrue(table.mayHaveForgotten(named(5, at: 0).request, firstEpoch: 0))
        XCTAssertTrue(table.mayHaveForgotten(request(2).request, firstEpoch: 2))
        XCTAssertFalse(table.mayHaveForgotten(named(6, at: 0).request, firstEpoch: 0))
        XCTAssertFalse(table.mayHaveForgotten(named(1, of: 2, at: 0).request, firstEpoch: 0))
        XCTAssertFalse(table.mayHaveForgotten(RequestID(origin: 8, number: 1), firstEpoch: 2))
        XCTAssertFalse(table.mayHaveForgotten(request(1_000_000).request, firstEpoch: 2))
    }

    /// By this node's own clock, whatever time the writes bear.
    func test_remember_afterALongTime_keepsTheLatest() {
        let table = RequestTable(countMax: Self.countMax)
        for number in 1...100 { table.remember(request(UInt64(number))) }
        let begin = Instant.zero + RequestTable.age
        XCTAssertEqual(table.remember(request(1_000_000), now: begin), [])
        XCTAssertEqual(table.count, 101)
        let late = request(2_000_000)
        XCTAssertEqual(table.remember(late, now: begin + RequestTable.age).count, 102 - Limits.requestIDsPerSlotMin - 1)
        XCTAssertEqual(table.count, Limits.requestIDsPerSlotMin)
        XCTAssertEqual(table.remembered.last, late)
        XCTAssertNotNil(table.find(RequestID(origin: 7, number: 100)))
        XCTAssertNil(table.find(RequestID(origin: 7, number: 1)))
        XCTAssertTrue(table.mayHaveForgotten(RequestID(origin: 7, number: 1), firstEpoch: 2))
    }

    func test_busyShard_keepsEveryIDWhileItMayBeRetried_andShrinksWhenIdle() {
        let (table, count) = (RequestTable(), 3 * Limits.idleRequestIDsMax)
        var now = Instant.zero + .seconds(100)
        for number in 1...count { table.remember(request(UInt64(number)), now: now + .microseconds(number * 40)) }
        XCTAssertEqual(table.find(request(1).request), request(1))
        XCTAssertTrue(table.isLarge)
        for _ in 0..<100 where table.isLarge {
            now = now + .milliseconds(50)
            table.prune(now: now) { _ in }
        }
        XCTAssertFalse(table.isLarge)
        XCTAssertNil(table.find(request(1).request))
        XCTAssertTrue(table.mayHaveForgotten(request(1).request, firstEpoch: 2))
        XCTAssertEqual(table.find(request(UInt64(count)).request), request(UInt64(count)))
    }

    func test_find_ofIDsWithTheSameHash_tellsThemApart() {
        let table = RequestTable()
        let twin = RememberedRequest(
            request: RequestID(origin: 6, number: 2), version: request(2).version, timestamp: request(2).timestamp,
            answer: BriefAnswer())
        for item in [request(1), twin, request(3)] { table.remember(item) }
        XCTAssertEqual(table.find(request(1).request), request(1))
        XCTAssertEqual(table.find(twin.request), twin)
        XCTAssertNil(table.find(request(2).request))
    }

    // MARK: Marks

    private func named(_ number: UInt64, of client: UInt64 = 1, at sequence: UInt64) -> RememberedRequest {
        RememberedRequest(
            request: RequestID(origin: RequestID.originOfClient(client), number: number),
            version: Version(epoch: 2, sequence: sequence), timestamp: Timestamp(milliseconds: sequence),
            answer: BriefAnswer())
    }

    /// Everything before `sequence` is forgotten.
    private func forgetAll(_ table: RequestTable, from sequence: UInt64) -> [RememberedRequest] {
        var dropped: [RememberedRequest] = []
        for number in 0..<UInt64(Self.countMax) { dropped += table.remember(request(sequence + number)) }
        return dropped
    }

    func test_mark_isTheHighestForgottenIDOfAClient_andOutlivesIt() {
        let table = RequestTable(countMax: Self.countMax)
        for (index, number) in [5, 9, 7].enumerated() { table.remember(named(UInt64(number), at: UInt64(index + 1))) }
        XCTAssertFalse(table.isBelowMark(named(3, at: 0).request))
        let dropped = forgetAll(table, from: 10)
        XCTAssertEqual(dropped, [named(5, at: 1), named(7, at: 3)])
        XCTAssertEqual(table.markCount, 1)
        for number in UInt64(0)...9 { XCTAssertTrue(table.isBelowMark(named(number, at: 0).request)) }
        XCTAssertFalse(table.isBelowMark(named(10, at: 0).request))
        XCTAssertFalse(table.isBelowMark(named(3, of: 2, at: 0).request))
        XCTAssertNil(table.find(named(9, at: 2).request))
        XCTAssertTrue(table.keeps(named(9, at: 2).request, of: named(9, at: 2).version))
        XCTAssertEqual(table.kept.first, named(9, at: 2))
        XCTAssertFalse(table.remembered.contains(named(9, at: 2)))
    }

    func test_mark_throughACopyOrARestart_isTheSame() {
        let table = RequestTable(countMax: Self.countMax)
        table.remember(named(9, at: 1))
        _ = forgetAll(table, from: 10)
        let tail = table.tail(through: Version(epoch: 2, sequence: 1_000_000))
        let copy = RequestTable(forgotten: tail.forgotten, unmarked: tail.unmarked, countMax: Self.countMax)
        for request in tail.requests { XCTAssertEqual(copy.remember(request), []) }
        XCTAssertTrue(copy.isBelowMark(named(9, at: 0).request))
        XCTAssertEqual(copy.kept, table.kept)
        XCTAssertEqual(Array(copy.remembered), Array(table.remembered))
        copy.undo(after: .zero)
        XCTAssertFalse(copy.isBelowMark(named(9, at: 0).request))
    }

    func test_marks_areBounded_theOldestGoes() {
        let table = RequestTable(countMax: Self.countMax)
        let count = UInt64(Limits.requestMarksPerSlotMax) + 3
        for client in 1...count { table.remember(named(1, of: client, at: client)) }
        let dropped = forgetAll(table, from: count + 1)
        XCTAssertEqual(table.markCount, Limits.requestMarksPerSlotMax)
        XCTAssertEqual(dropped, (1...3).map { named(1, of: $0, at: $0) })
        XCTAssertFalse(table.isBelowMark(named(1, of: 3, at: 0).request))
        XCTAssertTrue(table.isBelowMark(named(1, of: 4, at: 0).request))
    }

    /// Nodes number the writes of all their clients: a lower one may come later for the first time, but not once more.
    func test_marksOfNodes_tellOfWhatIsSentAgainOnly() {
        let table = RequestTable(countMax: Self.countMax)
        table.remember(request(5))
        XCTAssertEqual(forgetAll(table, from: 6), [])
        table.remember(request(UInt64(Self.countMax) + 6))
        XCTAssertEqual(table.markCount, 1)
        XCTAssertFalse(table.isBelowMark(request(4).request))
        XCTAssertTrue(table.mayHaveForgotten(request(4).request, firstEpoch: 2))
        for random in [0, 1, UInt64.max, 1 << 63] {
            let id = RequestID(origin: RequestID.originOfNode(random), number: 1)
            XCTAssertFalse(id.isNamed)
            XCTAssertFalse(id.isOwn)
        }
    }

    /// Who has no mark any more may have had one, and who has one a higher one before.
    func test_mayHaveForgotten_whereMarksWereForgotten_isTrueForWhoHasNone() {
        let table = RequestTable(countMax: Self.countMax)
        let count = UInt64(Limits.requestMarksPerSlotMax) + 1
        for client in 1...count { table.remember(named(1, of: client, at: client)) }
        _ = forgetAll(table, from: count + 1)
        XCTAssertTrue(table.mayHaveForgotten(named(1, of: 1, at: 0).request, firstEpoch: 0))
        XCTAssertTrue(table.mayHaveForgotten(named(1, of: count + 1, at: 0).request, firstEpoch: 0))
        XCTAssertTrue(table.mayHaveForgotten(named(2, of: count, at: 0).request, firstEpoch: 0))
        // Those of nodes are marked apart.
        XCTAssertFalse(table.mayHaveForgotten(RequestID(origin: 9, number: 1), firstEpoch: 2))
    }

    func test_mayHaveForgotten_whereOnlyClientsHaveMarks() {
        let version = Version(epoch: 2, sequence: 1_000)
        let table = RequestTable(forgotten: version, unmarked: UnmarkedRequests(clients: .zero, coordinators: version))
        table.remember(named(5, at: 1))
        XCTAssertTrue(table.mayHaveForgotten(request(1_000).request, firstEpoch: 2))
        XCTAssertFalse(table.mayHaveForgotten(request(1_000).request, firstEpoch: 3))
        XCTAssertTrue(table.mayHaveForgotten(named(5, at: 0).request, firstEpoch: 0))
        XCTAssertFalse(table.mayHaveForgotten(named(1, of: 2, at: 0).request, firstEpoch: 0))
    }

    func test_idsOfPrimaries_areTheirNodesOwn_forAWhile() {
        for random in [0, 1, UInt64.max, 1 << 62] {
            let id = RequestID(origin: RequestID.originOfNode(random), number: 7)
            XCTAssertFalse(id.isOfPrimary)
            XCTAssertTrue(id.ofPrimary.isOfPrimary)
            XCTAssertFalse(id.ofPrimary.isNamed)
            XCTAssertEqual(id.ofPrimary.general, id)
            XCTAssertEqual(id.general, id)
        }
        // Clients that name their writes have all of the other bits.
        let named = RequestID(origin: RequestID.originOfClient(.max), number: 7)
        XCTAssertFalse(named.isOfPrimary)
        XCTAssertEqual(named.general, named)
    }

    func test_tail_hasOnlyWhatTheCopyContains() {
        let table = RequestTable(countMax: Self.countMax)
        for number in 1...5 { table.remember(request(UInt64(number))) }
        let tail = table.tail(through: Version(epoch: 2, sequence: 2))
        XCTAssertEqual(tail.requests, [request(1), request(2)])
    }
}

extension RequestTable {
    /// - Returns: what is not to be kept any more.
    @discardableResult
    fileprivate func remember(_ request: RememberedRequest, now: Instant = .zero) -> [RememberedRequest] {
        var dropped: [RememberedRequest] = []
        remember(request, now: now) { dropped.append($0) }
        return dropped
    }
}

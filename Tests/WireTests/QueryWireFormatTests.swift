import TorcRequests
import TorcTestRandom
import XCTest

@testable import TorcBase
@testable import TorcModel
@testable import TorcWire

/// Questions to slots, transactions, and what they are answered: any of them is what it was after its form on the wire,
/// and is refused where it is cut off.
final class QueryWireFormatTests: XCTestCase {
    private var random = SeededGenerator(seed: 41)

    private func check<Word: WireFormat & Equatable>(_ word: Word, line: UInt = #line) throws {
        var writer = ByteWriter()
        writer.write(word)
        var reader = ByteReader(writer.bytes)
        let read: Word = try reader.read()
        XCTAssertEqual(read, word, line: line)
        XCTAssertTrue(reader.isAtEnd, line: line)
        let count = Int.random(in: 0..<writer.bytes.count, using: &random)
        var cut = ByteReader(writer.bytes, in: 0..<count)
        XCTAssertThrowsError(try Word(from: &cut), "\(count) of \(writer.bytes.count) bytes", line: line)
    }

    private func list<Element>(_ countMax: Int, _ make: () -> Element) -> [Element] {
        (0..<Int.random(in: 0...countMax, using: &random)).map { _ in make() }
    }

    private func one<Element>(_ elements: [Element]) -> Element { elements[Int.random(in: 0..<elements.count, using: &random)] }
    private func bytes() -> [UInt8] { random.bytes(Int.random(in: 0...9, using: &random)) }
    private func version() -> Version { Version(epoch: Epoch.random(in: 1...9, using: &random), sequence: random.next() >> 24) }
    private func time() -> Timestamp { Timestamp(milliseconds: random.next()) }
    private func entry() -> Entry { Entry(value: bytes(), version: version(), timestamp: time(), expiry: one([nil, time()])) }
    private func present() -> Present { one([.nothing, .entry(entry()), .replaced(version())]) }

    private func write() -> Write {
        Write(
            one([
                .read, .set(bytes()), .delete, .keep, .add(Int64(truncatingIfNeeded: random.next())), .addDecimal(bytes()),
                .append(bytes()), .overwrite(offset: random.next(), bytes()),
            ]),
            if: one([.any, .absent, .present, .value(bytes()), .version(version())]),
            for: one([.forever, .kept, .milliseconds(random.next()), .until(time())]), answersOld: one([true, false]))
    }

    private func keyedWrite() -> KeyedWrite { KeyedWrite(key: bytes(), write: write(), isRequired: one([true, false])) }

    private func single() -> WriteAnswer {
        one([
            .written(one([.none, .number(.min), .value(nil), .value(bytes()), .old(present())])), .conflict(present()),
            .refused(one(OperationFault.allCases)),
        ])
    }

    private func piece() -> SlotPiece {
        let kind = one([SlotPiece.Kind.first, .next, .changes, .same, .firstNewer, .nextNewer])
        return SlotPiece(
            slot: Slot(key: bytes()), kind: kind, isLast: one([true, false]), version: version(),
            removed: list(3) { bytes() }, entries: EntryRun(list(3) { KeyedEntry(key: bytes(), entry: entry()) }),
            kept: kind.isNewer ? KeptEntries(list(3) { random.next() }, through: one([nil, bytes()])) : KeptEntries())
    }

    private func batchAnswer() -> WriteAnswer {
        one([.batch(list(3) { single() }), .aborted(at: UInt32(truncatingIfNeeded: random.next()), single()), single()])
    }

    func test_anyOperation_isTheSameThroughItsForm() throws {
        for _ in 0..<2_000 {
            try check(TorcRequests.Operation.query(.entries(list(5) { bytes() })))
            try check(
                TorcRequests.Operation.query(
                    .keys(
                        after: one([nil, bytes()]), countMax: UInt32(truncatingIfNeeded: random.next()))))
            try check(TorcRequests.Operation.query(.holders(version())))
            try check(TorcRequests.Operation.query(.place(KeyMark(hash: random.next()), after: one([nil, bytes()]))))
            try check(TorcRequests.Operation.query(.randomKey))
            try check(TorcRequests.Operation.query(.emptySlots))
            try check(Outcome.answer(.slots([1, .max])))
            try check(
                TorcRequests.Operation.query(
                    .page(after: one([nil, bytes()]), known: one([nil, version()]), takesLarge: one([true, false]))))
            let cut = Cut(number: version().rawValue, slotsDone: one([0, 7, Slot.count]))
            for query in [
                .page(after: bytes(), cut: cut), .closeCut(cut.number), SlotQuery.openCut,
            ] {
                try check(TorcRequests.Operation.query(query))
            }
            try check(TorcRequests.Operation.query(.entriesSince(list(5) { bytes() }, version())))
            try check(TorcRequests.Operation.batch([keyedWrite()] + list(4) { keyedWrite() }))
        }
    }

    func test_anyOutcome_isTheSameThroughItsForm() throws {
        for _ in 0..<2_000 {
            try check(Outcome.answer(.entries(list(4) { one([nil, entry()]) })))
            try check(Outcome.answer(.keys(list(4) { bytes() }, after: one([nil, bytes()]), total: random.next())))
            try check(Outcome.answer(.count(random.next())))
            try check(Outcome.answer(.entriesAt(list(4) { one([nil, entry()]) }, version())))
            try check(Outcome.answer(.piece(one([nil, piece()]))))
            try check(Outcome.batch(version: version(), timestamp: time(), list(4) { single() }))
            try check(Outcome.aborted(at: 3, single()))
            try check(
                RememberedRequest(
                    request: RequestID(origin: random.next(), number: random.next()), version: version(), timestamp: time(),
                    answer: BriefAnswer(batchAnswer())))
        }
    }

    func test_mark_thatNoKeyHas_isRefused() {
        for mark in [0, 1 << KeyMark.bits, .max] as [UInt64] {
            var writer = ByteWriter()
            writer.write(UInt8(4))
            writer.write(mark)
            writer.write(false)
            var reader = ByteReader(writer.bytes)
            XCTAssertThrowsError(try SlotQuery(from: &reader))
        }
    }

    /// What says that it has many, and has not, allocates nothing for them.
    func test_announcedCounts_areRefusedWhereTheBytesAreNotThere() {
        for kind: UInt8 in [3, 5] {
            for second: UInt8 in [0, 1, 2, 255] {
                var reader = ByteReader([kind, second, 255, 255, 255, 127, 1, 2, 3])
                XCTAssertThrowsError(try TorcRequests.Operation(from: &reader))
            }
        }
        var reader = ByteReader([10, 1, 255, 255, 255, 127, 1])
        XCTAssertThrowsError(try Outcome(from: &reader))
        reader = ByteReader([10, 2, 255, 255, 255, 127, 1])
        XCTAssertThrowsError(try Outcome(from: &reader))
    }

    func test_batch_ofTooMany_isRefused() {
        let write = KeyedWrite(key: [1], write: Write(.read, for: .kept))
        for (count, isRefused) in [(Limits.batchWritesMax, false), (Limits.batchWritesMax + 1, true)] {
            var writer = ByteWriter()
            writer.write(TorcRequests.Operation.batch(Array(repeating: write, count: count)))
            var reader = ByteReader(writer.bytes)
            XCTAssertEqual((try? TorcRequests.Operation(from: &reader)) == nil, isRefused)
        }
    }

    func test_randomBytes_neverTrap() {
        for _ in 0..<20_000 {
            let start: [UInt8] = one([[3], [5], [5, 1], [5, 2], [5, 3], [5, 4], [5, 5], [5, 6], [5, 7], [5, 8]])
            var reader = ByteReader(start + random.bytes(Int.random(in: 0..<60, using: &random)))
            _ = try? TorcRequests.Operation(from: &reader)
            let answer: [UInt8] = one([[10, 1], [10, 2], [10, 3], [10, 4], [10, 5, 1, 1, 1, 1, 1], [8], [9]])
            reader = ByteReader(answer + random.bytes(Int.random(in: 0..<60, using: &random)))
            _ = try? Outcome(from: &reader)
        }
    }
}

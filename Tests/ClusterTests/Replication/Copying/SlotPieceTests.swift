import TorcBase
import TorcModel
import TorcRequests
import TorcTestShards
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// Copies of a slot for somebody outside of the ring, while it is written to, on whole nodes in virtual time.
final class SlotPieceTests: XCTestCase {
    private typealias Operation = TorcRequests.Operation

    private var nodes = TestNodes()
    private let key = TestNodes.keys[0]
    private var slot: Slot { Slot(key: key) }
    private func tagged(_ number: Int) -> [UInt8] { [UInt8(ascii: "{")] + key + Array("}\(100 + number)".utf8) }

    private func begin(_ count: Int) {
        nodes = TestNodes()
        _ = nodes.makeRing(count)
        nodes.run(for: .seconds(3))
    }

    private var asked: TestHost { nodes.hosts.first { $0.isRunning } ?? nodes.hosts[0] }

    private func openCut() -> Cut? {
        if case .answer(.count(let number))? = nodes.ask(asked, .query(.openCut), key) { Cut(number: number) } else { nil }
    }

    private func ask(_ query: SlotQuery) throws -> SlotPiece? {
        guard case .answer(.piece(let piece))? = nodes.ask(asked, .query(query), key) else {
            XCTFail("no answer to \(query)")
            return nil
        }
        return piece
    }

    private func write(_ operation: Operation, _ key: [UInt8]) {
        guard case .written? = nodes.ask(asked, operation, key) else { return XCTFail("not written") }
    }

    /// All keys from `first` on in one step.
    private func writeTogether(_ value: UInt8, _ keys: [[UInt8]]) {
        let items = keys.map { KeyedWrite(key: $0, write: Write(.set([UInt8](repeating: value, count: 40_000)), for: .forever)) }
        guard case .batch? = nodes.ask(nodes.hosts[0], .batch(items), key) else { return XCTFail("not written") }
    }

    private func apply(_ piece: SlotPiece, to copy: inout [[UInt8]: Entry]) {
        if piece.kind == .first || piece.kind == .firstNewer { copy = [:] }
        for item in piece.entries.entries { copy[item.key] = item.entry }
    }

    /// More of them than one page looks through, with keys before and behind them.
    func test_replies_areInNoPiece_andHideNoKey() throws {
        begin(3)
        let keys = [tagged(0), [0xFF] + tagged(1)]
        write(.set(value: [1], ttlMilliseconds: nil), keys[0])
        let before = try XCTUnwrap(try ask(.page(after: []))).version
        writeTogether(1, keys + (0..<50).map { Space.replies.name(of: [$0], in: slot) })
        for known in [nil, before] {
            var pages = [try XCTUnwrap(try ask(.page(after: nil, known: known)))]
            while let last = pages.last, !last.isLast, pages.count < 10 {
                pages.append(try XCTUnwrap(try ask(.page(after: last.end, known: known))))
            }
            XCTAssertEqual(pages.flatMap(\.entries.entries).map(\.key), keys)
        }
    }

    /// Between any two pages a step writes all keys anew, one comes and one goes.
    private func checkCopy(of count: Int) throws {
        begin(count)
        let keys = (0..<20).map(tagged)
        writeTogether(0, keys)
        var copy: [[UInt8]: Entry] = [:]
        let cut = try XCTUnwrap(openCut())
        var page = try XCTUnwrap(try ask(.page(after: nil, cut: cut)))
        apply(page, to: &copy)
        var pages = 1
        while !page.isLast {
            writeTogether(UInt8(pages), keys)
            write(.set(value: [1], ttlMilliseconds: nil), tagged(30 + pages))
            if pages > 1 { write(.delete, tagged(29 + pages)) }
            page = try XCTUnwrap(try ask(.page(after: page.end, cut: cut)))
            apply(page, to: &copy)
            pages += 1
        }
        XCTAssertGreaterThan(pages, 2, "one page has all: this tests nothing")
        XCTAssertEqual(Set(copy.keys), Set(keys))
        XCTAssertEqual(Set(copy.values.map { $0.value[0] }), [0])
    }

    func test_pagesAtACut_ofThree_areTheSlotOfOneMoment() throws { try checkCopy(of: 3) }

    func test_pagesAtACut_ofALoneNode_areTheSlotOfOneMoment() throws { try checkCopy(of: 1) }

    /// The slot as it is now, and its version.
    private func copyAll(known: Version? = nil, meanwhile: () -> Void = {}) throws -> (
        copy: [[UInt8]: Entry], marks: Set<UInt64>, version: Version, kinds: [SlotPiece.Kind]
    ) {
        var copy: [[UInt8]: Entry] = [:]
        let cut = try XCTUnwrap(openCut())
        var page = try XCTUnwrap(try ask(.page(after: nil, known: known, cut: cut)))
        var (marks, kinds) = (page.kept.marks, [page.kind])
        apply(page, to: &copy)
        while !page.isLast {
            meanwhile()
            page = try XCTUnwrap(try ask(.page(after: page.end, known: page.kind.isNewer ? known : nil, cut: cut)))
            marks += page.kept.marks
            kinds.append(page.kind)
            apply(page, to: &copy)
        }
        return (copy, Set(marks), page.version, kinds)
    }

    /// Who has the slot as it was gets what is new, and can tell from the marks what is there no more.
    func test_pages_ofWhatIsNewer_leadFromTheSlotAsItWasToWhatItIs() throws {
        begin(3)
        let keys = (0..<80).map(tagged)
        writeTogether(0, Array(keys[..<40]))
        writeTogether(0, Array(keys[40...]))
        let old = try copyAll()
        XCTAssertEqual(old.copy.count, 80)
        let same = try XCTUnwrap(try ask(.page(after: nil, known: XCTUnwrap(ask(.page(after: nil))).version)))
        XCTAssertEqual(same, SlotPiece(slot: slot, kind: .same, isLast: true, version: same.version))

        writeTogether(1, Array(keys[3..<6]))
        for key in keys[10..<13] { write(.delete, key) }
        // Gone and back: what was there is not there any more.
        write(.set(value: [9], ttlMilliseconds: nil), keys[10])
        let expected = try copyAll().copy
        var steps = 0
        let new = try copyAll(known: old.version) { [self] in
            steps += 1
            write(.delete, keys[20 + steps])
            write(.set(value: [7], ttlMilliseconds: nil), keys[60 + steps])
        }
        XCTAssertTrue(new.kinds.count > 1 && new.kinds.allSatisfy(\.isNewer), "\(new.kinds)")
        XCTAssertLessThan(new.copy.count, 20, "what is known came once more")
        var whole = old.copy.filter { new.marks.contains(KeptEntries.mark(of: $0.key, $0.value.version)) }
        whole.merge(new.copy) { $1 }
        XCTAssertEqual(whole, expected)
        XCTAssertEqual(whole.count, 78)
    }

    /// Whoever leads the slot by then.
    func test_pages_ofWhatIsNewer_afterKillsAndAJoin_leadToWhatThereIs() throws {
        begin(3)
        let keys = (0..<30).map(tagged)
        for key in keys { write(.set(value: [0], ttlMilliseconds: nil), key) }
        var old = try copyAll()
        var kinds: Set<SlotPiece.Kind> = []
        for round in 1...4 {
            if round == 4 {
                nodes.join(TestNodes.settings(4), through: nodes.hosts[0])
            } else {
                let leader = try XCTUnwrap(nodes.hosts.first { $0.node?.replicator.replica(slot).leadership != nil })
                nodes.kill(leader)
                nodes.run(for: .seconds(3))
                write(.delete, keys[round])
                _ = try nodes.restart(leader)
            }
            nodes.run(for: .seconds(5))
            write(.delete, keys[10 + round])
            write(.set(value: [UInt8(round)], ttlMilliseconds: nil), keys[20 + round])
            let new = try copyAll(known: old.version)
            kinds.formUnion(new.kinds)
            var whole = old.copy.filter { new.marks.contains(KeptEntries.mark(of: $0.key, $0.value.version)) }
            whole.merge(new.copy) { $1 }
            old = try copyAll()
            XCTAssertEqual(whole, old.copy, "round \(round)")
        }
        XCTAssertEqual(old.copy.count, 30 - 4 - 3)
        XCTAssertEqual(kinds, [.firstNewer], "all of it came once more")
    }

    func test_page_ofASlotThatWasSetBack_isWhole() throws {
        begin(3)
        write(.set(value: [1], ttlMilliseconds: nil), tagged(1))
        let now = try XCTUnwrap(try ask(.page(after: nil))).version
        let later = Version(epoch: now.epoch, sequence: now.sequence + 1)
        XCTAssertEqual(try ask(.page(after: nil, known: later))?.kind, .first)
        XCTAssertNil(try ask(.page(after: tagged(0), known: later)), "it began otherwise")
    }

    func test_slot_goesOn_onlyFromWhatNoEpochHasUndone() {
        func version(_ epoch: Epoch, _ sequence: UInt64) -> Version { Version(epoch: epoch, sequence: sequence) }
        let replica = Replica(shard: slot.shard)
        replica.bases.add(version(3, 7), of: 4, after: 3)
        replica.bases.add(version(3, 7), of: 5, after: 4)
        replica.log = ShardLog(at: version(5, 2))
        for (from, isThere) in [
            (version(5, 2), true), (version(5, 3), false), (version(5, 1), true), (version(3, 7), true), (version(3, 1), true),
            // Undone; given by nobody; and of before what is known here.
            (version(3, 8), false), (version(4, 1), false), (version(2, 1), false), (version(6, 1), false),
        ] { XCTAssertEqual(replica.descends(from: from), isThere, "\(from)") }
    }

    func test_page_withALargeValue_isForWhoAsksForItAlone() throws {
        begin(3)
        write(.set(value: [UInt8](repeating: 1, count: Limits.piecePayloadMax + 1), ttlMilliseconds: nil), key)
        let brief = try XCTUnwrap(try ask(.page(after: nil, takesLarge: false)))
        XCTAssertTrue(brief.entries.isEmpty && !brief.isLast && brief.end == nil)
        XCTAssertEqual(try ask(.page(after: nil))?.entries.count, 1)
    }
}

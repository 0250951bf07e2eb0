import TorcBase
import TorcModel
import TorcTestShards
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// Copies of a slot for somebody outside of the ring, while it is written to, on whole nodes in virtual time.
final class SlotPieceTests: XCTestCase {
    private typealias Operation = TorcModel.Operation

    private var nodes = TestNodes()
    private let key = TestNodes.keys[0]
    private var slot: Slot { Slot(key: key) }
    private func tagged(_ number: Int) -> [UInt8] { [UInt8(ascii: "{")] + key + Array("}\(100 + number)".utf8) }

    private func begin(_ count: Int, backlog: Int? = nil) {
        nodes = TestNodes()
        _ = nodes.makeRing(count) { if let backlog { $0.replication.backlogBytesMax = backlog } }
        nodes.run(for: .seconds(3))
    }

    private var asked: TestHost { nodes.hosts.first { $0.isRunning } ?? nodes.hosts[0] }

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
        for key in piece.removed { copy[key] = nil }
        for item in piece.entries.entries { copy[item.key] = item.entry }
    }

    /// More of them than one page looks through, with keys before and behind them.
    func test_replies_areInNoPiece_andHideNoKey() throws {
        begin(3)
        let keys = [tagged(0), [0xFF] + tagged(1)]
        write(.set(value: [1], ttlMilliseconds: nil), keys[0])
        let before = try XCTUnwrap(try ask(.page(after: []))).version
        writeTogether(1, keys + (0..<50).map { Space.replies.name(of: [$0], in: slot) })
        XCTAssertEqual(try ask(.changes(since: before)).map { Set($0.entries.entries.map(\.key)) }, Set(keys))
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
        var page = try XCTUnwrap(try ask(.page(after: nil)))
        var version = page.version
        apply(page, to: &copy)
        var pages = 1
        while !page.isLast {
            writeTogether(UInt8(pages), keys)
            write(.set(value: [1], ttlMilliseconds: nil), tagged(30 + pages))
            if pages > 1 { write(.delete, tagged(29 + pages)) }
            page = try XCTUnwrap(try ask(.page(after: page.end)))
            apply(page, to: &copy)
            pages += 1
        }
        XCTAssertGreaterThan(pages, 2, "one page has all: this tests nothing")
        XCTAssertGreaterThan(Set(keys.map { copy[$0]?.version }).count, 1, "nothing was written meanwhile: this tests nothing")
        var changes: SlotPiece
        repeat {
            changes = try XCTUnwrap(try ask(.changes(since: version)))
            apply(changes, to: &copy)
            version = changes.version
        } while !changes.isLast
        XCTAssertEqual(Set(keys.map { copy[$0]?.version }).count, 1, "what one step wrote is there whole or not at all")
        XCTAssertEqual(Set(copy.keys), Set(keys + [tagged(29 + pages)]))
        for (key, entry) in copy { XCTAssertEqual(nodes.ask(nodes.hosts[0], .get, key), .found(entry)) }
    }

    func test_pagesAndChanges_ofThree_areTheSlotOfOneMoment() throws { try checkCopy(of: 3) }

    func test_pagesAndChanges_ofALoneNode_areTheSlotOfOneMoment() throws { try checkCopy(of: 1) }

    func test_changes_sinceWhatIsForgotten_areNone() throws {
        begin(3)
        writeTogether(0, (0..<20).map(tagged))
        let page = try XCTUnwrap(try ask(.page(after: nil)))
        XCTAssertFalse(page.isLast)
        write(.delete, tagged(1))
        nodes.run(for: .seconds(8))
        for number in 2..<5 {
            write(.delete, tagged(number))
            nodes.run(for: .seconds(1))
        }
        XCTAssertNil(try ask(.changes(since: page.version)))
        XCTAssertNil(try ask(.changes(since: Version(epoch: 90, sequence: 1))), "that has not been yet")
    }

    /// All that was written, with what is on the way: the slot as it is now, and its version.
    private func copyAll(known: Version? = nil, meanwhile: () -> Void = {}) throws -> (
        copy: [[UInt8]: Entry], marks: Set<UInt64>, version: Version, kinds: [SlotPiece.Kind]
    ) {
        var copy: [[UInt8]: Entry] = [:]
        var page = try XCTUnwrap(try ask(.page(after: nil, known: known)))
        var (marks, kinds) = (page.kept.marks, [page.kind])
        apply(page, to: &copy)
        guard !page.isLast else { return (copy, Set(marks), page.version, kinds) }
        var version = page.version
        while !page.isLast {
            meanwhile()
            page = try XCTUnwrap(try ask(.page(after: page.end, known: page.kind.isNewer ? known : nil)))
            marks += page.kept.marks
            kinds.append(page.kind)
            apply(page, to: &copy)
        }
        while true {
            let changes = try XCTUnwrap(try ask(.changes(since: version)))
            apply(changes, to: &copy)
            version = changes.version
            if changes.isLast { return (copy, Set(marks), version, kinds) }
        }
    }

    /// Who has the slot as it was gets what is new, and can tell from the marks what is there no more.
    func test_pages_ofWhatIsNewer_leadFromTheSlotAsItWasToWhatItIs() throws {
        begin(3)
        let keys = (0..<80).map(tagged)
        writeTogether(0, Array(keys[..<40]))
        writeTogether(0, Array(keys[40...]))
        let old = try copyAll()
        XCTAssertEqual(old.copy.count, 80)
        let same = try XCTUnwrap(try ask(.page(after: nil, known: old.version)))
        XCTAssertEqual(same, SlotPiece(slot: slot, kind: .same, isLast: true, version: old.version))

        writeTogether(1, Array(keys[3..<6]))
        for key in keys[10..<13] { write(.delete, key) }
        // Gone and back: what was there is not there any more.
        write(.set(value: [9], ttlMilliseconds: nil), keys[10])
        var steps = 0
        let new = try copyAll(known: old.version) { [self] in
            steps += 1
            write(.delete, keys[20 + steps])
            write(.set(value: [7], ttlMilliseconds: nil), keys[60 + steps])
        }
        XCTAssertTrue(new.kinds.count > 1 && new.kinds.allSatisfy(\.isNewer), "\(new.kinds)")
        XCTAssertLessThan(new.copy.count, 20, "what is known came once more")
        let changed = Set(keys[21...20 + steps])
        var whole = old.copy.filter {
            new.marks.contains(KeptEntries.mark(of: $0.key, $0.value.version)) && !changed.contains($0.key)
        }
        whole.merge(new.copy) { $1 }
        XCTAssertEqual(whole, try copyAll().copy)
        XCTAssertEqual(whole.count, 78 - steps)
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

    /// The log that somebody outside may need does not grow beyond the backlog.
    func test_changes_beyondTheBacklog_areForgotten() throws {
        begin(3, backlog: 300_000)
        writeTogether(0, (0..<20).map(tagged))
        let page = try XCTUnwrap(try ask(.page(after: nil)))
        XCTAssertFalse(page.isLast)
        write(.delete, tagged(1))
        XCTAssertNotNil(try ask(.changes(since: page.version)), "there was room")
        for number in 0..<20 { writeTogether(1, [tagged(number)]) }
        XCTAssertNil(try ask(.changes(since: page.version)))
    }

    func test_page_withALargeValue_isForWhoAsksForItAlone() throws {
        begin(3)
        write(.set(value: [UInt8](repeating: 1, count: Limits.piecePayloadMax + 1), ttlMilliseconds: nil), key)
        let brief = try XCTUnwrap(try ask(.page(after: nil, takesLarge: false)))
        XCTAssertTrue(brief.entries.isEmpty && !brief.isLast && brief.end == nil)
        XCTAssertEqual(try ask(.page(after: nil))?.entries.count, 1)
    }
}

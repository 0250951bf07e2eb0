import TorcModel
import XCTest

@testable import TorcBackups

final class CollectionWriterTests: XCTestCase {
    /// Notes with each head which pages had been acknowledged when it was sent.
    private final class Ring: PageSink {
        var reserved: Set<CollectionID> = []
        var renewed: Set<CollectionID?> = []
        var restored: [[UInt8]: [[UInt8]]] = [:]
        var pages: [CollectionID?: [[UInt8]]] = [:]
        private var sent: [(CollectionID?, [UInt8])] = []
        private var version: UInt64 = 100

        func reserve(_ count: Int, in slot: Slot) -> [CollectionID] {
            version += 1
            let ids = (0..<count).map { CollectionID(version: Version(rawValue: version), number: UInt32($0)) }
            reserved.formUnion(ids)
            return ids
        }

        func addPart(_ item: KeyedEntry, in slot: Slot) {
            guard let id = item.pagesID(in: slot) else {
                return renewed.formUnion([item.key.withUnsafeBytes(CollectionID.init(ofName:))])
            }
            XCTAssertTrue(reserved.contains(id))
            guard item.entry.isCollection else { return sent.append((id, item.entry.value)) }
            reserved.remove(id)
            restored[item.key] = pages.removeValue(forKey: id)
        }

        func finish() {
            for (id, value) in sent { pages[id, default: []].append(value) }
            sent = []
        }
    }

    private let slot = Slot(key: [1])

    /// A head and two pages that have its key for their value.
    private func collection(_ number: UInt32) -> [KeyedEntry] {
        let (id, key) = (CollectionID(version: Version(rawValue: 1), number: number), Array("\(number)".utf8))
        var head = [UInt8](repeating: 0, count: 21)
        CollectionHead(.list, id: id).write(to: &head)
        let items =
            [(key, Content.collection(head))] + [1, 2].map { (id.name(in: .pages, of: slot) + [0, 0, 0, $0], .plain(key)) }
        return items.map {
            KeyedEntry(key: $0, entry: Entry($1, version: .zero, timestamp: Timestamp(milliseconds: 0), expiry: nil))
        }
    }

    func test_entries_inAnyOrder_comeToWantedHeadsBehindTheirPages_andNothingElse() throws {
        let ordered = (0..<1_500).flatMap(collection) + collection(2_000).dropFirst()
        let items = ordered.indices.map { ordered[$0 * 1_999 % ordered.count] }
        var census = PageCensus()
        for item in items { try census.add(item, in: slot, isWanted: item.key.last != UInt8(ascii: "7")) }
        let ring = Ring()
        var writer = CollectionWriter(slot, pageCounts: census.counts(in: slot), to: ring)
        for (index, item) in items.enumerated() {
            _ = try writer.add(item, of: try XCTUnwrap(item.pagesID(in: slot)))
            guard index == 1_000 else { continue }
            try writer.keepReservations(at: .now + .seconds(61))
            XCTAssertEqual(ring.renewed, ring.reserved)
        }
        try writer.finish()
        XCTAssertEqual(ring.restored.count { $1 == [$0, $0] }, 1_350)
        XCTAssertTrue(ring.reserved.isEmpty && ring.pages.isEmpty)
    }

    func test_twoHeads_withTheSamePages_areRefused() throws {
        var census = PageCensus()
        try census.add(collection(1)[0], in: slot, isWanted: true)
        XCTAssertThrowsError(try census.add(collection(1)[0], in: slot, isWanted: true))
    }
}

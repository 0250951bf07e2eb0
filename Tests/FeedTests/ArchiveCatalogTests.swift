import TorcModel
import XCTest

@testable import TorcFeed

final class ArchiveCatalogTests: XCTestCase {
    private func time(_ number: Int) -> Timestamp { Timestamp(milliseconds: UInt64(number)) }

    /// Segment n has the times from 10 n to 10 n + 8.
    private func name(_ first: Int, _ last: Int? = nil, from snapshot: Int?) -> String {
        let last = last ?? first
        return SegmentName(numbers: first...last, snapshot: snapshot, times: time(first * 10)...time(last * 10 + 8)).description
    }

    private var names: [String] {
        [1, 3, 6].map(SegmentName.ofSnapshot) + ["notes.txt", name(9, from: 6) + ".partial"]
            + [nil, 1, 1, 3, 3, nil, 6, 6].enumerated().map { name($0 + 1, from: $1) }
    }

    private func deleted(from catalog: inout ArchiveCatalog) -> Set<String> {
        var names: Set<String> = []
        while let name = catalog.nextObsolete {
            names.insert(name)
            catalog.noteDeleted()
        }
        return names
    }

    func test_windows_endAtAGapAndAtAMissingFile() {
        XCTAssertEqual(ArchiveCatalog(names: names).windows.map(\.times), [time(20)...time(58), time(70)...time(88)])
        let lacking = ArchiveCatalog(names: names.filter { $0 != name(3, from: 1) && $0 != SegmentName.ofSnapshot(6) })
        XCTAssertEqual(lacking.windows.map(\.times), [time(20)...time(28)])
    }

    func test_plan_readsFromTheSnapshotThroughTheNextSegment() {
        let catalog = ArchiveCatalog(names: names)
        XCTAssertEqual(catalog.plan(for: time(39))?.snapshot, 1)
        XCTAssertEqual(catalog.plan(for: time(39))?.segments.map(\.numbers.lowerBound), [1, 2, 3, 4])
        XCTAssertEqual(catalog.plan(for: time(58))?.segments.map(\.numbers.lowerBound), [3, 4, 5])
        for outside in [19, 59, 69, 89] { XCTAssertNil(catalog.plan(for: time(outside))) }
    }

    func test_retention_keepsEveryTimeFromItsLimitOn_andTheLatestStateInAnyCase() {
        for limit in 0...100 {
            var catalog = ArchiveCatalog(names: names)
            catalog.retain(from: time(limit))
            let (before, after) = (
                ArchiveCatalog(names: names), ArchiveCatalog(names: Array(Set(names).subtracting(deleted(from: &catalog))))
            )
            for wanted in min(limit, 88)...88 {
                XCTAssertEqual(
                    after.plan(for: time(wanted))?.segments, before.plan(for: time(wanted))?.segments, "\(limit) \(wanted)")
            }
            XCTAssertEqual(after.snapshots, limit < 40 ? [1, 3, 6] : limit < 70 ? [3, 6] : [6])
        }
    }

    func test_joinedSegment_replacesItsParts_alsoAfterACrash() {
        let parts: Set<String> = [name(7, from: 6), name(8, from: 6)]
        var (running, restarted) = (ArchiveCatalog(names: names), ArchiveCatalog(names: names + [name(7, 8, from: 6)]))
        running.add(SegmentName(name(7, 8, from: 6))!)
        XCTAssertEqual(running.segments, restarted.segments)
        XCTAssertEqual(deleted(from: &running), parts)
        XCTAssertEqual(deleted(from: &restarted), parts)
    }
}

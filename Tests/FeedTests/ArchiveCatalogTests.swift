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
        XCTAssertEqual(catalog.plans(for: time(39)).map(\.snapshot), [1])
        XCTAssertEqual(catalog.plans(for: time(39)).first?.segments.map(\.numbers.lowerBound), [1, 2, 3, 4])
        XCTAssertEqual(catalog.plans(for: time(58)).first?.segments.map(\.numbers.lowerBound), [3, 4, 5])
        for outside in [19, 59, 69, 89] { XCTAssertEqual(catalog.plans(for: time(outside)), []) }
    }

    func test_gaps_areCounted_alsoOneAtTheEnd() {
        let (whole, broken) = (ArchiveCatalog(names: names), ArchiveCatalog(names: names.filter { $0 != name(7, from: 6) }))
        XCTAssertEqual([whole.gapCount, broken.gapCount], [1, 1])
        XCTAssertEqual([whole.restoresPresent, broken.restoresPresent], [true, false])
    }

    func test_retention_keepsEveryTimeOfItsSpan_andTheLatestStateInAnyCase() {
        for span in 0...100 {
            var catalog = ArchiveCatalog(names: names)
            catalog.retain(.milliseconds(span))
            let (before, after) = (
                ArchiveCatalog(names: names), ArchiveCatalog(names: Array(Set(names).subtracting(deleted(from: &catalog))))
            )
            for wanted in max(88 - span, 0)...88 {
                XCTAssertEqual(after.plans(for: time(wanted)), before.plans(for: time(wanted)), "\(span) \(wanted)")
            }
            XCTAssertEqual(after.snapshots, span > 48 ? [1, 3, 6] : span > 18 ? [3, 6] : [6], "\(span)")
        }
    }

    /// Each segment spans a second, and the odd ones begin with a snapshot.
    private func catalog(seconds: [Int]) -> ArchiveCatalog {
        let segments = seconds.enumerated().map { index, second in
            SegmentName(
                numbers: index + 1...index + 1, snapshot: index - index % 2 + 1,
                times: time(second * 1_000)...time(second * 1_000 + 999))
        }
        return ArchiveCatalog(names: segments.map(\.description) + segments.compactMap(\.snapshot).map(SegmentName.ofSnapshot))
    }

    func test_clockThatWasAhead_hasAWindowOfItsOwn_andHidesNoLaterTime() {
        let catalog = catalog(seconds: [10, 11, 3_612, 3_613, 14, 15])
        XCTAssertEqual(catalog.windows.map { $0.times.lowerBound.milliseconds / 1_000 }, [10, 3_612, 14])
        XCTAssertEqual(catalog.plans(for: time(15_500)).map { $0.candidates.map(\.numbers.lowerBound) }, [[6]])
        XCTAssertEqual(catalog.plans(for: time(12_500)), [])
        XCTAssertEqual(catalog.gapCount, 0)
    }

    func test_clockThatWasSetBack_givesAPlanForEachPassOfATime() {
        let plans = catalog(seconds: [10, 11, 12, 13, 10, 11]).plans(for: time(11_500))
        XCTAssertEqual(plans.map { $0.candidates[0].numbers.lowerBound }, [2, 6])
    }

    func test_clockThatJumpsAhead_makesNoFileObsolete() {
        var catalog = catalog(seconds: [10, 11, 12, 13, 1_000_000, 1_000_001])
        catalog.retain(.seconds(60))
        XCTAssertEqual(deleted(from: &catalog), [])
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

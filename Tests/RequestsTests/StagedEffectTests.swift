import TorcBase
import TorcModel
import TorcRequests
import XCTest

final class StagedEffectTests: XCTestCase {
    private let slot = Database(number: 1).slot(of: [])

    private func entries(_ changes: [LogEntry.KeyedChange], at version: UInt64) -> [KeyedEntry] {
        StagedEffect.staging(changes, in: slot, at: Version(rawValue: version)).map { item in
            guard case .set(let content, let expiry) = item.change else { preconditionFailure() }
            let entry = Entry(content, version: Version(rawValue: version), timestamp: Timestamp(milliseconds: 1), expiry: expiry)
            return KeyedEntry(key: item.key, entry: entry)
        }
    }

    func test_changes_comeBackAsTheyWereStaged_theFlushFirst_andSmallOnesShareAnEntry() throws {
        let soon = Timestamp(milliseconds: 5)
        let flush = LogEntry.KeyedChange(key: FlushMarker.name(in: slot), change: .set(.plain([]), expiry: nil))
        let changes: [LogEntry.Change] = [
            .set(Content(digesting: [UInt8](repeating: 1, count: Limits.largeValueBytes)), expiry: soon), .delete,
            .set(.plain([2]), expiry: soon), .set(.collection([3]), expiry: nil), .set(.plain([]), expiry: nil),
        ]
        let items = changes.enumerated().map { LogEntry.KeyedChange(key: [UInt8(9 - $0)], change: $1) }
        let staged = (entries([flush] + items[..<4], at: 255) + entries([items[4]], at: 256)).sorted {
            $0.key.lexicographicallyPrecedes($1.key)
        }
        XCTAssertTrue(try staged.flatMap(StagedEffect.changes) == [flush] + items)
        var counts: [Int] = []
        EntryRun(staged).forEach { counts.append(StagedEffect.changeCount(of: $0)) }
        XCTAssertEqual(counts, [1, 1, 3, 1])
    }

    func test_bundle_thatIsCutOff_isRefused() {
        let whole = entries([LogEntry.KeyedChange(key: [1], change: .set(.plain([2]), expiry: nil))], at: 1)[0]
        for count in whole.entry.value.indices {
            let cut = Entry(
                .plain(Array(whole.entry.value[..<count])), version: .zero, timestamp: whole.entry.timestamp, expiry: nil)
            XCTAssertThrowsError(try StagedEffect.changes(stagedAs: KeyedEntry(key: whole.key, entry: cut)))
        }
    }
}

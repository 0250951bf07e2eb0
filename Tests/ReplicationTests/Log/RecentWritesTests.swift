import TorcModel
import XCTest

@testable import TorcReplication

final class RecentWritesTests: XCTestCase {
    private let (slot, key) = (Slot(key: [1]), [UInt8(1)])

    /// The record after so many appends.
    private func record(_ count: Int) -> Entry {
        Entry(
            value: (0..<(100 + count)).map { UInt8($0) }, version: Version(rawValue: UInt64(1 + count)),
            timestamp: Timestamp(milliseconds: UInt64(count)), expiry: nil)
    }

    private func append(_ count: Int) -> LogEntry {
        let (old, new) = (record(count - 1), record(count))
        return withUnsafeTemporaryAllocation(byteCount: 100, alignment: 1) { buffer in
            let patch = new.value.withUnsafeBytes { value in
                old.value.withUnsafeBytes { PatchWriter.write(value, digest: nil, over: $0, distance: 1, to: buffer) }
            }
            return key.withUnsafeBytes { name in
                var view = ChangeView(key: name, value: patch)
                view.isPatch = true
                return LogEntry(
                    packing: view, version: new.version, request: RequestID(own: new.version), timestamp: new.timestamp, key: [],
                    answer: BriefAnswer())!
            }
        }
    }

    private func records(sent: Entry?, stored: Entry?) -> [[UInt8]: Entry?]? {
        RecentWrites([append(1), append(2)], in: slot) { _ in sent }.records(where: { _ in true }, stored: { _ in stored })
    }

    func test_patches_applyToTheRecordThatTheSourceSent() {
        XCTAssertEqual(records(sent: record(0), stored: record(0)), [key: record(2)])
    }

    func test_withoutTheSourcesRecord_theStoredOneCountsOnlyIfItIsTheLastResult() {
        XCTAssertEqual(records(sent: nil, stored: record(2)), [key: record(2)])
        XCTAssertNil(records(sent: nil, stored: record(1)))
        XCTAssertNil(records(sent: nil, stored: nil))
    }
}

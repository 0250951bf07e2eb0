import TorcBase
import TorcModel
import XCTest

@testable import TorcFeed

final class FeedCursorTests: XCTestCase {
    private func slot(_ index: Int) -> Slot { Slot(index)! }
    private func version(_ sequence: UInt64, epoch: Epoch = 1) -> Version { Version(epoch: epoch, sequence: sequence) }

    private func position(_ shard: Int, _ sequence: UInt64, epoch: Epoch = 1, shape: Epoch = 1) -> FeedPosition {
        FeedPosition(in: .init(shard: ShardID(shard)!, shape: shape), at: version(sequence, epoch: epoch))
    }

    private func entry(_ version: Version, in index: Int, at time: UInt64, _ changes: [([UInt8], [UInt8])]) -> LogEntry {
        LogEntry(
            version: version, request: RequestID(own: version), timestamp: Timestamp(milliseconds: time), key: [],
            change: .several(changes.map { .init(key: $0, change: .set(value: $1, expiry: nil), slot: slot(index)) }))
    }

    private func write(_ key: String, _ version: Version, in index: Int, at time: UInt64 = 1) -> LogEntry {
        entry(version, in: index, at: time, [(Array(key.utf8), [1])])
    }

    private func mark(_ mark: CutMark, _ version: Version, in index: Int, at time: UInt64 = 1) -> LogEntry {
        var writer = ByteWriter()
        mark.write(to: &writer)
        return entry(version, in: index, at: time, [(CutMark.name(in: slot(index)), writer.bytes)])
    }

    private func cursor(_ logs: (FeedPosition, mark: UInt64)..., skipping skipped: Set<UInt8> = []) -> FeedCursor {
        FeedCursor(at: FeedProgress(logs.map { .init(at: $0.0, mark: $0.mark) }), filter: FeedFilter(skipping: skipped))
    }

    private func keys(_ chunk: FeedChunk?) throws -> [String] {
        try XCTUnwrap(chunk).decodedRecords().map { String(decoding: $0.name, as: UTF8.self) }
    }

    func test_point_waitsForEveryLog_andHoldsBackWhatFollowsAMark() throws {
        var cursor = cursor((position(0, 0), 5), (position(1, 0), 5))
        let ahead = [write("a", version(1), in: 0, at: 70), mark(CutMark(number: 10), version(2), in: 0, at: 100)]
        cursor.take(.entries(ahead + [write("late", version(3), in: 0)]), after: position(0, 0))
        XCTAssertNil(cursor.next())
        XCTAssertEqual(cursor.wanted, [position(1, 0)])
        cursor.take(
            .entries([write("b", version(1), in: 1, at: 120), mark(CutMark(number: 20), version(2), in: 1, at: 130)]),
            after: position(1, 0))
        let chunk = cursor.next()
        XCTAssertEqual(try keys(chunk), ["a", "b"])
        XCTAssertEqual(
            chunk?.point, .init(cut: 10, time: Timestamp(milliseconds: 100), latestWrite: Timestamp(milliseconds: 120)))
        XCTAssertEqual(chunk?.progress.logs.map(\.position), [position(0, 1), position(1, 1)])
        XCTAssertNil(cursor.next())
        XCTAssertEqual(cursor.wanted, [position(0, 3)])
    }

    func test_point_isInconsistent_beforeTheFirstMarkAndAtAForbiddingOne() {
        var cursor = cursor((position(0, 0), 0))
        let marks = [
            CutMark(number: 1), CutMark(number: 2, forbidsSnapshot: true), CutMark(number: 3), CutMark(number: 4, isFinal: true),
        ]
        cursor.take(.entries(marks.map { mark($0, version($0.number), in: 0) }), after: position(0, 0))
        let points = (0..<4).compactMap { _ in cursor.next()?.point }
        XCTAssertEqual(points.map(\.isConsistent), [false, false, true, true])
        XCTAssertEqual(points.map(\.isFinal), [false, false, false, true])
    }

    func test_merge_beginsOnlyAfterBothLogs_andAnEndedLogHoldsUpNoPoint() throws {
        var cursor = cursor((position(0, 0), 5), (position(1, 7), 5))
        let union = position(0, 7, shape: 2)
        let junction = FeedAnswer.Junction(ends: [position(0, 2), position(1, 7)], starts: [union])
        cursor.take(.junction(junction), after: position(1, 7))
        XCTAssertEqual(cursor.wanted, [position(0, 0)])
        cursor.take(
            .entries([mark(CutMark(number: 10), version(1), in: 0), write("a", version(2), in: 0)]), after: position(0, 0))
        XCTAssertEqual(cursor.next()?.point?.cut, 10)
        XCTAssertNil(cursor.next())
        cursor.take(.junction(junction), after: position(0, 2))
        XCTAssertEqual(cursor.wanted, [union])
        cursor.take(.entries([mark(CutMark(number: 20), version(1, epoch: 2), in: 0)]), after: union)
        let chunk = cursor.next()
        XCTAssertEqual(try keys(chunk), ["a"])
        XCTAssertEqual(chunk?.point?.isConsistent, true)
    }

    func test_flush_comesBeforeTheKeysOfItsEntry_andOnlyOnce_andNotForASkippedDatabase() throws {
        let database = Database(number: 1)
        let home = try XCTUnwrap(database.slot)
        let marker = (FlushMarker.name(in: home), FlushMarker(version: version(1)).value)
        let entries = [
            entry(version(1), in: home.index, at: 1, [(database.name(of: [7]), [1]), marker]),
            entry(version(2), in: home.index, at: 1, [marker]), mark(CutMark(number: 10), version(3), in: 0),
        ]
        for (skipped, kinds) in [([], [.flush, .string]), ([1], [])] as [(Set<UInt8>, [FeedRecord.Kind])] {
            var cursor = cursor((position(0, 0), 5), skipping: skipped)
            cursor.take(.entries(entries), after: position(0, 0))
            XCTAssertEqual(try cursor.next()?.decodedRecords().map(\.kind), kinds)
        }
    }

    func test_start_needsAHolderOfEachLogOfTheFirstTable() {
        let absent = FeedPosition(in: position(1, 0).log, at: FeedReply.notHeld)
        XCTAssertNil(FeedProgress(tables: [[position(0, 3), absent], [position(1, 9, shape: 2)]]))
        let progress = FeedProgress(tables: [[position(0, 3), absent], [position(0, 2), position(1, 9)]])
        XCTAssertEqual(progress?.logs.map(\.position), [position(0, 3), position(1, 9)])
    }
}

import TorcBase
import TorcModel
import TorcRequests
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

    // MARK: States between points

    private func encoded(_ value: some WireFormat) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(value)
        return writer.bytes
    }

    private func set(_ key: String) -> LogEntry.KeyedChange { put(Array(key.utf8), [1]) }
    private func put(_ name: [UInt8], _ value: [UInt8]) -> LogEntry.KeyedChange {
        .init(key: name, change: .set(value: value, expiry: nil))
    }

    private func vote(in index: Int, isPrepared: Bool) -> LogEntry.KeyedChange {
        let id = Vote.ID(of: RequestID(origin: 7, number: 1), in: slot(index))
        return put(id.name, encoded(Vote(among: [slot(0), slot(1)], isPrepared ? Vote.Intent() : nil)))
    }

    /// Log n has slot n. Returns the keys of the state at each of the times.
    /// - Parameter named: the time of the entry that has a client's request id.
    private func states(at times: [UInt64], named: UInt64? = nil, of logs: [(time: UInt64, changes: [LogEntry.KeyedChange])]...)
        throws -> [String]
    {
        var cursor = FeedCursor(at: FeedProgress(logs.indices.map { .init(at: position($0, 0), mark: 5) }))
        for (index, log) in logs.enumerated() {
            let entries: [LogEntry] = log.enumerated().map { number, item in
                let version = version(UInt64(number + 1))
                return LogEntry(
                    version: version,
                    request: item.time == named
                        ? RequestID(origin: RequestID.originOfClient(1), number: 1) : RequestID(own: version),
                    timestamp: Timestamp(milliseconds: item.time), key: [],
                    change: .several(item.changes.map { .init(key: $0.key, change: $0.change, slot: slot(index)) }))
            }
            cursor.take(.entries(entries + [mark(CutMark(number: 10), version(99), in: index)]), after: position(index, 0))
        }
        var reader = ByteReader(encoded(try XCTUnwrap(cursor.next())))
        let chunk: FeedChunk = try reader.read()
        return try times.map { time in
            var cut = TimeCut(before: Timestamp(milliseconds: time), in: chunk.spans)
            return try keys(cut.applied(to: chunk)).sorted().joined()
        }
    }

    func test_timeCut_hasATransactionFromItsLastVoteOn_thoughAFailoverDelaysACommit() throws {
        let found = try states(
            at: [200, 300, 1_000, 4_000],
            of: [(100, [vote(in: 0, isPrepared: true)]), (250, [set("X"), vote(in: 0, isPrepared: false)]), (900, [set("a")])],
            [(200, [vote(in: 1, isPrepared: true)]), (3_000, [set("b")]), (3_100, [set("Y"), vote(in: 1, isPrepared: false)])])
        XCTAssertEqual(found, ["", "XY", "XYa", "XYab"])
    }

    func test_timeCut_endsALogBeforeATransactionThatAFasterClockLeavesOut() throws {
        let found = try states(
            at: [400, 600],
            of: [
                (100, [set("a")]), (100, [vote(in: 0, isPrepared: true)]), (200, [set("X"), vote(in: 0, isPrepared: false)]),
                (200, [set("b")]),
            ], [(500, [vote(in: 1, isPrepared: true)]), (500, [set("Y"), vote(in: 1, isPrepared: false)])])
        XCTAssertEqual(found, ["a", "XYab"])
    }

    func test_timeCut_hasANamedTransactionFromItsLastVoteOn() throws {
        let found = try states(
            at: [200, 400], named: 300, of: [(300, [set("X"), vote(in: 0, isPrepared: false)])],
            [(100, [vote(in: 1, isPrepared: true)]), (3_000, [set("Y"), vote(in: 1, isPrepared: false)])])
        XCTAssertEqual(found, ["", "XY"])
    }

    func test_timeCut_hasStagedEffectsOnlyWithAllVotesOfTheirTransaction() throws {
        let (id, name) = (SlotLock.ID(slot: slot(0), version: .ticket(1, in: 1)), SlotLock.name(in: slot(0)))
        var (lock, intent) = (SlotLock(id, home: id), Vote.Intent())
        let open = put(name, encoded(lock))
        (lock.state, intent.stagedUnder) = (.committed, id.version)
        let prepared = put(vote(in: 0, isPrepared: true).key, encoded(Vote(among: [slot(0), slot(1)], intent)))
        let found = try states(
            at: [300, 500],
            of: [
                (100, [open]), (200, [prepared]), (2_000, [set("W"), put(name, encoded(lock)), vote(in: 0, isPrepared: false)]),
                (2_100, [set("X"), .init(key: name, change: .delete)]),
            ], [(400, [vote(in: 1, isPrepared: true)]), (2_000, [set("Y"), vote(in: 1, isPrepared: false)])])
        XCTAssertEqual(found, ["", "WXY"])
    }

    func test_timeCut_hasATwoPhaseCommitFromItsDecisionOn() throws {
        let (home, other) = (SlotLock.ID(slot: slot(0), version: version(70)), SlotLock.ID(slot: slot(1), version: version(80)))
        var lock = SlotLock(other, home: home)
        lock.intent = .changes([])
        let found = try states(
            at: [200, 400], of: [(300, [set("X"), put(home.nameOfDecision, encoded(other))])],
            [
                (100, [put(other.nameOfIntent, encoded(lock))]),
                (3_000, [set("Y"), .init(key: other.nameOfIntent, change: .delete)]),
            ])
        XCTAssertEqual(found, ["", "XY"])
    }

    func test_timeCut_hasAllPiecesOfALongCommandOrNone_andTheWritesBetweenThemByTheirTimes() throws {
        let (id, name) = (SlotLock.ID(slot: slot(0), version: version(2)), SlotLock.name(in: slot(0)))
        var lock = SlotLock(id, home: id)
        let open = put(name, encoded(lock))
        lock.state = .committed
        let committed = put(name, encoded(lock))
        let found = try states(
            at: [200, 1_500, 2_500],
            of: [
                (100, [set("a")]), (200, [open]), (500, [committed]), (1_000, [set("X"), committed]), (2_000, [set("b")]),
                (3_000, [set("c")]), (4_000, [set("Y"), .init(key: name, change: .delete)]),
            ])
        XCTAssertEqual(found, ["a", "XYa", "XYab"])
    }

    func test_timeCut_hasNothingAfterASplitIfItLacksSomethingBefore() throws {
        var cursor = cursor((position(0, 0), 5))
        let heir = position(0, 1, shape: 2)
        cursor.take(.entries([write("a", version(1), in: 0, at: 500)]), after: position(0, 0))
        XCTAssertNil(cursor.next())
        cursor.take(.junction(.init(ends: [position(0, 1)], starts: [heir])), after: position(0, 1))
        let later = [write("b", version(1, epoch: 2), in: 0, at: 100), mark(CutMark(number: 10), version(2, epoch: 2), in: 0)]
        cursor.take(.entries(later), after: heir)
        let chunk = try XCTUnwrap(cursor.next())
        for (time, wanted): (UInt64, [String]) in [(300, []), (600, ["a", "b"])] {
            var cut = TimeCut(before: Timestamp(milliseconds: time), in: chunk.spans)
            XCTAssertEqual(try keys(cut.applied(to: chunk)), wanted)
        }
    }

    func test_start_needsAHolderOfEachLogOfTheFirstTable() {
        let absent = FeedPosition(in: position(1, 0).log, at: FeedReply.notHeld)
        XCTAssertNil(FeedProgress(tables: [[position(0, 3), absent], [position(1, 9, shape: 2)]]))
        let progress = FeedProgress(tables: [[position(0, 3), absent], [position(0, 2), position(1, 9)]])
        XCTAssertEqual(progress?.logs.map(\.position), [position(0, 3), position(1, 9)])
    }
}

import Foundation
import TorcCrypto
import TorcFeed
import TorcModel
import XCTest

@testable import TorcBackupFiles
@testable import torc

/// Archives that are written from made-up chunks. Chunk n sets the key to n just before second n, and ends at a point at that second.
final class ArchiveTests: XCTestCase {
    private let key = Array("k".utf8)
    private var folder = ""
    private var store = BackupStore()

    override func setUpWithError() throws {
        folder = NSTemporaryDirectory() + "torc-archive-\(UUID())"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    override func tearDownWithError() throws { try FileManager.default.removeItem(atPath: folder) }

    private func archive() throws -> Archive { try Archive(folder, in: store) }
    private func second(_ number: Int) -> Timestamp { Timestamp(milliseconds: UInt64(number) * 1_000) }

    private func chunk(_ number: Int, isConsistent: Bool = true) -> FeedChunk {
        let version = Version(epoch: 1, sequence: UInt64(number))
        let position = FeedPosition(in: .init(shard: ShardID(0)!, shape: 0), at: version)
        let written = Timestamp(milliseconds: second(number).milliseconds - 1)
        var chunk = FeedChunk(
            [FeedRecord(.string, of: key, in: Slot(key: key), at: version, value: Array("\(number)".utf8))],
            endingAt: FeedProgress([.init(at: position)]),
            point: .init(cut: UInt64(number), time: second(number), latestWrite: written, isConsistent: isConsistent))
        chunk.spans = [FeedSpan(in: position.log, at: written, bytes: chunk.records.count)]
        return chunk
    }

    /// With an empty snapshot at cut 2.
    private func startWriter() throws -> ArchiveWriter {
        let writer = try ArchiveWriter(archive(), ring: "r", skipping: [])
        var start = chunk(1)
        start.isStart = true
        try writer.add(start)
        let file = try store.create("\(folder)/\(SegmentName.ofSnapshot(writer.nextSnapshot))")
        var backup = try BackupWriter(BackupHead(ring: "r", time: second(1), slots: UInt32(Slot.count)), write: file.write)
        for slot in Slot.all { try backup.add(SlotPiece(slot: slot, kind: .first, isLast: true, version: .zero)) }
        try backup.finish()
        try file.finish()
        writer.add(snapshot: writer.nextSnapshot, at: 2)
        return writer
    }

    private func write(_ numbers: ClosedRange<Int>, by writer: ArchiveWriter, isConsistent: Bool = true) throws {
        for number in numbers {
            try writer.add(chunk(number, isConsistent: isConsistent))
            try writer.flush()
        }
    }

    private func value(in archive: Archive, at time: Timestamp) throws -> String {
        var found = ""
        try archive.state(at: .at(time)).forEachEntry { item, _ in
            found += String(decoding: item.entry.value, as: UTF8.self)
        } progress: { _ in
        }
        return found
    }

    private func assertRefuses(_ time: Timestamp, saying text: String, line: UInt = #line) {
        XCTAssertThrowsError(try value(in: archive(), at: time), line: line) {
            XCTAssertTrue("\($0)".contains(text), "\($0)", line: line)
        }
    }

    func test_smallSegments_areJoined_alsoUnderAReaderThatHasListedThem() throws {
        let writer = try startWriter()
        try write(2...100, by: writer)
        let early = try archive()
        try write(101...160, by: writer)
        while try writer.deleteObsoleteFile() {}
        XCTAssertLessThan(try FileManager.default.contentsOfDirectory(atPath: folder).count, 15)
        XCTAssertEqual(try value(in: early, at: second(70)), "70")
        XCTAssertEqual(try value(in: archive(), at: Timestamp(milliseconds: 155_999)), "155")
        try archive().checkAllFiles()
    }

    func test_time_isRefusedOutsideTheWindow_andRestoredFarFromAnyPoint() throws {
        let writer = try startWriter()
        try write(2...3, by: writer)
        try write(4...6, by: writer, isConsistent: false)
        try write(7...7, by: writer)
        XCTAssertEqual(try value(in: archive(), at: second(4)), "3")
        assertRefuses(second(1), saying: "1970-01-01T00:00:02.000Z to 1970-01-01T00:00:07.000Z")
        for (milliseconds, wanted): (UInt64, String) in [(4_001, "3"), (5_000, "4"), (6_000, "5"), (6_600, "6"), (7_000, "7")] {
            XCTAssertEqual(try value(in: archive(), at: Timestamp(milliseconds: milliseconds)), wanted)
        }
    }

    func test_write_ofTheWantedMillisecond_isLeftOut_sinceItMayHaveBeenSentLater() throws {
        try write(2...4, by: startWriter())
        XCTAssertEqual(try value(in: archive(), at: Timestamp(milliseconds: 3_999)), "3")
    }

    func test_patchThatDoesNotFit_asksForATrialRun_whichNamesTheDamage() throws {
        let writer = try startWriter()
        try write(2...3, by: writer)
        let usual = chunk(4)
        let patch = FeedRecord(.patchOfString, of: key, in: Slot(key: key), at: Version(epoch: 1, sequence: 4), value: [1, 2, 3])
        try writer.add(FeedChunk([patch], endingAt: usual.progress, point: usual.point))
        try writer.flush()
        XCTAssertFalse(try archive().state(at: .at(second(3))).needsTrialRun)
        XCTAssertTrue(try archive().state(at: .at(second(4))).needsTrialRun)
        assertRefuses(second(4), saying: "its changes do not fit its snapshot")
    }

    func test_temporaryFiles_showTheValuesOnlyWithoutAKey() throws {
        let value = [UInt8](repeating: UInt8(ascii: "s"), count: 1 << 20)
        func countTemporaryFilesWithTheValue() throws -> Int {
            let paths = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").map { "/proc/self/fd/\($0)" }
            return try paths.count { path in
                let name = (try? FileManager.default.destinationOfSymbolicLink(atPath: path)) ?? ""
                guard name.contains("/torc-"), name.hasSuffix("(deleted)") else { return false }
                return try BackupFile.read(path).read(1_000).suffix(100) == value.prefix(100)
            }
        }
        for keys in [nil, BackupKeys(try RingSecret.random(), from: "keys")] {
            try tearDownWithError()
            try setUpWithError()
            store = BackupStore(keys: keys)
            let (writer, queue) = (try startWriter(), try FeedQueue(encrypts: store.encrypts))
            // These are more than a restore sorts in memory.
            for number in 2...34 {
                let version = Version(epoch: 1, sequence: UInt64(number))
                let record = FeedRecord(.string, of: key, in: Slot(key: key), at: version, value: value)
                let large = FeedChunk([record], endingAt: chunk(number).progress, point: chunk(number).point)
                try writer.add(large)
                if number == 2 { try queue.add(large) }
            }
            try writer.flush()
            let state = try archive().state(at: .latest)
            XCTAssertEqual(try countTemporaryFilesWithTheValue(), keys == nil ? 2 : 0)
            var values = [try XCTUnwrap(queue.take().flatMap(BackupReader.decode) as FeedChunk?).decodedRecords()[0].value]
            try state.forEachEntry { item, _ in
                values.append(item.entry.value)
            } progress: { _ in
            }
            XCTAssertTrue(values == [value, value])
        }
    }

    func test_writer_goesOnWhereTheFilesEnd_andSegmentsOfTwoWritersAreRefused() throws {
        let writer = try startWriter()
        try write(2...3, by: writer)
        let rival = try ArchiveWriter(archive(), ring: "r", skipping: [])
        XCTAssertEqual(rival.progress, chunk(3).progress)
        XCTAssertNil(try ArchiveWriter(archive(), ring: "r", skipping: [1]).progress)
        try write(4...4, by: writer)
        let first = try XCTUnwrap(archive().catalog.segments.last)
        try write(5...6, by: rival)
        try FileManager.default.removeItem(atPath: "\(folder)/\(try XCTUnwrap(rival.catalog.segments.dropLast().last))")
        XCTAssertTrue(try archive().catalog.segments.contains(first))
        assertRefuses(second(6), saying: "two programs")
    }

    func test_writerWithoutALock_thatFindsItsNumberTaken_leavesNoFile() throws {
        let writer = try startWriter()
        try write(2...3, by: writer)
        let rivals = try (0..<2).map { _ in try ArchiveWriter(archive(), ring: "r", skipping: [], isLocked: false) }
        try write(4...4, by: rivals[0])
        XCTAssertThrowsError(try write(5...5, by: rivals[1]))
        try write(5...5, by: ArchiveWriter(archive(), ring: "r", skipping: []))
        let before = try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
        XCTAssertThrowsError(try write(6...6, by: rivals[0]))
        XCTAssertEqual(rivals.map(\.hasRival), [true, true])
        XCTAssertEqual(try FileManager.default.contentsOfDirectory(atPath: folder).sorted(), before)
    }

    func test_restoreTime_takesRFC3339WithAZone() {
        let cases: [String: UInt64?] = [
            "1970-01-01T00:00:02Z": 2_000, "1970-01-01 01:00:02.5+01:00": 2_500, "1969-12-31t23:30:00.123456-00:30": 123,
            "1970-01-01T00:00:02": nil, "1970-04-31T00:00:00Z": nil, "1970-01-01T00:00:02.Z": nil, "1960-01-01T00:00:00Z": nil,
            "Z": nil,
        ]
        for (text, time) in cases { XCTAssertEqual(RestoreTime(text), time.map { .at(Timestamp(milliseconds: $0)) }, text) }
    }
}

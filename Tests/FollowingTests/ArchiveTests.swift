import Foundation
import TorcConsole
import TorcCrypto
import TorcFeed
import TorcModel
import TorcRequests
import TorcTestRandom
import XCTest

@testable import TorcBackups
@testable import TorcBackupFiles
@testable import TorcFollowing

/// Archives that are written from made-up chunks. Chunk n sets the key to n just before second n, and ends at a point at that second.
final class ArchiveTests: XCTestCase {
    private let key = Array("k".utf8)
    private let markKey = Array("mark".utf8)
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
    private func startWriter(ring: String = "r") throws -> ArchiveWriter {
        let writer = try ArchiveWriter(archive(), ring: ring, skipping: [])
        var start = chunk(1)
        start.isStart = true
        try writer.add(start)
        try addSnapshot(at: 2, to: writer, ring: ring)
        return writer
    }

    /// It also has a key that no chunk changes, whose value is `mark`.
    private func addSnapshot(at cut: Int, to writer: ArchiveWriter, ring: String = "r", mark: String? = nil) throws {
        let file = try store.create("\(folder)/\(SegmentName.ofSnapshot(writer.nextSnapshot))")
        var backup = try BackupWriter(BackupHead(ring: ring, time: second(1), slots: UInt32(Slot.count)), write: file.write)
        for slot in Slot.all {
            var piece = SlotPiece(slot: slot, kind: .first, isLast: true, version: .zero)
            if let mark, slot == Slot(key: markKey) {
                let version = Version(epoch: 1, sequence: 1)
                let entry = KeyedEntry(
                    key: markKey, entry: Entry(value: Array(mark.utf8), version: version, timestamp: second(1), expiry: nil))
                piece = SlotPiece(slot: slot, kind: .first, isLast: true, version: version, entries: EntryRun([entry]))
            }
            try backup.add(piece)
        }
        try backup.finish()
        try file.finish()
        writer.add(SnapshotJob.Snapshot(number: writer.nextSnapshot, cut: UInt64(cut), digest: backup.digest, bytes: 0))
    }

    private func write(_ numbers: ClosedRange<Int>, by writer: ArchiveWriter, isConsistent: Bool = true) throws {
        for number in numbers {
            try writer.add(chunk(number, isConsistent: isConsistent))
            try writer.flush()
        }
    }

    private func value(in archive: Archive, at time: Timestamp) throws -> String { try value(in: archive, at: .at(time)) }

    private func value(in archive: Archive, at time: RestoreTime) throws -> String {
        var found = ""
        try archive.state(at: time).forEachEntry { item, _ in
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

    // MARK: Damage

    /// Three snapshots with their marks, and eleven segments, each of which a new writer has stored, so that none are joined.
    /// - Returns: the files by their names.
    private func makeArchive(ring: String, marks: String) throws -> [String: Data] {
        try tearDownWithError()
        try setUpWithError()
        for number in 1...11 {
            let writer = try ArchiveWriter(archive(), ring: ring, skipping: [])
            if number % 4 == 1 { try addSnapshot(at: number, to: writer, ring: ring, mark: "\(marks)\(number)") }
            try write(number...number, by: writer)
        }
        let names = try FileManager.default.contentsOfDirectory(atPath: folder)
        return try Dictionary(
            uniqueKeysWithValues: names.map { ($0, try Data(contentsOf: URL(fileURLWithPath: "\(folder)/\($0)"))) })
    }

    private func store(_ files: [String: Data]) throws {
        try tearDownWithError()
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        for (name, data) in files { try data.write(to: URL(fileURLWithPath: "\(folder)/\(name)")) }
    }

    func test_anyFileThatIsDamagedDeletedOrSwapped_givesARightRestoreOrARefusal_andTheAuditAgrees() throws {
        var random = SeededGenerator(seed: testRandom.next())
        let (foreign, files) = (try makeArchive(ring: "other", marks: "b"), try makeArchive(ring: "r", marks: "a"))
        let times = [4, 6, 8, 10].map { RestoreTime.at(second($0)) } + [.latest]
        let right = try times.map { try value(in: archive(), at: $0) }
        XCTAssertEqual(Set(right).count, times.count)
        let (names, last) = (files.keys.sorted(), try XCTUnwrap(archive().catalog.segments.last).description)
        for name in names {
            let (data, other) = (
                try XCTUnwrap(files[name]), try XCTUnwrap(names.filter { $0 != name }.randomElement(using: &random))
            )
            var flipped = data
            flipped[Int.random(in: data.indices, using: &random)] ^= 1 << UInt8.random(in: 0..<8, using: &random)
            let twin = try XCTUnwrap(names.first { $0 != name && $0.first == name.first })
            let changes: [[String: Data?]] = [
                [name: nil], [name: flipped], [name: data.prefix(Int.random(in: data.indices, using: &random))],
                [name: data + [0]],
                [name: foreign[name]], [name: files[twin]], [name: files[other], other: data],
            ]
            for (kind, change) in changes.enumerated() {
                try store(files.mapValues(Optional.some).merging(change) { $1 }.compactMapValues(\.self))
                let found = times.map { try? value(in: archive(), at: $0) }
                // Without its last file it is the archive of a moment earlier, which only the writer can tell.
                let isShorter = kind == 0 && name == last
                for (result, wanted) in zip(found, right).dropLast(isShorter ? 1 : 0) where result != nil {
                    XCTAssertEqual(result, wanted, "\(name), change \(kind)")
                }
                XCTAssertEqual(found.contains(nil), !isShorter, "\(name), change \(kind)")
                let problem = try ArchiveAudit(archive(), ring: "r").problem(with: .init(snapshot: 9, lastSegment: 11))
                XCTAssertEqual(problem == nil, found.last == right.last, "\(name), change \(kind): \(problem ?? "")")
                let isVerified = (try? archive().checkAllFiles()) != nil
                XCTAssertEqual(isVerified, isShorter || kind == 0 && name == names[0], "\(name), change \(kind)")
            }
        }
    }

    func test_retention_keepsTheFilesOfAnotherRing() throws {
        let (foreign, files) = (try makeArchive(ring: "other", marks: "b"), try makeArchive(ring: "r", marks: "a"))
        let name = SegmentName.ofSnapshot(1)
        try store(files.merging(foreign.filter { $0.key == name }) { $1 })
        let writer = try ArchiveWriter(archive(), ring: "r", skipping: [])
        writer.retain(.seconds(1))
        while try writer.deleteObsoleteFile() {}
        XCTAssertEqual(try archive().catalog.snapshots, [1, 9])
    }

    func test_restoreTime_takesEverySpellingThatHasAZone() {
        let spellings = [
            "2026-03-01T14:02:00Z", "2026-03-01 14:02Z", "2026-03-01 15:02:00 +0100", "2026-03-01T15:02+01",
            " 2026-03-01  14:02:00 utc ",
            "20260301T140200Z", "Sun, 01 Mar 2026 14:02:00 GMT", "Sun Mar  1 14:02:00 UTC 2026", "01/Mar/2026:09:02:00 -0500",
            "Sun 2026-03-01 14:02:00 UTC", "2026/03/01 14:02:00 UTC", "@1772373720", "1772373720000", "2026-03-01T14:02:00,000Z",
        ]
        for text in spellings { XCTAssertEqual(RestoreTime(text), .at(second(1_772_373_720)), text) }
        let cases: [String: UInt64?] = [
            "1970-01-01T00:00:02Z": 2_000, "1970-01-01 01:00:02.5+01:00": 2_500, "1969-12-31t23:30:00.123456-00:30": 123,
            "1970-01-01T00:00:02": nil, "1970-04-31T00:00:00Z": nil, "1970-01-01T00:00:02.Z": nil, "1960-01-01T00:00:00Z": nil,
            "Z": nil, "2026-03-01 14:02:00 IST": nil, "03/01/2026 14:02:00 UTC": nil, "20260301": nil,
            "@1772373720.25": 1_772_373_720_250,
        ]
        for (text, time) in cases { XCTAssertEqual(RestoreTime(text), time.map { .at(Timestamp(milliseconds: $0)) }, text) }
    }
}

import TorcTestRandom
import TorcConsole
import TorcModel
import XCTest

@testable import TorcBackupFiles
@testable import TorcBackups

/// The file of a backup: what was written is read, and nothing else is taken for it.
final class BackupFormatTests: XCTestCase {
    private var random = SeededGenerator(seed: testRandom.next())

    private let configuration: RingConfiguration = RingConfiguration(
        users: [SavedUser(line: Array("user shop on nopass ~a +get (~b +set)".utf8))].compactMap { $0 },
        settings: [SavedSetting(name: "replicas", value: "3")])

    private func entry(_ number: Int, of slot: Slot) -> KeyedEntry {
        let entry = Entry(
            value: Array("value \(number)".utf8), version: Version(epoch: 1, sequence: UInt64(number + 1)),
            timestamp: Timestamp(milliseconds: 5), expiry: number % 2 == 0 ? nil : Timestamp(milliseconds: 9))
        return KeyedEntry(key: Array("key \(number) of \(slot)".utf8), entry: entry)
    }

    private func piece(_ slot: Slot, _ kind: SlotPiece.Kind = .first, isLast: Bool = true) -> SlotPiece {
        let entries = slot.index % 500 == 0 ? [entry(1, of: slot), entry(2, of: slot)] : []
        return SlotPiece(
            slot: slot, kind: kind, isLast: isLast, version: Version(epoch: 1, sequence: 9),
            removed: kind == .changes ? [[7]] : [], entries: EntryRun(entries))
    }

    private func file(_ pieces: [SlotPiece], isFinished: Bool = true) throws -> [UInt8] {
        var bytes: [UInt8] = []
        let head = BackupHead(ring: "a ring", time: Timestamp(milliseconds: 3), slots: UInt32(Slot.count))
        var writer = try BackupWriter(head, configuration: configuration) { bytes += $0 }
        for piece in pieces { try writer.add(piece) }
        if isFinished { try writer.finish() }
        XCTAssertEqual(writer.bytes, UInt64(bytes.count))
        return bytes
    }

    private func reader(_ bytes: [UInt8]) throws(CLIError) -> BackupReader {
        var place = 0
        return try BackupReader("it") { count in
            defer { place = min(place + count, bytes.count) }
            return Array(bytes[place...].prefix(count))
        }
    }

    @discardableResult
    private func check(_ bytes: [UInt8]) throws(CLIError) -> BackupCheck {
        var reader = try reader(bytes)
        return try BackupCheck.run(&reader, name: "it", notesChanges: true)
    }

    func test_whatIsWritten_isRead() throws {
        let pieces = Slot.all.map { piece($0) }
        let bytes = try file(pieces)
        var reader = try reader(bytes)
        XCTAssertEqual(reader.head.ring, "a ring")
        XCTAssertEqual(reader.configuration, configuration)
        var read: [SlotPiece] = []
        while let next = try reader.next() { read += next }
        XCTAssertEqual(read, pieces)
        XCTAssertEqual(reader.sum?.entries, 66)
        try check(bytes)
    }

    /// Every byte that is flipped, and every place where the file is cut.
    func test_whatIsDamaged_isAlwaysTold() throws {
        let bytes = try file(Slot.all.map { piece($0) })
        let places =
            Array(0..<200) + Array(bytes.count - 200..<bytes.count)
            + (0..<300).map { _ in Int.random(in: 0..<bytes.count, using: &testRandom) }
        for place in places {
            var damaged = bytes
            damaged[place] ^= 1 << UInt8.random(in: 0..<8, using: &testRandom)
            XCTAssertThrowsError(try check(damaged), "byte \(place) flipped")
            XCTAssertThrowsError(try check(Array(bytes[..<place])), "cut at \(place)")
        }
        XCTAssertThrowsError(try check(bytes + [0]), "something follows")
    }

    func test_whatIsForeign_isToldByWhatItIs() throws {
        for (bytes, words) in [
            (Array("PK and so on, a long text".utf8), "not a backup"), ([], "not a backup"),
            (Array("TORCBKUP".utf8) + [9, 0, 0, 0], "format 9"),
        ] as [([UInt8], String)] {
            do throws(CLIError) {
                try check(bytes)
                XCTFail("it was taken for a backup")
            } catch {
                XCTAssertTrue(error.message.contains(words), error.message)
                XCTAssertEqual(error.code, .usage)
            }
        }
    }

    func test_slotThatIsNotWhole_isTold() throws {
        let all = Slot.all.map { piece($0) }
        let first = all[0].slot
        for (pieces, isWhole) in [
            (Array(all.dropFirst()), false), ([piece(first, isLast: false)] + all.dropFirst(), false),
            ([piece(first, isLast: false), piece(first, .next)] + all.dropFirst(), false),
            ([piece(first, isLast: false), piece(first, .next), piece(first, .changes)] + all.dropFirst(), true),
            ([piece(first, .changes)] + all, false), (all + [piece(first, .next)], false),
        ] {
            XCTAssertEqual((try? check(try file(pieces))) != nil, isWhole)
        }
        XCTAssertThrowsError(try check(try file(all, isFinished: false)))
    }

    func test_slotThatBeganAnew_countsFromThere() throws {
        let all = Slot.all.map { piece($0) }
        let first = all[0].slot
        let check = try check(try file([piece(first, isLast: false), piece(first, .next)] + all))
        XCTAssertEqual(check.spans[first.index], 2..<3)
        XCTAssertEqual(check.versions[first.index], Version(epoch: 1, sequence: 9))
    }

    /// A ring gets of each key only what it was at last: what was removed or changed since a page is not written.
    func test_lastWordOfAKey_isThatOfTheLastChanges() throws {
        let all = Slot.all.map { piece($0) }
        let slot = all[0].slot
        let pieces = [piece(slot, isLast: false), piece(slot, .next), piece(slot, .changes)] + all.dropFirst()
        let check = try check(try file(pieces))
        let (changed, other) = (entry(1, of: slot).key, Array("key of a page alone".utf8))
        XCTAssertEqual((0..<3).map { check.isLatest(changed, in: slot, number: $0) }, [false, false, true])
        XCTAssertTrue(check.isLatest(other, in: slot, number: 0))
    }

    func test_twoBackupsToOneFile_doNotMix() throws {
        let path = NSTemporaryDirectory() + "/torc-backup-\(UInt64.random(in: 0 ... .max))"
        let first = try BackupFile.create(path)
        XCTAssertThrowsError(try BackupFile.create(path)) {
            XCTAssertEqual(($0 as? CLIError)?.message, "another backup to \(path) is under way")
        }
        try first.write([1, 2])
        try first.finish()
        XCTAssertEqual(FileManager.default.contents(atPath: path), Data([1, 2]))
        unlink(path)
    }
}

import TorcConsole
import TorcModel
import TorcRequests
import TorcTestRandom
import XCTest

@testable import TorcBackupFiles
@testable import TorcBackups

/// A whole backup and those that go on from it are together what a whole one would be.
final class BackupChainTests: XCTestCase {
    private var random = SeededGenerator(seed: testRandom.next())
    private var folder = ""
    private var time: UInt64 = 0
    private var lineage = Lineage()
    private var lineages: SlotLineages { SlotLineages([lineage], indices: Array(repeating: 0, count: Slot.count)) }

    override func setUpWithError() throws {
        folder = NSTemporaryDirectory() + "/torc-chain-\(UInt64.random(in: 0 ... .max))"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    override func tearDownWithError() throws { try FileManager.default.removeItem(atPath: folder) }

    private func histories() -> [SlotHistory] {
        var histories = Slot.all.map(SlotHistory.init)
        for index in written { for _ in 0..<60 { histories[index].write(using: &random) } }
        return histories
    }

    /// Neighbours, and some that stand alone.
    private let written = [0, 1, 2, 3, 700, 701, 16_383]

    /// - Parameter isMixed: the pages of long slots stand behind their neighbours.
    private func write(
        _ name: String, _ histories: inout [SlotHistory], since older: String? = nil, isMixed: Bool = false,
        format: UInt32 = BackupFormat.number
    ) throws -> String {
        let path = "\(folder)/\(name)"
        let link = try older.map { try OlderBackup($0, ring: "a ring") }
        time += 1
        let head = BackupHead(
            ring: "a ring", time: Timestamp(milliseconds: time), slots: UInt32(Slot.count), older: link?.link)
        var bytes: [UInt8] = []
        var writer = try BackupWriter(head, format: format) { bytes += $0 }
        var late: [SlotPiece] = []
        let stored = try older.map { try BackupStore().check(BackupStore().open($0)).check.versions }
        let known = format == BackupFormat.number ? link?.versions(in: lineages) : stored
        lineage.add(mark: time, in: 1, id: time)
        for index in histories.indices {
            let pieces = histories[index].pieces(known: known?[index], using: &random)
            try writer.add(pieces[0])
            if isMixed { late += pieces.dropFirst() } else { for piece in pieces.dropFirst() { try writer.add(piece) } }
            if index % 256 == 255 {
                for piece in late { try writer.add(piece) }
                late = []
            }
        }
        try writer.finish(in: format == BackupFormat.number ? Array(repeating: lineage.branches.last, count: Slot.count) : [])
        try Data(bytes).write(to: URL(fileURLWithPath: path))
        return path
    }

    private func check(_ files: [String], are histories: [SlotHistory], line: UInt = #line) throws {
        var found = [[[UInt8]: Entry]](repeating: [:], count: Slot.count)
        var count = 0
        try BackupChain(files).forEachEntry { item, slot in
            found[slot.index][item.key] = item.entry
            count += 1
        } progress: { _ in
        }
        for (table, history) in zip(found, histories) { XCTAssertEqual(table, history.table, line: line) }
        XCTAssertEqual(count, histories.reduce(0) { $0 + $1.table.count }, "a key came twice", line: line)
    }

    func test_chain_isWhatAWholeOneWouldBe() throws {
        for isMixed in [false, true] {
            var histories = histories()
            var files = [try write("0", &histories, isMixed: isMixed)]
            for number in 1...3 {
                // Now and then nothing has changed.
                for slot in written {
                    for _ in 0..<[0, 1, 5, 60][Int.random(in: 0..<4, using: &testRandom)] {
                        histories[slot].write(using: &random)
                    }
                }
                files.append(try write("\(number)", &histories, since: files[number - 1], isMixed: isMixed))
                try check(files, are: histories)
            }
        }
    }

    /// They differ from the present one by their number, and by what they cannot have.
    func test_filesOfEarlierFormats_areRead() throws {
        var histories = histories()
        var files: [String] = []
        for format: UInt32 in [1, 2, 4, 7, 8] {
            histories[3].write(using: &random)
            files.append(try write("format\(format)", &histories, since: files.last, format: format))
        }
        try check(files, are: histories)
    }

    func test_backupOfAnotherHistoryOrAnEarlierFormat_sharesNoVersionWithTheRing() throws {
        var histories = histories()
        let (early, common) = (try write("early", &histories, format: 8), lineage)
        let undone = try OlderBackup(write("undone", &histories), ring: "a ring")
        XCTAssertEqual(undone.versions(in: lineages).count { $0.rawValue == .max }, 0)
        lineage = common
        lineage.add(mark: 100, in: 2, id: 100)
        for older in [undone, try OlderBackup(early, ring: "a ring")] {
            XCTAssertEqual(Set(older.versions(in: lineages)), [Version(rawValue: .max)])
        }
    }

    func test_whatIsNoChain_isToldWithWhatToDo() throws {
        var histories = histories()
        let whole = try write("monday", &histories)
        histories[3].write(using: &random)
        let second = try write("tuesday", &histories, since: whole)
        histories[3].write(using: &random)
        let third = try write("wednesday", &histories, since: second)
        let other = try write("other", &histories)
        for (files, words) in [
            ([second], "tuesday has only what changed since the backup of 1970-01-01T00:00:00.001Z"),
            ([whole, third], "wednesday has only what changed since the backup of 1970-01-01T00:00:00.002Z"),
            ([whole, third, second], "wednesday goes on from \(folder)/tuesday: name it right behind that one"),
            ([second, whole], "tuesday goes on from \(folder)/monday"), ([whole, other], "other is whole"),
            ([other, second], "tuesday has only what changed since"),
        ] {
            XCTAssertThrowsError(try BackupChain(files)) { error in
                let message = (error as? CLIError)?.message ?? ""
                XCTAssertTrue(message.contains(words), message)
                XCTAssertEqual((error as? CLIError)?.code, .usage)
            }
        }
        XCTAssertNoThrow(try BackupChain([whole, second, third]))
        XCTAssertThrowsError(try OlderBackup(whole, ring: "another")) {
            XCTAssertTrue(($0 as? CLIError)?.message.contains("is of ring a ring") ?? false, "\($0)")
        }
    }

    /// What a file leaves out has to be in those before it; a whole one leaves out nothing.
    func test_whatIsMissing_isToldBeforeAnythingIsRead() throws {
        var histories = histories()
        let whole = try write("whole", &histories)
        let older = try OlderBackup(whole, ring: "a ring")
        func file(_ older: BackupLink?, _ piece: SlotPiece) throws -> String {
            let head = BackupHead(ring: "a ring", time: Timestamp(milliseconds: 9), slots: UInt32(Slot.count), older: older)
            var bytes: [UInt8] = []
            var writer = try BackupWriter(head) { bytes += $0 }
            for slot in Slot.all {
                let kind: SlotPiece.Kind = older == nil ? .first : .same
                try writer.add(slot == piece.slot ? piece : SlotPiece(slot: slot, kind: kind, isLast: true, version: .zero))
            }
            try writer.finish()
            XCTAssertEqual(bytes[8], 14)
            let path = "\(folder)/made"
            try Data(bytes).write(to: URL(fileURLWithPath: path))
            return path
        }
        let slot = histories[0].slot
        let lost = SlotPiece(
            slot: slot, kind: .firstNewer, isLast: true, version: older.versions(in: lineages)[0],
            kept: KeptEntries([1], through: [7]))
        XCTAssertThrowsError(try BackupChain([whole, try file(older.link, lost)])) {
            XCTAssertTrue(($0 as? CLIError)?.message.contains("1 entries are missing") ?? false, "\($0)")
        }
        XCTAssertThrowsError(try BackupChain([try file(nil, lost)])) {
            XCTAssertTrue(($0 as? CLIError)?.message.contains("out of order") ?? false, "\($0)")
        }
    }
}

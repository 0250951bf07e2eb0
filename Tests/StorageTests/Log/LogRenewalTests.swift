import Foundation
import TorcStore
import XCTest

@testable import TorcStorage

/// What an earlier process wrote, and is not known to have synced, is on the disk once a start is over, though the system
/// had marked it clean: only what was written since, and synced, counts here as being there.
final class LogRenewalTests: XCTestCase {
    private func open(_ path: String, _ policy: SyncPolicy, _ tuning: DiskTuning = .tiny) throws -> DiskStore {
        try DiskStore(path: path, policy: policy, tuning: tuning, wake: {})
    }

    private func put(_ numbers: ClosedRange<UInt64>, _ store: DiskStore) -> Ticket {
        var last: Ticket = 0
        for number in numbers {
            store.put(entry(number, bytes: 100), key: [UInt8(number)], in: slot(1))
            last = store.commit(mustSync: false)
        }
        return last
    }

    /// Where the frames from a sequence on are in the first segment.
    private func frames(from sequence: UInt64, _ path: String) throws -> Range<Int> {
        let bytes = try FileSystem.readAll(path)
        let salt = try XCTUnwrap(LogSegment(head: bytes)).salt
        var (offset, start) = (LogSegment.headBytes, LogSegment.headBytes)
        while let frame = LogFrame(in: bytes, at: offset, salt: salt) {
            offset = frame.changes.upperBound
            if frame.sequence < sequence { start = offset }
        }
        return start..<offset
    }

    /// The folder as a power cut leaves it: of `unsynced`, bytes of the first segment, only what was written again is there.
    private func powerCut(_ path: String, losing unsynced: Range<Int>, but kept: [Range<Int>]) throws -> TemporaryFolder {
        let after = try TemporaryFolder()
        try after.copy(["db", "log"], ofOpenStoreAt: path)
        let segment = after.file("log/\(LogSegment.name(first: 1))")
        var bytes = try FileSystem.readAll(segment)
        for place in unsynced where !kept.contains(where: { $0.contains(place) }) { bytes[place] = 0 }
        try Data(bytes).write(to: URL(fileURLWithPath: segment))
        return after
    }

    private func check(_ folder: TemporaryFolder, has numbers: ClosedRange<UInt64>) throws {
        let store = try open(folder.path, .never)
        defer { store.close() }
        for number in numbers { XCTAssertEqual(try store.entry(in: slot(1), key: [UInt8(number)]), entry(number, bytes: 100)) }
    }

    func test_start_afterAFailedSync_writesAnewWhatWasNotSyncedAndNothingElse() throws {
        let folder = try TemporaryFolder()
        let store = try open(folder.path, .always)
        let last = put(1...3, store)
        waitUntil("three are durable") { store.durable == last }
        let segment = folder.file("log/\(LogSegment.name(first: 1))")
        FaultyDisk.failing(with: EIO) {
            _ = put(4...5, store)
            waitUntil("the failure") { store.failure != nil }
        }
        store.close()
        let found = try frames(from: 1, segment)
        var again: DiskStore?
        let rewritten = try FaultyDisk.rewritten { again = try open(folder.path, .always) }
        defer { again?.close() }
        XCTAssertNotNil(try again?.entry(in: slot(1), key: [4]), "what could be read counts")
        let isWhole = try again?.entry(in: slot(1), key: [5]) != nil
        let ranges = rewritten[segment] ?? []
        // The last frame that was synced says so only in the one after it.
        XCTAssertEqual(ranges.first?.lowerBound, try frames(from: 4, segment).lowerBound)
        XCTAssertEqual(ranges.last?.upperBound, found.upperBound)
        let after = try powerCut(folder.path, losing: frames(from: 4, segment), but: ranges)
        try check(after, has: 1...(isWhole ? 5 : 4))
    }

    func test_start_afterAKillBeforeAnySync_writesAllOfItAnew() throws {
        let folder = try TemporaryFolder()
        var tuning = DiskTuning.tiny
        (tuning.writeBackSeconds, tuning.writeBackBytes) = (1_000, .max)
        let store = try open(folder.path, .never, tuning)
        defer { store.close() }
        _ = put(1...20, store)
        // As the process that is killed leaves it.
        let killed = try powerCut(folder.path, losing: 0..<0, but: [])
        let segment = killed.file("log/\(LogSegment.name(first: 1))")
        let end = try frames(from: 1, segment).upperBound
        var again: DiskStore?
        let rewritten = try FaultyDisk.rewritten { again = try open(killed.path, .never, tuning) }
        defer { again?.close() }
        XCTAssertEqual(rewritten[segment], [0..<end])
        try check(try powerCut(killed.path, losing: 0..<end, but: rewritten[segment] ?? []), has: 1...20)
    }

    func test_start_afterAStop_writesNothingAnew() throws {
        let folder = try TemporaryFolder()
        let store = try open(folder.path, .never)
        _ = put(1...100, store)
        store.close()
        let rewritten = try FaultyDisk.rewritten { try open(folder.path, .never).close() }
        XCTAssertEqual(rewritten.keys.filter { $0.hasSuffix(".seg") }, [])
    }

    func test_start_whereNothingCanBeSynced_isRefused() throws {
        let folder = try TemporaryFolder()
        let store = try open(folder.path, .always)
        FaultyDisk.failing(with: EIO) {
            _ = put(1...1, store)
            waitUntil("the failure") { store.failure != nil }
        }
        store.close()
        XCTAssertThrowsError(try FaultyDisk.failing(with: EIO) { try open(folder.path, .always) })
        try check(folder, has: 1...1)
    }

    /// Its table files are synced before it lists them. The list, and the file that names the list, it writes anew.
    func test_start_rocksDB_writesItsListAnew() throws {
        let folder = try TemporaryFolder()
        var store = try open(folder.path, .always)
        _ = put(1...3, store)
        store.close()
        func list() throws -> String {
            try String(contentsOfFile: folder.file("db/CURRENT"), encoding: .utf8).trimmingCharacters(in: .newlines)
        }
        let before = try list()
        let report = folder.file("report")
        try "".write(toFile: report, atomically: false, encoding: .utf8)
        let file = try XCTUnwrap(FileHandle(forWritingAtPath: report))
        FaultyDisk.reportSyncs(to: file)
        store = try open(folder.path, .always)
        FaultyDisk.reportSyncs(to: nil)
        store.close()
        XCTAssertNotEqual(try list(), before)
        let synced = try String(contentsOfFile: report, encoding: .utf8)
        XCTAssertTrue(synced.contains("synced \(try list()) "), synced)
        XCTAssertTrue(synced.contains(".dbtmp "), synced)
    }
}

import Foundation
import TorcModel
import TorcStore
import TorcTestShards
import XCTest

@testable import TorcStorage

/// Applies that are logged as references, and patches. `DiskStoreCrashTests` has them too.
final class LogReplayTests: XCTestCase {
    private var model = StoreModel()

    private func write(_ numbers: ClosedRange<Int>, to store: DiskStore) {
        for number in numbers {
            for step in PatchedLog.steps(number) {
                store.apply(step)
                model.apply(step)
            }
            _ = store.commit(mustSync: false)
        }
    }

    private func check(_ path: String, _ tuning: DiskTuning) throws {
        let store = try DiskStore(path: path, policy: .never, tuning: tuning, wake: {})
        defer { store.close() }
        try model.checkAll(store, slots: [PatchedLog.home], bytesMax: 100_000, "")
    }

    private var withoutCheckpoints: DiskTuning {
        var tuning = DiskTuning()
        (tuning.writeBackSeconds, tuning.stopSeconds) = (1_000, 0)
        return tuning
    }

    func test_apply_logsAReference_notTheValueOrTheRequest() throws {
        let folder = try TemporaryFolder()
        let store = try DiskStore(path: folder.path, policy: .never, tuning: withoutCheckpoints, wake: {})
        defer { store.close() }
        let entry = logEntry(1, bytes: 50_000)
        store.apply(.append(entry, slot(1)))
        _ = store.commit(mustSync: false)
        let before = store.logBytes
        store.apply(.apply(entry, slot(1), keepsRequest: true))
        _ = store.commit(mustSync: false)
        XCTAssertEqual(store.logBytes - before, LogFrame.headBytes + 11)
    }

    /// Ten entries are always pending, and a segment of the usual length holds twenty.
    func test_manyPendingEntries_lengthenSegments_soThatFewAreWrittenTwice() throws {
        let (count, pending, bytes): (UInt64, UInt64, Int) = (400, 10, 5_000)
        func loggedShare(growth: Int) throws -> Double {
            let folder = try TemporaryFolder()
            var tuning = withoutCheckpoints
            (tuning.segmentBytes, tuning.segmentGrowthMax) = (20 * bytes, growth)
            let store = try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
            let entries = (1...count).map { logEntry(5 * $0 + 1, key: Array("\($0)".utf8), bytes: bytes) }
            for index in entries.indices {
                store.apply(.append(entries[index], slot(1)))
                if index >= pending { store.apply(.apply(entries[index - Int(pending)], slot(1), keepsRequest: false)) }
                _ = store.commit(mustSync: false)
            }
            let logged = store.logBytes
            store.close()
            let reopened = try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
            defer { reopened.close() }
            XCTAssertEqual(try reopened.entries(of: slot(1), bytesMax: 100_000).count, Int(count - pending))
            let sizes = LogSegment.firsts(in: folder.file("log")).compactMap {
                FileSystem.size(of: folder.file("log/\(LogSegment.name(first: $0))"))
            }
            XCTAssertLessThan(sizes.max() ?? .max, (20 * growth + 3) * bytes)
            return Double(logged) / Double(Int(count) * bytes)
        }
        XCTAssertGreaterThan(try loggedShare(growth: 1), 1.5)
        XCTAssertLessThan(try loggedShare(growth: 4), 1.2)
        XCTAssertLessThan(try loggedShare(growth: 8), 1.1)
    }

    func test_patches_logAFewBytes_andAStartReplaysThem() throws {
        let folder = try TemporaryFolder()
        let store = try DiskStore(path: folder.path, policy: .never, tuning: withoutCheckpoints, wake: {})
        write(1...20, to: store)
        let before = store.logBytes
        write(21...46, to: store)
        XCTAssertLessThan((store.logBytes - before) / 26, 200)
        store.close()
        XCTAssertEqual(store.stored, 0)
        try check(folder.path, withoutCheckpoints)
    }

    /// The bases are in RocksDB, and so are entries that are applied later.
    func test_checkpointAfterEveryBatch_leavesTheSameRecords() throws {
        let folder = try TemporaryFolder()
        var tuning = DiskTuning.tiny
        (tuning.writeBackBytes, tuning.checkpointLogBytes, tuning.segmentBytes) = (1, 1, 2_000)
        let store = try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
        for number in 1...150 {
            write(number...number, to: store)
            waitUntil("it is in the database") { store.stored + 1 == store.sequence || store.failure != nil }
        }
        store.close()
        XCTAssertNil(store.failure)
        try check(folder.path, .tiny)
    }

    /// As after a crash between the flushes of two families: the data is ahead of the position from which the log is replayed.
    func test_replay_overNewerRecords_leavesTheSameRecords() throws {
        for (position, tuning) in [(30, withoutCheckpoints), (100, withoutCheckpoints), (100, .tinyMemory)] {
            model = StoreModel()
            let folder = try TemporaryFolder()
            let store = try DiskStore(path: folder.path, policy: .never, tuning: withoutCheckpoints, wake: {})
            write(1...141, to: store)
            store.close()
            let copy = try TemporaryFolder()
            try FileManager.default.copyItem(atPath: folder.file("log"), toPath: copy.file("log"))
            try DiskStore(path: folder.path, policy: .never, tuning: .tinyMemory, wake: {}).close()
            try FileManager.default.copyItem(atPath: folder.file("db"), toPath: copy.file("db"))
            let database = try RocksDatabase.open(at: copy.file("db"), mustExist: true, tuning: .tiny)
            try database.write([.put(.meta, key: StorageKey.position, value: [UInt8(position), 0, 0, 0, 0, 0, 0, 0])])
            database.close()
            try check(copy.path, tuning)
        }
    }
}

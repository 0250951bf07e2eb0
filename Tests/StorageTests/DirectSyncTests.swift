import Foundation
import Synchronization
import TorcModel
import TorcStore
import XCTest

@testable import TorcStorage

/// The test plays the loop.
final class DirectSyncTests: XCTestCase {
    private final class Disk: Sendable {
        let writes = Mutex<[Range<Int>]>([])
        /// Replaces the outcome of each direct write.
        let fault = Mutex<DirectWriter.Outcome?>(nil)
    }

    private let disk = Disk()
    private var folder: TemporaryFolder!
    private var store: DiskStore!
    private var direct: DirectSync!
    private var count: UInt64 = 0

    /// The first segment is a spare, and only the thread can write its first batch.
    override func setUpWithError() throws {
        try XCTSkipUnless(FaultyDisk.hasDirectWrites, "this machine has no asynchronous direct writes")
        folder = try TemporaryFolder()
        var tuning = DiskTuning(rocks: .tiny, segmentBytes: 1 << 20, allowsDirectWrites: true, writeBackSeconds: 1_000)
        tuning.onDirectWrite = { [disk] file, range, outcome in
            XCTAssertNotEqual(fcntl(file, F_GETFL) & O_DSYNC, 0, "the write does not sync")
            disk.writes.withLock { $0.append(range) }
            return disk.fault.withLock { $0 } ?? outcome
        }
        try FileSystem.makeFolder(folder.file("db/log"))
        try FileSystem.writeZeros(tuning.segmentBytes, to: folder.file("db/log/1.spare"), uncached: false)
        store = try DiskStore(path: folder.file("db"), policy: .always, tuning: tuning, wake: {})
        direct = try XCTUnwrap(store.directSync)
        sync(upTo: commit())
    }

    override func tearDown() { store?.close() }

    private func commit(bytes: Int = 100) -> Ticket {
        count += 1
        store.put(entry(count, bytes: bytes), key: Array("key\(count)".utf8), in: slot(1))
        return store.commit(mustSync: false)
    }

    private func sync(upTo ticket: Ticket) {
        waitUntil("batch \(ticket) is durable, or has failed") {
            direct.finish()
            direct.start()
            return store.durable >= ticket || store.failure != nil
        }
    }

    private func assertAllAreThere(line: UInt = #line) throws {
        let copy = try TemporaryFolder()
        try copy.copy(["db"], ofOpenStoreAt: folder.path)
        let reopened = try DiskStore(path: copy.file("db"), policy: .never, tuning: .tiny, wake: {})
        defer { reopened.close() }
        XCTAssertEqual(try reopened.entries(of: slot(1), bytesMax: 1 << 20).count, Int(count), line: line)
    }

    func test_smallSyncs_needNoThread_andTouchNoEarlierBlock() throws {
        let syncs = FaultyDisk.syncCount
        for bytes in [1, 3_900, 4_096, 30_000, 100] { sync(upTo: commit(bytes: bytes)) }
        XCTAssertEqual(direct.count, 5)
        XCTAssertEqual(FaultyDisk.syncCount, syncs)
        let writes = disk.writes.withLock { $0 }
        XCTAssertEqual(writes.map(\.lowerBound), [4_096] + writes.dropLast().map(\.upperBound))
        XCTAssertEqual(writes.map { $0.count % 4_096 }, [0, 0, 0, 0, 0])
        try assertAllAreThere()
    }

    func test_batchesDuringAWrite_areNotDurableByIt_andShareTheNext() {
        let first = commit()
        direct.start()
        let last = (0..<9).map { _ in commit() }[8]
        waitUntil("the first write") {
            direct.finish()
            return direct.count == 1
        }
        XCTAssertEqual(store.durable, first)
        sync(upTo: last)
        XCTAssertEqual(direct.count, 2)
    }

    func test_largeBatches_andNewSegments_areLeftToTheThread() throws {
        for _ in 0..<3 {
            sync(upTo: commit(bytes: 200_000))
            sync(upTo: commit())
        }
        XCTAssertEqual(direct.count, 3)
        for _ in 0..<40 { sync(upTo: commit(bytes: 20_000)) }
        XCTAssertEqual(LogSegment.firsts(in: folder.file("db/log")).count, 2)
        try assertAllAreThere()
    }

    func test_declinedWrite_isDoneByTheThread_andTheNextIsDirectAgain() throws {
        disk.fault.withLock { $0 = .declined }
        let syncs = FaultyDisk.syncCount
        sync(upTo: commit())
        XCTAssertEqual([Int(direct.count), FaultyDisk.syncCount], [0, syncs + 1])
        disk.fault.withLock { $0 = nil }
        sync(upTo: commit())
        XCTAssertEqual(direct.count, 1)
        try assertAllAreThere()
    }

    func test_unsupportedWrite_isNotTriedAgain() throws {
        disk.fault.withLock { $0 = .unsupported }
        for _ in 0..<3 { sync(upTo: commit()) }
        XCTAssertEqual(disk.writes.withLock { $0.count }, 1)
        try assertAllAreThere()
    }

    func test_failedWrite_isFinal() {
        let (durable, syncs) = (store.durable, FaultyDisk.syncCount)
        disk.fault.withLock { $0 = .failed(code: EIO) }
        sync(upTo: commit())
        XCTAssertEqual(
            store.failure?.message,
            "cannot write to \(folder.file("db"))/log: Input/output error; check the disk and start the node again")
        disk.fault.withLock { $0 = nil }
        sync(upTo: commit())
        store.close()
        XCTAssertEqual(store.durable, durable)
        XCTAssertEqual([disk.writes.withLock { $0.count }, FaultyDisk.syncCount], [1, syncs])
    }

    func test_close_duringAWrite_keepsAllBatches() throws {
        _ = commit()
        direct.start()
        _ = commit()
        store.close()
        XCTAssertNil(store.failure)
        try assertAllAreThere()
    }

    func test_growingSegment_isLeftForASpare_afterAThousandBatches() throws {
        sync(upTo: commit(bytes: 1 << 20))
        for _ in 0..<1_024 { _ = commit(bytes: 1) }
        waitUntil("a direct write") {
            sync(upTo: commit(bytes: 1))
            return direct.count > 0
        }
        XCTAssertLessThan(store.logBytes, 3 << 19)
        try assertAllAreThere()
    }

    func test_padding_countsForTheWriteBackAsItIsRead() {
        for _ in 0..<20 { sync(upTo: commit()) }
        store.onTick()
        store.close()
        XCTAssertEqual(store.writeBack.unreadBytes, 0)
    }
}

import TorcTestRandom
import Foundation
import Synchronization
import TorcBase
import TorcModel
import XCTest

@testable import TorcStorage

/// RocksDB gets more than it can merge: nothing waits for that but the thread that writes back, and a stop not even for it.
final class MergingBehindTests: XCTestCase {
    private static func value(_ number: UInt64) -> Entry {
        var random = SeededGenerator(seed: testRandom.next())
        let value = (0..<2_000).map { _ in UInt8.random(in: 0...255, using: &random) }
        return Entry(value: value, version: Version(rawValue: number), timestamp: Timestamp(milliseconds: 1), expiry: nil)
    }

    /// Runs `body` on another thread.
    private func start(_ body: @escaping @Sendable () -> Void) -> @Sendable () -> Bool {
        let isOver = Monitor(false)
        Foundation.Thread.detachNewThread {
            body()
            isOver.withLock { $0 = true }
        }
        return { isOver.withLock { $0 } }
    }

    func test_flush_whileMergingStandsStill_returns() throws {
        let folder = try TemporaryFolder()
        let database = try RocksDatabase(path: folder.file("db"), tuning: .tiny)
        defer { database.close() }
        let flushes = 100
        FaultyDisk.holdingMerges {
            let isOver = start {
                do {
                    for number in 0..<flushes {
                        try database.write([.put(.data, key: [UInt8(number)], value: [1]), .put(.data, key: [255], value: [2])])
                        try database.flush()
                    }
                } catch {
                    XCTFail("\(error)")
                }
            }
            waitUntil("the flushes", seconds: 30) { isOver() }
            XCTAssertTrue(database.isBehind)
            FaultyDisk.releaseMerges()
            waitUntil("all that was begun", seconds: 30) { isOver() }
        }
        waitUntil("it is merged", seconds: 30) { !database.isBehind }
    }

    func test_farBehindWithMerging_theLogKeepsTheRest_andAStopFlushesAtOnce() throws {
        let folder = try TemporaryFolder()
        let flushes = Atomic(0)
        var tuning = DiskTuning.tiny { if $0 == .flushed { flushes.add(1, ordering: .relaxed) } }
        tuning.rocks.unmergedFilesMax = 8
        let store = try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
        var number: UInt64 = 0
        func write(_ count: Int) {
            for _ in 0..<count {
                number += 1
                store.put(Self.value(number), key: [UInt8(number % 100)], in: slot(1))
                _ = store.commit(mustSync: false)
            }
        }
        FaultyDisk.holdingMerges {
            let end = Date(timeIntervalSinceNow: 60)
            while !store.database.isBehind, Date() < end { write(10) }
            XCTAssertTrue(store.database.isBehind)
            write(500)
            XCTAssertLessThan(store.stored + 1, store.sequence)
            let before = flushes.load(ordering: .relaxed)
            let isOver = start {
                // RocksDB itself ends only when its threads do.
                waitUntil("a flush while merging stands still", seconds: 60) { flushes.load(ordering: .relaxed) > before }
                FaultyDisk.releaseMerges()
            }
            store.close()
            waitUntil("the thread that saw the flush") { isOver() }
        }
        let again = try DiskStore(path: folder.path, mustExist: true, policy: .never, tuning: tuning, wake: {})
        defer { again.close() }
        let versions = try again.entries(of: slot(1), bytesMax: 1 << 20).map(\.entry.version.rawValue)
        XCTAssertEqual(versions.sorted(), Array(number - 99...number))
    }

    func test_stop_whereRocksDBIsSlow_doesNotWaitForIt_andTheLogHasTheRest() throws {
        let folder = try TemporaryFolder()
        // The whole write-back would take half a minute.
        let tuning = DiskTuning.tiny { if $0 == .writtenBack { usleep(300_000) } }
        let store = try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
        for number in 1...1_500 as ClosedRange<UInt64> {
            store.put(Self.value(number), key: [UInt8(number % 100)], in: slot(1))
            _ = store.commit(mustSync: false)
        }
        store.close()
        XCTAssertLessThan(store.stored, store.sequence, "the stop waited for the whole write-back")
        XCTAssertNil(store.failure)
        let again = try DiskStore(path: folder.path, mustExist: true, policy: .never, tuning: .tiny, wake: {})
        defer { again.close() }
        XCTAssertEqual(
            try again.entries(of: slot(1), bytesMax: 1 << 20).map(\.entry.version.rawValue).sorted(), Array(1_401...1_500))
    }
}

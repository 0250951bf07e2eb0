import XCTest

@testable import TorcStorage

final class LargeSlotStorageTests: XCTestCase {
    private func key(_ number: Int) -> [UInt8] { Array("key\(100_000 + number)".utf8) }

    func test_scattered_comesToEveryBucketOnce() {
        var heap = Heap()
        for capacity in (3...14).map({ 1 << $0 }) + [24, 504] {
            let buckets = Buckets(capacity: capacity, slot: 0, &heap)
            XCTAssertEqual((0..<capacity).map(buckets.scattered).sorted(), Array(0..<capacity))
            buckets.free(&heap)
        }
    }

    func test_evict_whileNewKeysCome_leavesRunsOfBucketsShort() {
        var table = SlotTable()
        var heap = Heap()
        table.prepare(slot(0), seed: 1)
        var (hand, longest) = (0, 0)
        for number in 0..<24_000 {
            key(number).withUnsafeBytes { entry(1).withView(key: $0) { table.put($0, sum: 0, changed: 0, &heap) } }
            while table.count > 10_500 { hand = table.evict(from: hand, countMax: 64, stored: 0, &heap) ?? 0 }
            if number % 1_000 == 0 { longest = max(longest, table.longestRun) }
        }
        XCTAssertLessThan(longest, 500)
        XCTAssertTrue(table.free(countMax: .max, &heap))
    }

    func test_evict_whereSomethingIsRemovedInEveryBatch_makesRoomAndHidesWhatTheDatabaseStillHas() {
        let table = Table(seed: 1)
        for number in 0..<2_000 { table.put(entry(1), key: key(number), in: slot(0), batch: 1) }
        for batch in 4...8 {
            table.remove(key: key(batch), in: slot(0), batch: UInt64(batch))
            table.evict(bytesMax: 0, stored: UInt64(batch - 2), bucketsMax: 140_000)
            for unstored in [batch - 1, batch] where !table.isWhole(slot(0)) {
                guard case .removed = key(unstored).withUnsafeBytes({ table.find($0, in: slot(0)) }) else {
                    return XCTFail("the database would be asked for what batch \(unstored) removed")
                }
            }
        }
        XCTAssertLessThan(table.count, 10)
    }

    func test_removeAll_withoutAChangeAfterIt_givesMemoryBackTickByTick() {
        let store = MemoryStore()
        for number in 0..<6_000 { store.put(entry(1), key: key(number), in: slot(1)) }
        store.removeAll(in: slot(1))
        store.onTick()
        XCTAssertTrue(store.table.hasDropped)
        store.onTick()
        XCTAssertFalse(store.table.hasDropped)
    }

    func test_clear_removesWholeFilesButInAReplay_andLeavesNeighbours() throws {
        for isReplay in [false, true] {
            let folder = try TemporaryFolder()
            var tuning = DiskTuning()
            tuning.rocks.tableBytes = 8 << 10
            let database = try RocksDatabase(path: folder.file("db"), tuning: tuning.rocks)
            defer { database.close() }
            // Twice: a file that overlaps no other is only moved, not cut into small ones.
            for _ in 0..<2 {
                for place in 1...3 {
                    try database.write(
                        (0..<6_000).map { .put(.data, key: StorageKey.data(slot(place), key($0)), value: key($0)) })
                }
                _ = try database.tidy(removals: 0, isUrgent: true)
            }
            // Files that are being merged are passed over.
            waitUntil("RocksDB rests") {
                ["compaction-pending", "num-running-compactions"].allSatisfy { database.number("rocksdb.\($0)", of: .data) == 0 }
            }
            var removals = 0
            var writer = DatabaseWriter(database, behind: 0, replayTo: isReplay ? 1 : 0, tuning: tuning) { removals += $0 }
            var batch = LogBatch()
            let start = batch.count
            batch.clear(slot(2))
            _ = try writer.take(1, batch.output.whole, start..<batch.count)
            try writer.write()
            XCTAssertEqual(removals == 6_000, isReplay, "\(removals)")
            let counts = try (1...3).map { StorageKey.range(of: slot($0)) }.map {
                try database.keys(.data, from: $0.from, to: $0.to, countMax: 9_999).count
            }
            XCTAssertEqual(counts, [6_000, 0, 6_000])
        }
    }
}

import TorcBase
import XCTest

@testable import TorcStorage

/// No merge writes more than the room that is kept for it.
final class MergeSpaceTests: XCTestCase {
    /// The proportions of a node's settings. Level 2 is full at 1,280 KiB.
    private static let tuning = RocksTuning(tableBytes: 32 << 10, mergedBytesMax: 170 << 10)
    private static let count = 1_024
    private static let valueBytes = 2 << 10

    private var random = Random(seed: 1)

    private func key(_ number: Int) -> [UInt8] { [UInt8(number >> 8), UInt8(number & 255)] }
    private func noise(_ count: Int) -> [UInt8] { (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) } }

    private func withDatabase(_ body: (RocksDatabase) throws -> Void) throws {
        let folder = try TemporaryFolder()
        let database = try RocksDatabase(path: folder.path, tuning: Self.tuning)
        defer { withExtendedLifetime(folder) { database.close() } }
        try body(database)
    }

    /// Each flush has keys from all over, as a checkpoint does, and is merged before the next.
    private func fill(_ database: RocksDatabase) throws {
        let flushes = 16
        for first in 0..<flushes {
            let numbers = stride(from: first, to: Self.count, by: flushes)
            try database.write(numbers.map { .put(.data, key: key($0), value: noise(Self.valueBytes)) }, logged: false)
            try database.flush()
            waitUntil("all merges have ended", seconds: 60) {
                ["compaction-pending", "num-running-compactions"].allSatisfy { database.number("rocksdb.\($0)", of: .data) == 0 }
            }
        }
    }

    private func deleteAndTidy(_ numbers: some Sequence<Int>, in database: RocksDatabase) throws {
        try database.write(numbers.map { .delete(.data, key: key($0)) }, logged: false)
        XCTAssertTrue(try database.tidy(removals: 0, isUrgent: true))
    }

    func test_tidy_ofTwoDeletesFarApart_mergesWhatLiesBetweenInSteps() throws {
        try withDatabase { database in
            try fill(database)
            try deleteAndTidy([], in: database)
            let largest = try FaultyDisk.largestMerge { try deleteAndTidy([0, Self.count - 1], in: database) }
            XCTAssertTrue((1...Self.tuning.deepMergeBytesMax).contains(largest), "\(largest) bytes")
            XCTAssertEqual(database.totals(of: .data).count, Self.count - 2)
        }
    }

    func test_merge_intoASparseFile_leavesTheRestOfTheLevelAbove() throws {
        try withDatabase { database in
            try fill(database)
            try deleteAndTidy(1..<Self.count - 1, in: database)
            // Joins what the steps have left into one file.
            try deleteAndTidy([], in: database)
            XCTAssertEqual(database.totals(of: .data).count, 2)
            let largest = try FaultyDisk.largestMerge { try fill(database) }
            XCTAssertTrue((1...Self.tuning.deepMergeBytesMax).contains(largest), "\(largest) bytes")
        }
    }

    func test_mergeSpace_ofFewLargeFilesInLevel0_isAllOfThem() throws {
        let value = noise(1 << 20)
        for family in [RocksFamily.data, .log, .meta] {
            try withDatabase { database in
                try FaultyDisk.holdingMerges {
                    for number in 1...3 {
                        try database.write([0, number].map { .put(family, key: key($0), value: value) }, logged: false)
                        try database.flush()
                    }
                    XCTAssertEqual(database.mergeSpaceBytes, 6 << 20, family.name)
                }
            }
        }
    }

    func test_tidy_whenTheRoomIsGoneMidway_stops_andTheNextOneFinishes() throws {
        try withDatabase { database in
            try fill(database)
            try database.write((0..<Self.count).map { .delete(.data, key: key($0)) }, logged: false)
            XCTAssertFalse(try database.tidy(removals: Self.count) { _ in database.dataBytes > 1 << 20 })
            XCTAssertGreaterThan(database.totals(of: .data).count, 0)
            XCTAssertTrue(try database.tidy(removals: Self.count))
            XCTAssertEqual(database.totals(of: .data).count, 0)
        }
    }
}

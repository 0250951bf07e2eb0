import Foundation
import TorcBase
import XCTest

@testable import TorcStorage

final class RocksTuningTests: XCTestCase {
    private static func key(_ number: Int) -> [UInt8] { Array("key\(number)".utf8) }

    /// Bytes that this process has read from files, by its own account.
    private func bytesRead() throws -> Int {
        let text = try String(contentsOfFile: "/proc/self/io", encoding: .utf8)
        let line = try XCTUnwrap(text.split(separator: "\n").first { $0.hasPrefix("rchar: ") })
        return try XCTUnwrap(Int(line.dropFirst(7)))
    }

    func test_reads_ofSmallValuesBetweenLargeOnes_leaveTheLargeOnesUnread() throws {
        let folder = try TemporaryFolder()
        let database = try RocksDatabase(path: folder.path, tuning: RocksTuning())
        defer { database.close() }
        var random = TorcBase.Random(seed: 1)
        let large = (0..<32_768).map { _ in UInt8.random(in: 0...255, using: &random) }
        let small = Array(large.prefix(100))
        try database.write((100..<300).map { .put(.data, key: Self.key($0), value: $0 % 2 == 0 ? small : large) })
        try database.flush()
        let before = try bytesRead()
        for number in 50..<150 { XCTAssertEqual(try database.get(.data, key: Self.key(2 * number)), small) }
        XCTAssertLessThan((try bytesRead() - before) / 100, 4_096)
    }

    func test_tableFiles_haveTheFormatThatRocksDB78Reads() throws {
        let folder = try TemporaryFolder()
        let database = try RocksDatabase(path: folder.path, tuning: RocksTuning())
        try database.write([.put(.data, key: [1], value: [1])])
        try database.flush()
        let name = try XCTUnwrap(FileManager.default.contentsOfDirectory(atPath: folder.path).first { $0.hasSuffix(".sst") })
        let file = Array(try Data(contentsOf: URL(fileURLWithPath: "\(folder.path)/\(name)")))
        // The footer: checksum type (4 is XXH3), 40 bytes of block handles, format version, magic number.
        let footer = Array(file.suffix(53))
        XCTAssertEqual(footer[0], 4)
        XCTAssertEqual(footer[41..<45], [5, 0, 0, 0])
        XCTAssertTrue(String(decoding: file, as: UTF8.self).contains("Snappy"))

        database.close()
        var later = file
        later[later.count - 12] = 99
        try Data(later).write(to: URL(fileURLWithPath: "\(folder.path)/\(name)"))
        XCTAssertThrowsError(try RocksDatabase.open(at: folder.path, mustExist: true, tuning: RocksTuning())) {
            XCTAssertTrue("\($0)".contains("newer RocksDB"), "\($0)")
        }
    }

    func test_tidy_ofMuchData_writesItAnewOnlyForItsOwnDeletes() throws {
        let folder = try TemporaryFolder()
        let database = try RocksDatabase(path: folder.path, tuning: RocksTuning(mergedBytesMax: 1_000))
        defer { database.close() }
        try database.write((0..<1_000).map { .put(.data, key: Self.key($0), value: [1]) })
        for family in [RocksFamily.log, .meta, .data] {
            try database.write((0..<500).map { .delete(family, key: Self.key($0)) })
            XCTAssertTrue(try database.tidy(removals: 500))
            XCTAssertEqual(database.unmergedFiles(of: .data), family == .data ? 0 : 1)
        }
    }

    func test_percentBehind_risesFromHalfOfTheUnmergedFilesOn() throws {
        let folder = try TemporaryFolder()
        let database = try RocksDatabase(path: folder.path, tuning: RocksTuning(unmergedFilesMax: 3))
        defer { database.close() }
        for percent in [0, 33, 100] {
            try database.write([.put(.data, key: [1], value: [1])])
            try database.flush()
            XCTAssertEqual(database.percentBehind, percent)
        }
    }

    func test_reads_whereFiltersAreLargerThanTheCache_fetchBlocksAndNoWholeFilter() throws {
        // The filter of 400,000 keys takes half a megabyte, twice the cache.
        let folder = try TemporaryFolder()
        var tuning = RocksTuning()
        tuning.blockCacheBytes = 256 << 10
        let database = try RocksDatabase(path: folder.path, tuning: tuning)
        defer { database.close() }
        for start in stride(from: 0, to: 400_000, by: 10_000) {
            try database.write((start..<start + 10_000).map { .put(.data, key: Self.key($0), value: [1, 2, 3]) })
        }
        XCTAssertTrue(try database.tidy(removals: .max))
        let (before, reads) = (try bytesRead(), 1_000)
        for number in 0..<reads { XCTAssertEqual(try database.get(.data, key: Self.key(number * 7_919 % 400_000)), [1, 2, 3]) }
        XCTAssertLessThan((try bytesRead() - before) / reads, 50_000)
    }
}

import Foundation
import XCTest

@testable import TorcStorage

final class IngestingTests: XCTestCase {
    private func open(_ folder: TemporaryFolder) throws -> RocksDatabase {
        try RocksDatabase.open(at: folder.file("db"), mustExist: false, tuning: .tiny)
    }

    private func ingest(_ records: [([UInt8], [UInt8]?)], into database: RocksDatabase) throws {
        try database.ingest(into: .data) { add throws(RocksError) in
            for (key, value) in records {
                try (key + (value ?? [])).withUnsafeBufferPointer { buffer throws(RocksError) in
                    let bytes = UnsafeRawBufferPointer(buffer)
                    try add(.init(rebasing: bytes[..<key.count]), value.map { _ in .init(rebasing: bytes[key.count...]) })
                }
            }
        }
    }

    func test_ingest_replacesEarlierWrites_andNeedsNoFlush() throws {
        let folder = try TemporaryFolder()
        var database = try open(folder)
        try database.write([1, 2, 3].map { .put(.data, key: [$0], value: [0]) }, logged: false)
        try ingest([([1], [7]), ([2], nil)], into: database)
        database.close()
        database = try open(folder)
        defer { database.close() }
        XCTAssertEqual(try [1, 2, 3].map { try database.get(.data, key: [$0]) }, [[7], nil, [0]])
    }

    func test_fileThatACrashLeftLinkedToATable_isNotOverwritten() throws {
        let folder = try TemporaryFolder()
        let database = try open(folder)
        defer { database.close() }
        try ingest([([1], [7])], into: database)
        let table = try XCTUnwrap(FileSystem.names(in: database.path).first { $0.hasSuffix(".sst") })
        let before = try FileSystem.readAll("\(database.path)/\(table)")
        XCTAssertEqual(link("\(database.path)/\(table)", database.ingestedPath), 0)
        try ingest([([2], [8])], into: database)
        XCTAssertEqual(try FileSystem.readAll("\(database.path)/\(table)"), before)
    }

    func test_failingSync_addsNothing() throws {
        let folder = try TemporaryFolder()
        let database = try open(folder)
        defer { database.close() }
        try FaultyDisk.failing(with: EIO) { XCTAssertThrowsError(try ingest([([1], [7])], into: database)) }
        XCTAssertNil(try database.get(.data, key: [1]))
        XCTAssertFalse(FileSystem.exists(database.ingestedPath))
    }

    func test_largeCheckpoint_isATableFileOfLevelZero_withoutAFlush() throws {
        let folder = try TemporaryFolder()
        var tuning = DiskTuning.tiny
        (tuning.flushBytes, tuning.checkpointBytes, tuning.checkpointLogBytes) = (.max, 1 << 20, 1 << 20)
        let store = try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
        defer { store.close() }
        for number in 1...50 { store.put(entry(UInt64(number), bytes: 1_000), key: [UInt8(number)], in: slot(1)) }
        store.settle()
        XCTAssertEqual(store.database.totals(of: .data).count, 52)
        XCTAssertEqual(store.database.unmergedFiles(of: .data), 2)
    }
}

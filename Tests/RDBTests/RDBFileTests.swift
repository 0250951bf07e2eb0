import TorcBase
import TorcTestRandom
import XCTest

@testable import TorcRDB

final class RDBFileTests: XCTestCase {
    private func read(_ file: [UInt8], checksSum: Bool = true) -> Result<[RDBRecord], RDBError> {
        file.withUnsafeBytes { buffer in
            Result { () throws(RDBError) in
                var (reader, records) = (try RDBFileReader(buffer, valueBytesMax: 1 << 24), [RDBRecord]())
                if checksSum { try reader.verifyChecksum(inPiecesOf: 13) { _ in } }
                while let record = try reader.next() { records.append(record) }
                return records
            }
        }
    }

    private func write(_ records: [RDBRecord], for dialect: RDBFileWriter.Dialect = .redis) throws -> [UInt8] {
        var (writer, trailer) = (RDBFileWriter(for: dialect), RDBFileWriter.Trailer())
        for record in records {
            if case .library(let text) = record { writer.add(library: text) }
            guard case .key(let key) = record, case .value(let value) = key.content else { continue }
            try writer.add(key: key.name, in: key.database, expiry: key.expiry, payload: DumpPayload.encode(value))
        }
        let body = writer.header + writer.takeRecords()
        trailer.add(body)
        return body + trailer.bytes
    }

    private func records(seed: UInt64) -> [RDBRecord] {
        var random = SeededGenerator(seed: seed)
        return [.library(bytes("'code'"))]
            + (0..<6).map {
                .key(
                    RDBKey(
                        database: $0 / 2 * 100, name: [UInt8($0)], expiry: $0 % 2 == 0 ? nil : seed + 1,
                        content: .value(random.value(countMax: 4))))
            }
    }

    func test_read_anyWrittenFile_givesItsRecords() throws {
        for seed: UInt64 in 0..<100 {
            for dialect in RDBFileWriter.Dialect.allCases {
                XCTAssertTrue(read(try write(records(seed: seed), for: dialect)) == .success(records(seed: seed)), "seed \(seed)")
            }
        }
    }

    func test_read_hintsAndModules_areSkippedOrNamed() {
        let module = "81 45e25238df912c03 0205 03 00000000 04 0000000000000000 05 01 'x' 00"
        let file = bytes(
            "'REDIS0012' fa 01 'a' c040 f7 \(module) fe 02 fb 0100 f4 010100 fd 02000000 f8 05 f9 01 00 01 'k' 01 'v' 07 01 'm' \(module) ff"
        )
        let keys = [
            RDBKey(database: 2, name: bytes("'k'"), expiry: 2_000, content: .value(.string(bytes("'v'")))),
            RDBKey(database: 2, name: bytes("'m'"), expiry: nil, content: .unsupported("values of the module type ReJSON-RL")),
        ]
        XCTAssertEqual(
            read(file + [UInt8](repeating: 0, count: 8)), .success([.moduleData("ReJSON-RL")] + keys.map(RDBRecord.key)))
    }

    /// No release of Redis 8.12 was at hand: these bytes follow the description of its format.
    func test_read_typesOfRDB17_areConvertedOrNamed_andTheKeysAfterThemAreRead() {
        let bits = "20 0100000000000000 00000000 3a300000 01000000 00000100 10000000 0100 0f00"
        let (time, none) = ("0500000000000000", "0000000000000000")
        let file = bytes(
            "'REDIS0017' 21 01 'b' 02 \(bits) 23 01 's' \(none) 01 00 01 'x' 23 01 'e' \(time) 01 01 01 'x' 24 01 'g' 09 f1 00 01 'k' 01 'v' ff"
        )
        let contents: [(String, RDBKey.Content)] = [
            ("b", .value(.string([0x40, 0x01]))), ("s", .value(.set(strings("x")))),
            ("e", .unsupported("sets whose members expire (SPERSIST at the source makes them plain sets)")),
            ("g", .unsupported("the rate limiters of GCRA")), ("k", .value(.string(bytes("'v'")))),
        ]
        XCTAssertEqual(
            read(file + [UInt8](repeating: 0, count: 8)),
            .success(contents.map { .key(RDBKey(database: 0, name: Array($0.utf8), expiry: nil, content: $1)) }))
    }

    func test_read_tornOrChangedFile_isRefused_andNeverTraps() throws {
        let file = try write(records(seed: 1))
        for index in stride(from: 0, to: file.count, by: 1 + file.count / 2_000) {
            var changed = file
            changed[index] ^= 0x81
            for damaged in [changed, Array(file[..<index])] {
                XCTAssertThrowsError(try read(damaged).get(), "byte \(index)")
                _ = read(damaged, checksSum: false)
            }
        }
    }
}

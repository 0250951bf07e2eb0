import TorcBase
import XCTest

@testable import TorcStorage

final class RecordChangesTests: XCTestCase {
    private func changes(of records: RecordChanges) -> [(key: [UInt8], value: [UInt8]?)] {
        var changes: [(key: [UInt8], value: [UInt8]?)] = []
        records.forEach { changes.append((Array($0), $1.map { Array($0) })) }
        return changes
    }

    private func put(_ key: [UInt8], _ value: [UInt8], into records: RecordChanges, isNew: Bool = false) {
        key.withUnsafeBytes { key in value.withUnsafeBytes { records.put(key, $0, isNew: isNew) } }
    }

    func test_changes_leaveWhatEachOneWouldHave_onceForEachKey_andAscend() {
        for seed in UInt64(1)...40 {
            var random = Random(seed: seed)
            // Keys share long prefixes, and some are prefixes of others.
            let keys = (0..<(seed == 1 ? 5_000 : 40)).map { Array("a long prefix \($0)".utf8.suffix($0 % 3 == 0 ? 4 : 30)) }
            var database = Dictionary(keys.prefix(10).map { ($0, [UInt8]()) }) { first, _ in first }
            var wanted = database
            let records = RecordChanges()
            for step in 0..<(seed <= 2 ? 20_000 : 200) {
                let key = keys[Int.random(in: keys.indices, using: &random)]
                if Int.random(in: 0..<3, using: &random) == 0 {
                    key.withUnsafeBytes(records.delete)
                    wanted[key] = nil
                } else {
                    let value = [UInt8](repeating: UInt8(step % 256), count: .random(in: 0..<300, using: &random))
                    put(key, value, into: records, isNew: wanted[key] == nil && Bool.random(using: &random))
                    wanted[key] = value
                }
            }
            let changes = changes(of: records)
            for (key, value) in changes { database[key] = value }
            XCTAssertEqual(database, wanted, "seed \(seed)")
            XCTAssertTrue(
                zip(changes, changes.dropFirst()).allSatisfy { $0.key.lexicographicallyPrecedes($1.key) }, "seed \(seed)")
        }
    }

    func test_records_surviveEachGrowthOfTheirBlock() {
        let records = RecordChanges()
        let sizes = [10, 900 << 10, 200 << 10, 140 << 20, 10]
        for (index, size) in sizes.enumerated() {
            put([UInt8(index)], Array(repeating: UInt8(index + 1), count: size), into: records)
        }
        var found: [[Int]] = []
        records.forEach { found.append([Int($0[0]) + 1, Int($1![0]), Int($1![$1!.count - 1]), $1!.count]) }
        XCTAssertEqual(found, sizes.enumerated().map { [$0 + 1, $0 + 1, $0 + 1, $1] })
    }

    func test_keysThatDifferLate_orOnlyInTrailingZeros_ascend() {
        var random = Random(seed: 1)
        let keys = Set(
            (0..<3_000).map { _ in
                [UInt8](repeating: 0, count: [0, 7, 8, 63, 100][Int.random(in: 0..<5, using: &random)])
                    + (0..<Int.random(in: 0..<12, using: &random)).map { _ in UInt8.random(in: 0...1, using: &random) }
            })
        let records = RecordChanges()
        for key in keys { put(key, [], into: records) }
        XCTAssertEqual(changes(of: records).map(\.key), keys.sorted { $0.lexicographicallyPrecedes($1) })
    }

    func test_recordThatComesAndGoes_isNoChange_unlessTheDatabaseMayHaveIt() {
        for isNew in [false, true] {
            let records = RecordChanges()
            for number in UInt32(0)..<5_000 {
                let key = withUnsafeBytes(of: number) { Array($0) }
                put(key, [1], into: records, isNew: isNew)
                key.withUnsafeBytes(records.delete)
            }
            XCTAssertEqual(changes(of: records).count, isNew ? 0 : 5_000)
            XCTAssertEqual(records.bytes == 0, isNew)
        }
    }
}

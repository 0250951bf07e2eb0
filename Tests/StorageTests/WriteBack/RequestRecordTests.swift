import TorcBase
import TorcModel
import TorcStore
import TorcTestShards
import XCTest

@testable import TorcStorage

final class RequestRecordTests: XCTestCase {
    func test_editsOfManyCheckpoints_readAsTheLatest_beforeAndAfterCompaction() throws {
        let folder = try TemporaryFolder()
        let database = try RocksDatabase(path: folder.file("db"), tuning: .tiny)
        defer { database.close() }
        var random = Random(seed: 1)
        var wanted: [MetaKey: [UInt8]] = [:]
        for round in 0..<24 {
            var changes = RequestChanges()
            for step in 0..<100 {
                let (place, version) = (slot([0, 7, 16_383][step % 3]), Version(rawValue: .random(in: 1...60, using: &random)))
                let value: [UInt8]? = Bool.random(using: &random) ? nil : Array(repeating: UInt8(round), count: step % 5)
                (value ?? []).withUnsafeBytes { changes.add(.init(version: version, value: value == nil ? nil : $0), of: place) }
                wanted[.request(place.shard, version)] = value
            }
            try database.write(logged: false) { batch in
                changes.withOperands { operand in for place in Slot.all { batch.merge(requests: operand(place), of: place) } }
            }
            if round % 3 == 2 { try database.flush() }
            if round % 8 == 7 { _ = try database.tidy(removals: 0, isUrgent: true) }
            var found: [MetaKey: [UInt8]] = [:]
            try LogRedo(Table(), latestVersions: [], over: database).forEachMeta(over: database) { found[$0] = $1 }
            XCTAssertEqual(found, wanted, "round \(round)")
        }
    }

    func test_longList_ofAddsAndDeletesInAnyOrder_leavesTheLatestOfEachVersion() {
        var random = Random(seed: 2)
        var (list, wanted): ([UInt8], [UInt64: UInt8]) = ([], [:])
        for step in 0..<UInt64(5_000) {
            let version = step / 4 + .random(in: 0...200, using: &random)
            let value: UInt8? = Bool.random(using: &random) ? nil : .random(in: 0...255, using: &random)
            list +=
                withUnsafeBytes(of: version.littleEndian, Array.init) + (value.map { [1, 0, 0, 0, $0] } ?? [255, 255, 255, 255])
            wanted[version] = value
        }
        list.withUnsafeBytes {
            let left = RequestRecord.apply([$0]) ?? []
            XCTAssertEqual(left.map(\.version.rawValue), wanted.keys.sorted())
            XCTAssertEqual(left.map { $0.value?[0] }, wanted.keys.sorted().map { wanted[$0] })
        }
    }

    func test_listThatIsCutOff_isRefused() {
        let whole: [UInt8] = [1, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 7, 7]
        for count in 1...whole.count {
            whole.prefix(count).withUnsafeBytes {
                XCTAssertEqual(RequestRecord.apply([$0])?.count, count == whole.count ? 1 : nil)
            }
        }
    }
}

import XCTest

@testable import TorcRedis

final class TrackedKeysTests: XCTestCase {
    private struct Seeded: RandomNumberGenerator {
        var state: UInt64

        mutating func next() -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return state ^ state >> 29
        }
    }

    func test_table_underRandomSteps_agreesWithADictionary() {
        var (random, table, model) = (Seeded(state: 1), TrackedKeys(), [[UInt8]: Set<UInt64>]())
        for _ in 0..<5_000 {
            let key = [UInt8](repeating: 7, count: .random(in: 0..<30, using: &random))
            switch Int.random(in: 0..<10, using: &random) {
            case 0: XCTAssertEqual(table.remove(key), model.removeValue(forKey: key)?.sorted() ?? [])
            case 1:
                let row = table.removeRandomRow(using: &random)
                XCTAssertEqual(row == nil, model.isEmpty)
                if let row { XCTAssertEqual(row.readers, model.removeValue(forKey: row.key)?.sorted()) }
            default:
                let reader = UInt64.random(in: 0..<9, using: &random)
                table.add(reader, of: key)
                model[key, default: []].insert(reader)
            }
            XCTAssertEqual([table.count, table.itemCount], [model.count, model.values.reduce(0) { $0 + $1.count }])
        }
        for key in model.keys { _ = table.remove(key) }
        XCTAssertEqual(table.bytes, 0)
    }
}

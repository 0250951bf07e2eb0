import TorcBase
import XCTest

@testable import TorcConnections

final class HeavyHittersTests: XCTestCase {
    func test_add_anyStream_keepsItsBounds() {
        for seed in UInt64(0)..<20 {
            var random: Random = Random(seed: seed)
            let capacity: Int = Int.random(in: 1...24, using: &random)
            var hitters: HeavyHitters<Int> = HeavyHitters(capacity: capacity)
            var truth: [Int: Int] = [:]
            for _ in 0..<1_000 {
                let item: Int = Int.random(in: 0..<(1 << Int.random(in: 0...10, using: &random)), using: &random)
                let weight: Int = Int.random(in: 0...50, using: &random)
                hitters.add(item, weight: weight)
                truth[item, default: 0] += weight
                XCTAssertLessThanOrEqual(hitters.count, 2 * capacity, "seed \(seed)")
            }
            XCTAssertLessThanOrEqual(hitters.errorMax, truth.values.reduce(0, +) / capacity, "seed \(seed)")
            let found: [Int: Int] = Dictionary(uniqueKeysWithValues: hitters.top(.max).map { ($0.item, $0.count.weight) })
            for (item, weight) in truth {
                XCTAssertTrue(((weight - hitters.errorMax)...weight).contains(found[item] ?? 0), "seed \(seed), item \(item)")
            }
        }
    }
}

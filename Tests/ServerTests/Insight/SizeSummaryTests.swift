import TorcBase
import TorcConnections
import TorcModel
import XCTest

@testable import TorcServer

final class SizeSummaryTests: XCTestCase {
    func test_add_manyPrefixes_findsTheLargestKeysAndTheHeavyPrefix() throws {
        for seed in UInt64(0)..<3 {
            var (random, summary, sizes): (Random, SizeSummary, [Int]) = (Random(seed: seed), SizeSummary(), [])
            for number in 0..<3_000 {
                let size: Int = Int.random(in: 1...10_000, using: &random)
                sizes.append(size)
                let name: [UInt8] = Array((number % 3 == 0 ? "user:\(number):cart" : "\(number):other").utf8)
                name.withUnsafeBytes { summary.add($0, database: 0, bytes: size, kind: .string) }
            }
            XCTAssertEqual(summary.largest.map(\.bytes), Array(sizes.sorted(by: >).prefix(SizeSummary.keysMax)), "seed \(seed)")
            let top: (item: KeyLabel, count: HeavyHitters<KeyLabel>.Count) = try XCTUnwrap(summary.prefixes.top(1).first)
            XCTAssertEqual(top.item.name, Array("user:".utf8))
            XCTAssertEqual(top.count.extra, 1_000)
            XCTAssertLessThanOrEqual(summary.prefixes.count, 1_024)
        }
    }
}

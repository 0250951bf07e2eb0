import TorcBase
import TorcModel
import XCTest

@testable import TorcConnections

final class KeySamplerTests: XCTestCase {
    private func get(_ name: String, _ sampler: KeySampler) {
        let key: [UInt8] = Array(name.utf8)
        sampler.note(.get, key: key, slot: Slot(key: key))
    }

    func test_top_clientThatCyclesThroughKeys_estimatesTheHotOne() throws {
        for seed in UInt64(0)..<4 {
            let sampler: KeySampler = KeySampler(now: .zero, seed: seed)
            for number in 0..<20_000 {
                get(number % 2 == 0 ? "hot" : "cold:\(number)", sampler)
                if number % 500 == 499 { sampler.onTick(now: .zero) }
            }
            let top: (key: KeyLabel, requests: Int, writes: Int) = try XCTUnwrap(sampler.top(1).first)
            XCTAssertEqual(top.key.name, Array("hot".utf8), "seed \(seed)")
            XCTAssertEqual(Double(top.requests), 10_000, accuracy: 1_500, "seed \(seed)")
            XCTAssertEqual(top.writes, 0)
            XCTAssertEqual(sampler.top(10).count, 1, "seed \(seed): keys that were used once are not hot")
        }
    }

    func test_top_afterTwoWindows_hasForgottenTheKey() {
        let sampler: KeySampler = KeySampler(now: .zero, seed: 1)
        get("early", sampler)
        sampler.onTick(now: Instant.zero + .seconds(10))
        XCTAssertEqual(sampler.top(5).count, 1)
        sampler.onTick(now: Instant.zero + .seconds(20))
        XCTAssertEqual(sampler.top(5).count, 0)
    }
}

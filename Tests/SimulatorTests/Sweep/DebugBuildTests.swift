import XCTest

/// Needs a second build, so the gate leaves it out.
final class DebugBuildTests: XCTestCase {
    func test_run_withoutOptimization_isTheSameRun() throws {
        guard let debug = SimulatorProgram.debug, let optimized = SimulatorProgram.built else {
            throw XCTSkip("TORC_SIM_DEBUG does not name a torc-sim that was built without optimization")
        }
        for seed in UInt64(1)...3 {
            XCTAssertEqual(
                try debug.hash(ofSeed: seed, ["-time", "5s"]), try optimized.hash(ofSeed: seed, ["-time", "5s"]), "seed \(seed)")
        }
    }
}

import TorcCluster
import XCTest

@testable import TorcSimulator

/// The same seed, the same run: in one process and in another.
final class DeterminismTests: XCTestCase {
    /// Seeds 1 to 12, run once for all tests.
    private static let firstRuns = (UInt64(1)...12).map { result($0) }

    private static func result(_ seed: UInt64) -> RunResult {
        let world = World(.made(by: PlanRequest(seed: seed)))
        world.run()
        return RunResult(of: world)
    }

    private func hash(_ result: RunResult) -> String { String(result.traceHash, radix: 16) }

    func test_run_ofOneSeedTwice_isTheSameRun() {
        for one in Self.firstRuns {
            let other = Self.result(one.seed)
            XCTAssertEqual(one.traceHash, other.traceHash, "seed \(one.seed)")
            XCTAssertEqual(one.counters, other.counters)
            XCTAssertEqual(one.elapsed, other.elapsed)
            XCTAssertEqual(one.failure, other.failure)
        }
    }

    func test_run_ofOtherSeeds_isAnotherRun() {
        let hashes = Self.firstRuns.map(\.traceHash)
        XCTAssertEqual(Set(hashes).count, hashes.count)
    }

    /// Who reads the trace must not change what happens.
    func test_run_thatIsTraced_isTheSameRun() {
        let plan = Plan.made(by: PlanRequest(seed: 3))
        var lines = 0
        let traced = World(plan) { _ in lines += 1 }
        traced.run()
        XCTAssertEqual(traced.traceHash, Self.firstRuns[2].traceHash)
        XCTAssertGreaterThan(lines, 100)
    }

    /// Dictionary and Set have another order in each process: what depends on it differs there.
    func test_run_inAnotherProcess_isTheSameRun() throws {
        guard let program = SimulatorProgram.built else { throw XCTSkip("torc-sim is not built") }
        for run in Self.firstRuns.prefix(8) {
            XCTAssertEqual(try program.hash(ofSeed: run.seed), hash(run), "seed \(run.seed)")
        }
    }

    func test_trace_ofTwoProcesses_isTheSameText() throws {
        guard let program = SimulatorProgram.built else { throw XCTSkip("torc-sim is not built") }
        for arguments in [["-seed", "2462923545"], ["-seed", "1", "-faults", "all", "-time", "5s"]] {
            let (one, other) = try (program.run(arguments + ["-trace"]), program.run(arguments + ["-trace"]))
            let lines = (one.utf8.split(separator: 0x0A), other.utf8.split(separator: 0x0A))
            XCTAssertGreaterThan(lines.0.count, 100)
            XCTAssertEqual(lines.0.count, lines.1.count)
            let difference = zip(lines.0, lines.1).first { !$0.elementsEqual($1) }
            XCTAssertNil(difference.map { "\(Substring($0))\n\(Substring($1))" })
        }
    }
}

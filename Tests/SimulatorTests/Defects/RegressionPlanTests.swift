import TorcDefects
import TorcModel
import TorcSimulator
import XCTest

/// Each plan in Tests/Plans must fail with its defect, which restores a bug, and pass without it. So no plan decays unnoticed.
final class RegressionPlanTests: XCTestCase {
    func test_eachPlan_failsWithItsDefect_andPassesWithout() throws {
        let tests = (0..<3).reduce(URL(fileURLWithPath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let paths = try FileManager.default.contentsOfDirectory(
            at: tests.appending(path: "Plans"), includingPropertiesForKeys: nil)
        XCTAssertFalse(paths.isEmpty)
        for path in paths {
            let file = try PlanFile(text: String(contentsOf: path, encoding: .utf8))
            let defect = try XCTUnwrap(file.defect, "\(path.lastPathComponent) names no defect")
            // A change to the nodes shifts the timing, which the seed decides. The faults and operations stay.
            guard let seed = (file.plan.seed..<file.plan.seed + 300).first(where: { run(file, defect, seed: $0) != nil }) else {
                XCTFail(
                    "\(path.lastPathComponent) no longer finds its defect: find a seed that does, and run torc-sim explain -save")
                continue
            }
            XCTAssertNil(run(file, nil, seed: seed), "torc-sim -plan \(path.path) -seed \(seed) -trace")
        }
    }

    private func run(_ file: PlanFile, _ defect: Defect?, seed: UInt64) -> Failure? {
        var plan = file.plan(with: defect)
        plan.seed = seed
        return World(plan).run()
    }
}

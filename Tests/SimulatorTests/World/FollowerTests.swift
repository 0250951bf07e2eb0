import TorcBase
import TorcModel
import XCTest

@testable import TorcSimulator

final class FollowerTests: XCTestCase {
    /// The sweeps check what a follower gets. This checks that it gets on, and needs no second snapshot.
    func test_follower_crossesSplitsAndMerges_withoutAGap() throws {
        var junctions = 0
        for seed: UInt64 in [1, 2, 3, 4, 6, 7] {
            var request = PlanRequest(seed: seed)
            (request.faults, request.nodes, request.span) = ([.join, .leave, .across, .reshape, .feed], 3, .seconds(15))
            let world = World(Plan.made(by: request))
            XCTAssertNil(world.run(), "seed \(seed)")
            let follower = try XCTUnwrap(world.follower)
            XCTAssertEqual(follower.gapCount, 0, "seed \(seed)")
            XCTAssertGreaterThan(follower.pointCount, 20, "seed \(seed)")
            XCTAssertGreaterThan(follower.timeCutCount, 20, "seed \(seed)")
            junctions += follower.junctionCount
        }
        XCTAssertGreaterThan(junctions, 0)
    }

    func test_follower_outlastsPowerCutsOfTheWholeRing_withoutAGap() throws {
        for (seed, nodes, layout): (UInt64, Int, FaultKind) in [(1, 1, .shard), (3, 3, .shard), (2, 5, .reshape)] {
            var request = PlanRequest(seed: seed)
            (request.faults, request.nodes, request.span) = ([.across, layout, .feed], nodes, .seconds(15))
            var plan = Plan.made(by: request)
            plan.settings.replication.backlogBytesMax = Limits.backlogBytesMax
            plan.steps = [3, 9].flatMap {
                [Step(at: .seconds($0), fault: .powerAll), Step(at: .seconds($0 + 1), fault: .restartAll)]
            }
            let world = World(plan)
            XCTAssertNil(world.run(), "seed \(seed)")
            let follower = try XCTUnwrap(world.follower)
            XCTAssertEqual(follower.gapCount, 0, "seed \(seed)")
            XCTAssertGreaterThan(follower.pointCount, 30, "seed \(seed)")
        }
    }
}

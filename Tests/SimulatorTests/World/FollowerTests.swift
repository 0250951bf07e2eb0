import TorcBase
import TorcDefects
import TorcFeed
import TorcRequests
import XCTest

@testable import TorcSimulator

final class FollowerTests: XCTestCase {
    /// The sweeps check what a follower gets. This checks that it gets on, and needs no second snapshot.
    func test_follower_crossesSplitsAndMerges_withoutAGap() throws {
        var junctions = 0
        for seed: UInt64 in [1, 2, 3, 4, 6, 7] {
            var request = PlanRequest(seed: seed)
            (request.faults, request.nodes, request.span) = ([.join, .leave, .across, .feed], 3, .seconds(15))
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

    private let rings: [(seed: UInt64, nodes: Int)] = [(1, 1), (3, 3), (2, 5)]

    private func runWithPowerCuts(_ ring: (seed: UInt64, nodes: Int), _ defect: Defect? = nil) -> World {
        var request = PlanRequest(seed: ring.seed)
        (request.faults, request.nodes, request.span) = ([.across, .feed], ring.nodes, .seconds(15))
        var plan = Plan.made(by: request)
        (plan.settings.replication.backlogBytesMax, plan.settings.replication.defect) = (Limits.backlogBytesMax, defect)
        plan.steps = [3, 9].flatMap {
            [Step(at: .seconds($0), fault: .powerAll), Step(at: .seconds($0 + 1), fault: .restartAll)]
        }
        let world = World(plan)
        XCTAssertNil(world.run(), "seed \(ring.seed)")
        return world
    }

    func test_follower_outlastsPowerCutsOfTheWholeRing_withoutAGap() throws {
        for ring in rings {
            let world = runWithPowerCuts(ring)
            let follower = try XCTUnwrap(world.follower)
            XCTAssertEqual(follower.gapCount, 0, "seed \(ring.seed)")
            XCTAssertGreaterThan(follower.pointCount, 30, "seed \(ring.seed)")
        }
    }

    /// Beside the simulator's follower, which keeps up, a second one tells one node that it has stored nothing for four seconds.
    /// - Returns: how many answers of all nodes say that its next entry is lost, then and two seconds after it has caught up.
    private func lossesOfSlowFollower(_ ring: (seed: UInt64, nodes: Int), _ defect: Defect? = nil) -> [Int] {
        var request = PlanRequest(seed: ring.seed)
        (request.faults, request.nodes, request.span) = ([.feed], ring.nodes, .seconds(15))
        var plan = Plan.made(by: request)
        (plan.steps, plan.settings.serving.feedBytesMax, plan.settings.replication.defect) = ([], 2_000, defect)
        let world = World(plan)
        func replies(after positions: [FeedPosition]) -> [FeedReply] {
            world.nodes.compactMap { $0.process?.service.feed.reply(to: FeedRequest(after: positions)) }
        }
        func tellOneNode() -> [FeedPosition] {
            let positions = FeedProgress(tables: replies(after: []).map(\.shards))?.positions ?? []
            _ = world.nodes[0].process?.service.feed.reply(to: FeedRequest(bookmark: FeedBookmark(of: 2, at: positions)))
            return positions
        }
        world.begin()
        world.workload.start()
        world.follower?.start()
        world.run(for: .seconds(10))
        _ = tellOneNode()
        world.run(for: .seconds(1))
        let stored = tellOneNode()
        return [4, 2].map { seconds in
            world.run(for: .seconds(seconds))
            XCTAssertNil(world.failure)
            defer { _ = tellOneNode() }
            return replies(after: stored).flatMap(\.answers).count { $0 == .lost }
        }
    }

    func test_burst_staysOnAllNodes_untilTheSlowestFollowerHasStoredIt() {
        for ring in rings {
            let losses = lossesOfSlowFollower(ring)
            XCTAssertEqual(losses.map { $0 > 0 }, [false, true], "seed \(ring.seed): \(losses)")
        }
    }

    func test_burst_withoutTheRulesForBookmarks_isDroppedTooEarly() {
        for defect in [Defect.dropAtAnyBookmark, .keepBookmarksSecret] {
            XCTAssertGreaterThan(lossesOfSlowFollower(rings[1], defect)[0], 0, defect.rawValue)
        }
    }

    func test_follower_withoutTheTailOfTheLog_hasAGapAfterAPowerCut() {
        for defect in [Defect.trimFeedTail, .forgetFeedTail] {
            XCTAssertTrue(rings.contains { runWithPowerCuts($0, defect).follower?.gapCount ?? 0 > 0 }, defect.rawValue)
        }
    }
}

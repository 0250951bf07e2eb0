import TorcBase
import TorcDefects
import TorcFeed
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcSimulator

/// A follower of a ring that goes back in time: by its data, or by its clocks.
final class FollowerHistoryTests: XCTestCase {
    private let rings: [(seed: UInt64, nodes: Int)] = [(1, 1), (3, 3), (2, 5)]

    private func start(_ ring: (seed: UInt64, nodes: Int), _ defect: Defect?, isLoaded: Bool = true) -> World {
        let clients = isLoaded ? ClientOperation.load(clients: 3, operations: 20_000, seed: ring.seed) : []
        let world = World(
            .small(seed: ring.seed, nodes: ring.nodes, clients: clients) {
                ($0.hasFollower, $0.slots, $0.replication.defect) = (true, 4, defect)
                ($0.replication.backlogBytesMax, $0.serving.feedLease) = (Limits.backlogBytesMax, .seconds(20))
            })
        world.begin()
        world.workload.start()
        world.follower?.start()
        world.run(for: .seconds(5))
        return world
    }

    private func restart(_ world: World, after pause: Duration) {
        world.perform(.powerAll)
        world.run(for: pause)
        world.perform(.restartAll)
    }

    // MARK: Folders that are put back

    /// Two worlds have the same past up to a power cut, and issue the same versions after it. The follower of one moves to the other.
    /// - Parameter seconds: how long each runs before that.
    private func rollBack(_ ring: (seed: UInt64, nodes: Int), seconds: (undone: Int, new: Int), _ defect: Defect? = nil) throws
        -> World
    {
        let (undone, new) = (start(ring, defect), start(ring, defect))
        restart(undone, after: .seconds(1))
        undone.run(for: .seconds(seconds.undone))
        restart(new, after: .seconds(seconds.undone + 1))
        new.run(for: .seconds(seconds.new))
        XCTAssertEqual([undone, new].map { $0.failure == nil && $0.follower?.gapCount == 0 }, [true, true])
        try XCTUnwrap(new.follower).resume(from: XCTUnwrap(undone.follower))
        new.run(for: .seconds(4))
        return new
    }

    func test_ringThatWasPutBack_isCopiedAgain_whetherItIsBehindTheFollowerOrPastIt() throws {
        for ring in rings {
            for seconds in [(undone: 3, new: 8), (undone: 20, new: 3)] {
                let world = try rollBack(ring, seconds: seconds)
                let follower = try XCTUnwrap(world.follower)
                XCTAssertEqual(follower.gapCount, 1, "\(ring) \(seconds)")
                let points = follower.pointCount
                world.run(for: .seconds(2))
                XCTAssertNil(world.failure, "\(ring) \(seconds)")
                XCTAssertGreaterThan(follower.pointCount, points, "\(ring) \(seconds)")
            }
        }
    }

    func test_ringThatWasPutBack_withoutNewBranches_mixesTwoHistories() throws {
        XCTAssertEqual(try rollBack(rings[0], seconds: (3, 8), .continueBranches).failure?.law, .feed)
    }

    func test_ringThatWasPutBack_andAwaitsTheFollowersPosition_leavesItWaiting() throws {
        XCTAssertEqual(try rollBack(rings[1], seconds: (20, 3), .awaitUndonePositions).follower?.gapCount, 0)
    }

    // MARK: REPAIR -take

    private func chooseLeadersCopy(in world: World) throws {
        let source = try XCTUnwrap(world.checks.model(of: world.slots[0])?.latest?.primary)
        world.node(named: source.node)?.receive {
            $0.replicator.integrity.chooseCopy(of: source, for: $0.replicator.replica(world.slots[0]))
        }
        world.run(for: .seconds(10))
    }

    /// An incremental backup looks at the stored mark before it has written one of its own.
    func test_chosenCopy_changesTheStoredLineage_alsoWithoutAFollower() throws {
        let world = start(rings[1], nil, isLoaded: false)
        let (follower, slot) = try (
            XCTUnwrap(world.follower), XCTUnwrap(world.nodes[0].process).replicator.replica(world.slots[0]).firstSlot
        )
        func lineage() -> Lineage? {
            follower.committedEntry(CutMark.name(in: slot), in: slot).flatMap { CutMark($0.value) }?.lineage
        }
        follower.clients.isStopped = true
        world.run(for: .seconds(30))
        let branch = try XCTUnwrap(lineage()?.branches.last)
        try chooseLeadersCopy(in: world)
        XCTAssertNil(world.failure)
        XCTAssertEqual(lineage()?.includes(branch), false)
    }

    func test_chosenCopy_beginsANewHistory() throws {
        for (defect, gaps): (Defect?, Int) in [(nil, 1), (.overlookChosenCopies, 0)] {
            let world = start(rings[1], defect, isLoaded: false)
            try chooseLeadersCopy(in: world)
            XCTAssertNil(world.failure)
            XCTAssertEqual(world.follower?.gapCount, gaps)
        }
    }

    // MARK: Clocks

    private func write(_ value: [UInt8], in world: World) {
        var outcome: Outcome?
        world.nodes[0].receive {
            $0.coordinator.ask(.write(Write(.set(value), for: .forever)), of: world.keys[0], in: Slot(key: world.keys[0])) {
                outcome = $0
            }
        }
        XCTAssertTrue(world.run(upTo: .seconds(10)) { outcome != nil })
        guard case .written? = outcome else { return XCTFail("\(String(describing: outcome))") }
    }

    /// - Returns: whether the follower's latest restorable time is the present, after all clocks were wrong by an hour for five seconds.
    private func followsTheClock(_ ring: (seed: UInt64, nodes: Int), isBack: Bool, restarts: Bool, _ defect: Defect? = nil)
        -> Bool
    {
        let world = start(ring, defect, isLoaded: false)
        for offset in [Duration.seconds(3_600), .zero] {
            for node in world.nodes { node.clock.setWall(offBy: offset, isBack: isBack) }
            for number: UInt8 in 1...5 {
                world.run(for: .seconds(1))
                write([number], in: world)
            }
        }
        if restarts {
            restart(world, after: .seconds(1))
            world.run(for: .seconds(8))
        }
        XCTAssertNil(world.failure)
        XCTAssertEqual(world.follower?.gapCount, 0)
        let (now, time) = (SimulatedClock.trueTime(world.now), world.follower?.restorableTime?.milliseconds ?? 0)
        return (now.milliseconds - 2_000...now.milliseconds + 1_000).contains(time)
    }

    func test_clocksThatAreCorrected_leaveThePresentRestorable_alsoAfterARestart() {
        for ring in rings {
            for (isBack, restarts) in [(false, false), (true, false), (false, true)] {
                XCTAssertTrue(followsTheClock(ring, isBack: isBack, restarts: restarts), "\(ring) \(isBack) \(restarts)")
            }
        }
        XCTAssertFalse(followsTheClock(rings[1], isBack: false, restarts: false, .keepFutureWrites))
        XCTAssertFalse(followsTheClock(rings[1], isBack: false, restarts: true, .awaitFutureMarks))
    }

    // MARK: A crash of ring and follower

    func test_entriesThatAFollowerHasNotStored_outlastAPowerCut() {
        for (defect, isLost): (Defect?, Bool) in [(nil, false), (.releaseUnstoredEntries, true)] {
            let world = start(rings[1], defect, isLoaded: false)
            func replies(to request: FeedRequest) -> [FeedReply] {
                world.nodes.compactMap { $0.process?.service.feed.reply(to: request) }
            }
            let stored = FeedProgress(tables: replies(to: FeedRequest()).map(\.shards))?.positions ?? []
            _ = replies(to: FeedRequest(bookmark: FeedBookmark(of: 2, at: stored)))
            for number: UInt8 in 1...30 { write([UInt8](repeating: number, count: 200_000), in: world) }
            world.run(for: .seconds(1))
            restart(world, after: .seconds(1))
            world.run(for: .seconds(2))
            XCTAssertNil(world.failure)
            XCTAssertEqual(
                replies(to: FeedRequest(after: stored)).flatMap(\.answers).map { $0 == .lost }, [isLost, isLost, isLost])
        }
    }
}

import Synchronization
import TorcCluster
import XCTest

@testable import TorcSimulator

/// Many worlds, each of another kind; every law holds in all of them.
final class SweepTests: XCTestCase {
    func test_fixedSeeds_holdEveryLaw() {
        let summary = SweepSummary(of: 1..<61)
        XCTAssertEqual(summary.runs, 60)
        summary.assertNoFailure()
    }

    func test_worldWithAWrongClock_neverShrinksToThatNode() {
        var request = PlanRequest(seed: 16)
        (request.nodes, request.faults) = (3, [.misset, .power, .leave, .join])
        XCTAssertNil(World(PlanMaker.plan(request)).run())
    }

    /// After a pause, one turn of the leader brings a member's shortage, a write, and the shortage of the other member.
    func test_fullMemberThatIsSparedForPartOfATurn_mayBeGivenData() {
        var request = PlanRequest(seed: 337)
        request.faults = [.degrade, .slow, .pause]
        XCTAssertNil(World(PlanMaker.plan(request)).run())
    }

    func test_readerOfTwoDatabases_maySeeAFlippedBit() {
        var request = PlanRequest(seed: 20_057)
        request.faults = [.rot, .shard, .script, .long]
        XCTAssertNil(World(PlanMaker.plan(request)).run())
    }

    /// The leader finds a corrupt entry in one slot, and repeats the reads that were waiting in another.
    func test_readsThatARepairRepeats_areExcusedInTheWholeShard() {
        var request = PlanRequest(seed: 1_048)
        request.faults = [.rot, .shard, .collection, .script, .long]
        XCTAssertNil(World(PlanMaker.plan(request)).run())
    }

    /// Two shards merge just before the world is aged.
    func test_shardThatIsStillOpening_isNotAged() {
        XCTAssertNil(World(PlanMaker.plan(PlanRequest(seed: 875_000_001_295))).run())
    }

    func test_sweep_callsBackOnceForEachSeed() {
        let seeds = Mutex<[UInt64]>([])
        var request = PlanRequest(seed: 0)
        request.span = .milliseconds(100)
        request.faults = []
        Sweep(request, seeds: 40..<52) { result in
            seeds.withLock { $0.append(result.seed) }
            return true
        }.run(jobs: 3)
        XCTAssertEqual(seeds.withLock { $0.sorted() }, Array(40..<52))
    }

    func test_sweep_thatIsToldToEnd_beginsNoFurtherRun() {
        let runs = Mutex(0)
        var request = PlanRequest(seed: 0)
        request.span = .milliseconds(100)
        request.faults = []
        Sweep(request, seeds: 0..<1_000) { _ in
            runs.withLock {
                $0 += 1
                return $0 < 5
            }
        }.run(jobs: 2)
        XCTAssertTrue((5...6).contains(runs.withLock { $0 }))
    }
}

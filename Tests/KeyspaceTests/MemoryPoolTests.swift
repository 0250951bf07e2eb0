import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcKeyspace

final class MemoryPoolTests: XCTestCase {
    private typealias Leader = (bytes: UInt64, evictable: UInt64, idle: UInt64)

    /// The pool as each of them sees it after a round.
    private func pools(limit: UInt64, _ leaders: [Leader]) throws -> [MemoryPool] {
        try leaders.indices.map { own in
            var pool = MemoryPool(of: nil, limit: limit, isSpread: true)
            for (index, leader) in leaders.enumerated() {
                var usage = PoolUsage(database: nil)
                (usage.bytes, usage.evictableBytes, usage.idleMilliseconds) = leader
                if index == own {
                    pool.own = usage
                } else {
                    pool.onReport(usage, from: try XCTUnwrap(NodeID("n\(index)")), at: .zero)
                }
            }
            pool.updateShare()
            return pool
        }
    }

    /// Three leaders that were empty at their last round, and have not reported their new keys yet.
    private func poolsAfterBurst(limit: UInt64, bytes: UInt64) throws -> [MemoryPool] {
        var all = try pools(limit: limit, [(0, 0, 0), (0, 0, 0), (0, 0, 0)])
        for index in all.indices { (all[index].own.bytes, all[index].own.evictableBytes) = (bytes, bytes) }
        return all
    }

    private func sendReport(of sender: Int, in all: inout [MemoryPool]) throws {
        let (report, node) = (all[sender].report, try XCTUnwrap(NodeID("n\(sender)")))
        for index in all.indices where index != sender { all[index].onReport(report, from: node, at: .zero) }
        all[sender].noteReported()
    }

    func test_burst_whoseReportsCross_losesOnlyTheExcess() throws {
        var all = try poolsAfterBurst(limit: 900, bytes: 800)
        for index in all.indices { try sendReport(of: index, in: &all) }
        XCTAssertEqual(all.map(\.excess), [500, 500, 500])
        // Each has evicted, and the others do not know yet.
        for index in all.indices {
            (all[index].own.bytes, all[index].own.evictableBytes) = (300, 300)
            all[index].updateShare()
        }
        XCTAssertEqual(all.map(\.excess), [0, 0, 0])
    }

    func test_burst_thatIsReportedBetweenTheShareUpdates_losesNoMoreThanTheExcess() throws {
        var all = try poolsAfterBurst(limit: 900, bytes: 800)
        try sendReport(of: 0, in: &all)
        for index in [1, 2] {
            all[index].updateShare()
            try sendReport(of: index, in: &all)
        }
        XCTAssertEqual(all.map(\.excess), [500, 350, 500])
    }

    func test_excess_ofLeadersAlike_isSharedInProportion() throws {
        XCTAssertEqual(try pools(limit: 800, [(400, 400, 90), (400, 400, 100), (800, 800, 70)]).map(\.excess), [200, 200, 400])
    }

    func test_excess_isGivenByTheColdest_andByOthersOnlyIfThatIsNotEnough() throws {
        XCTAssertEqual(try pools(limit: 900, [(500, 500, 1), (500, 500, 100)]).map(\.excess), [0, 100])
        XCTAssertEqual(try pools(limit: 262, [(508, 508, 1), (4, 4, 100), (6, 0, 0)]).map(\.excess), [254, 2, 0])
    }

    func test_aLeaderWithNoShare_mayUseAllTheRoomThatThereIs() throws {
        var pool = try pools(limit: 1_000, [(0, 0, 0), (300, 300, 5)])[0]
        (pool.own.bytes, pool.own.evictableBytes) = (710, 710)
        XCTAssertEqual(pool.excess, 10)
    }

    func test_reportsBeforeTheFirstRound_makeNobodyEvictForAll() throws {
        var (pool, usage) = (MemoryPool(of: nil, limit: 500, isSpread: true), PoolUsage(database: nil))
        (usage.bytes, usage.evictableBytes) = (500, 500)
        pool.own = usage
        pool.onReport(usage, from: try XCTUnwrap(NodeID("n2")), at: .zero)
        XCTAssertEqual(pool.excess, 0)
        pool.updateShare()
        XCTAssertEqual(pool.excess, 250)
    }

    func test_isStarved_onlyIfItStaysFarOverWithoutVictims() throws {
        var (near, far) = (try pools(limit: 1_600, [(1_700, 1_700, 5)])[0], try pools(limit: 1_600, [(1_800, 1_800, 5)])[0])
        near.noteLackOfVictims(at: .zero)
        far.noteLackOfVictims(at: .zero)
        XCTAssertFalse(far.isStarved)
        near.noteLackOfVictims(at: .zero + .seconds(1))
        far.noteLackOfVictims(at: .zero + .seconds(1))
        XCTAssertEqual([near.isStarved, far.isStarved], [false, true])
        far.endLackOfVictims()
        far.noteLackOfVictims(at: .zero + .seconds(2))
        XCTAssertFalse(far.isStarved)
    }

    func test_isStarved_notWhileAnotherLeaderCanEvictEnough() throws {
        var all = try pools(limit: 1_000, [(600, 600, 90), (900, 900, 1)])
        for time in [Instant.zero, .zero + .seconds(1)] { all[0].noteLackOfVictims(at: time) }
        XCTAssertFalse(all[0].isStarved)
        all[1].onReport(all[0].report, from: try XCTUnwrap(NodeID("n0")), at: .zero)
        all[1].updateShare()
        XCTAssertEqual(all[1].excess, 500)
        for time in [Instant.zero, .zero + .seconds(1)] { all[1].noteLackOfVictims(at: time) }
        XCTAssertTrue(all[1].isStarved)
    }

    func test_isFull_onlyIfEvictionCannotHelp_andNotByASilentNode() throws {
        XCTAssertEqual(try pools(limit: 500, [(400, 0, 0), (400, 400, 5)]).map(\.isFull), [false, false])
        var pool = try pools(limit: 500, [(400, 0, 0), (400, 100, 5)])[0]
        XCTAssertTrue(pool.isFull)
        pool.forgetReports(olderThan: .seconds(1), at: .zero + .seconds(2))
        XCTAssertFalse(pool.isFull)
    }
}

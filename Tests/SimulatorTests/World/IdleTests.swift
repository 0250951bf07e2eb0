import TorcBase
import TorcCluster
import TorcModel
import XCTest

@testable import TorcSimulator

/// Idle nodes tick less often, and are late for nothing.
final class IdleTests: XCTestCase {
    private func idleRing(seed: UInt64 = 1, nodes: Int = 3) -> SettledRing {
        let ring = SettledRing(.small(seed: seed, nodes: nodes) { $0.hasScripts = true })
        XCTAssertTrue(ring.world.run(upTo: .seconds(20)) { idleCount(ring) == nodes })
        ring.world.run(for: .milliseconds(1_000 + 37 * seed))
        return ring
    }

    private func idleCount(_ ring: SettledRing) -> Int { ring.world.nodes.count { $0.process?.ticks.isIdle == true } }

    private func time(in ring: SettledRing, until isDone: () -> Bool) -> Duration {
        let start = ring.world.now
        while !isDone(), ring.world.failure == nil, ring.world.now.since(start) < .seconds(10) {
            ring.world.run(for: .milliseconds(5))
        }
        XCTAssertNil(ring.world.failure)
        return ring.world.now.since(start)
    }

    private func timeOfAnswer(to command: [String], in ring: SettledRing, database: Database = Database(number: 1)) -> Duration {
        let (clients, slot) = (SideClients(ring.world, number: 1), database.slot(of: Array(command[1].utf8)))
        ring.world.measuringClients = clients
        var isAnswered = false
        clients.ask([command], in: database, slot, isWrite: true, pause: .zero) { _ in isAnswered = true }
        return time(in: ring) { isAnswered }
    }

    func test_ringWithoutClients_staysIdle_andProbesOnceASecond() throws {
        let ring = idleRing()
        let membership = try XCTUnwrap(ring[0].process?.membership)
        let before = membership.counters.probes
        XCTAssertFalse(ring.world.run(upTo: .seconds(20)) { idleCount(ring) < 3 })
        XCTAssertTrue((15...21).contains(membership.counters.probes - before))
    }

    func test_shortFailoverTime_keepsNodesBusy() {
        let ring = SettledRing(.small { $0.replication.failoverAfter = .milliseconds(300) })
        XCTAssertFalse(ring.world.run(upTo: .seconds(10)) { idleCount(ring) > 0 })
    }

    func test_write_wakesAllMembers() {
        let ring = idleRing()
        _ = timeOfAnswer(to: ["set", "key", "value"], in: ring)
        ring.world.run(for: .milliseconds(10))
        XCTAssertEqual(idleCount(ring), 0)
    }

    func test_silentLeader_isReplacedOnTime() throws {
        for seed in UInt64(1)...8 {
            let ring = idleRing(seed: seed)
            func leader() -> NodeID? { ring.world.checks.model(of: ring.world.slots[0])?.latest?.primary.node }
            let old = try XCTUnwrap(leader())
            ring.world.node(named: old)?.end(isMachine: true, isSilent: true)
            let waking = time(in: ring) { idleCount(ring) == 0 }
            XCTAssertLessThan(waking, .milliseconds(420))
            XCTAssertLessThan(waking + time(in: ring) { leader() != old }, .milliseconds(1_100))
        }
    }

    func test_silentNodeOfTen_isKnownDeadWithinFiveSeconds() {
        for seed in UInt64(1)...8 {
            let ring = idleRing(seed: seed, nodes: 10)
            ring[0].end(isMachine: true, isSilent: true)
            let others = ring.world.nodes.dropFirst()
            let span = time(in: ring) { others.allSatisfy { $0.process?.liveness(of: ring[0].name) == .dead } }
            XCTAssertLessThan(span, .seconds(5))
        }
    }

    func test_blockedClient_timesOutOnTime() {
        for seed in UInt64(1)...8 {
            let span = timeOfAnswer(to: ["blpop", "list", "4"], in: idleRing(seed: seed))
            XCTAssertTrue((.seconds(4) ... .milliseconds(4_100)).contains(span), "\(span)")
        }
    }

    func test_expiredKey_isRemovedOnTime() {
        for seed in UInt64(1)...16 {
            let (database, delayMax) = seed <= 8 ? (Database(number: 1), 70) : (.zero, 1_300)
            let ring = idleRing(seed: seed)
            _ = timeOfAnswer(to: ["set", "{1}key", "value", "ex", "\(4 + seed % 4)"], in: ring, database: database)
            let span = time(in: ring) { ring.world.nodes.contains { $0.process?.service.expirer.expiredKeys == 1 } }
            XCTAssertLessThan(span, .seconds(4 + seed % 4) + .milliseconds(delayMax))
        }
    }
}

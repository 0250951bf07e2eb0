@testable import TorcControl
import TorcAdmin
import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcMembership
@testable import TorcSimulator

/// The law of a dry run: the real move does exactly that.
final class MovePlanTests: XCTestCase {
    private func ring(seed: UInt64, nodes: Int, members: Int, replicas: Int) -> SettledRing {
        let load = ClientOperation.load(clients: 2, keys: 16, seed: seed)
        let ring = SettledRing(
            .small(seed: seed, nodes: nodes, members: members, clients: load) {
                $0.slots = 16
                $0.replicas = replicas
            })
        ring.world.workload.start()
        ring.world.run(for: .seconds(1))
        ring.world.workload.stop()
        ring.world.run(for: .seconds(1))
        return ring
    }

    private func plan(_ change: RingChange, in ring: SettledRing) throws -> MovePlan {
        var answer: Result<MovePlan, RefusedChange>?
        ring[1].receive { $0.dryRun.plan(of: change) { answer = $0 } }
        XCTAssertTrue(ring.world.run(upTo: .seconds(4)) { answer != nil })
        return try XCTUnwrap(answer).get()
    }

    /// Of each slot, the first is its leader.
    private func members(in ring: SettledRing) -> [Slot: [NodeID]] {
        Dictionary(
            uniqueKeysWithValues: ring.world.slots.map { slot in
                (slot, ring.world.checks.model(of: slot)?.latest?.members.map(\.node) ?? [])
            })
    }

    /// What each living node has by its own word.
    private func loads(in ring: SettledRing) -> [NodeID: [UInt64]] {
        var loads: [NodeID: [UInt64]] = [:]
        for node in ring.world.nodes {
            guard let counts = node.process?.replicator.census.counts else { continue }
            loads[node.name] = [UInt64(counts.held), UInt64(counts.led), counts.keys, counts.bytes]
        }
        return loads
    }

    private func words(_ load: MovePlan.Load) -> [UInt64] { [UInt64(load.slots), UInt64(load.leads), load.keys, load.bytes] }

    private func check(
        _ change: RingChange, in ring: SettledRing, _ what: String, line: UInt = #line, by act: () -> Void
    ) throws {
        let plan = try plan(change, in: ring)
        XCTAssertEqual(plan.unknownSlots, 0, what, line: line)
        XCTAssertEqual(plan.loads.mapValues { words($0.now) }.filter { $0.value[0] > 0 }, loads(in: ring), what, line: line)
        XCTAssertFalse(plan.moves.isEmpty, what, line: line)
        var expected = members(in: ring).mapValues(Set.init)
        for move in plan.moves {
            for slot in move.slots {
                if let from = move.from { XCTAssertNotNil(expected[slot]?.remove(from), what, line: line) }
                if let to = move.to { XCTAssertTrue(expected[slot]?.insert(to).inserted == true, what, line: line) }
            }
        }
        act()
        let isSettled = ring.world.run(upTo: .seconds(60)) { ring.world.checks.unsettled(in: ring.world) == nil }
        XCTAssertTrue(isSettled, "\(what): \(String(describing: ring.world.checks.unsettled(in: ring.world)))", line: line)
        XCTAssertEqual(members(in: ring).mapValues(Set.init), expected, what, line: line)
        XCTAssertEqual(plan.loads.mapValues { words($0.then) }.filter { $0.value[0] > 0 }, loads(in: ring), what, line: line)
        XCTAssertEqual(try self.plan(.none, in: ring).moves, [], what, line: line)
    }

    func test_join_movesWhatThePlanSaid_slotBySlot() throws {
        for (seed, members, replicas) in [(1, 3, 3), (2, 3, 2), (3, 2, 3)] as [(UInt64, Int, Int)] {
            let ring = ring(seed: seed, nodes: members + 1, members: members, replicas: replicas)
            try check(.join(ring[members].name), in: ring, "\(members) nodes, \(replicas) replicas") { ring[members].start() }
            XCTAssertNil(ring.world.failure)
        }
    }

    func test_leave_movesWhatThePlanSaid_slotBySlot() throws {
        for (seed, members, replicas) in [(5, 4, 3), (6, 3, 3), (7, 2, 1)] as [(UInt64, Int, Int)] {
            let ring = ring(seed: seed, nodes: members, members: members, replicas: replicas)
            try check(.leave(ring[0].name), in: ring, "\(members) nodes, \(replicas) replicas") {
                ring[0].depart { $0.leave() }
                XCTAssertTrue(ring.world.run(upTo: .seconds(60)) { !ring[0].isUp })
            }
            XCTAssertNil(ring.world.failure)
        }
    }
}

import TorcConsensus
import TorcModel
import TorcReplication
import XCTest

@testable import TorcSimulator

final class CounterLimitTests: XCTestCase {
    private func run(nodes: Int = 3, steps: [Step] = [], _ change: (inout WorldSettings) -> Void) -> World {
        let clients = ClientOperation.load(clients: 3, operations: 100)
        var plan = Plan.small(nodes: nodes, span: .seconds(3), steps: steps, clients: clients, change)
        // The sweep starts a renewal, and must come while the clients still write.
        plan.settings.replication.sweepInterval = .milliseconds(50)
        let world = World(plan)
        world.run()
        return world
    }

    func test_sequencesNearEachLimit_startANewEpoch_andNoRequestFails() {
        for nodes in [1, 3, 5] {
            for first in [EpochBudget.writesMax - 10, Version.sequenceMax / 2 - 10, Version.sequenceMax] {
                let world = run(nodes: nodes) { $0.firstSequence = first }
                XCTAssertNil(world.failure, "\(nodes) nodes from \(first)")
                XCTAssertEqual(world.counters.unavailable + world.counters.unanswered, 0)
                for model in world.checks.models {
                    XCTAssertGreaterThanOrEqual(model.latest?.base.sequence ?? 0, first)
                    XCTAssertLessThan(model.committedEnd.sequence, 1_000)
                }
            }
        }
    }

    func test_memberWithAStalledDisk_doesNotDelayTheRenewal() throws {
        let settled = run { $0.slots = 1 }
        let follower = try XCTUnwrap(settled.checks.models[0].latest?.members.last.flatMap { settled.node(named: $0.node) })
        let world = run(steps: [Step(at: .zero, fault: .stallDisk(follower.number, for: .seconds(8)))]) {
            ($0.slots, $0.firstSequence) = (1, EpochBudget.writesMax - 10)
        }
        XCTAssertNil(world.failure)
        let base = try XCTUnwrap(world.checks.models[0].latest?.base.sequence)
        XCTAssertTrue((EpochBudget.writesMax..<EpochBudget.writesMax + 20).contains(base), "\(base)")
    }

    func test_halfOfAllTickets_startANewEpoch() {
        let epochs = [EpochBudget.ticketsMax - 1, EpochBudget.ticketsMax].map { count in
            run { $0.firstTicket = count }.checks.models.compactMap { $0.latest?.epoch }
        }
        XCTAssertEqual(epochs[0].map { $0 + 1 }, epochs[1])
    }

    func test_lastEpoch_keepsTakingWrites_andWarns() {
        let world = run(nodes: 1) {
            ($0.replication.firstEpoch, $0.firstSequence) = (EpochBudget.lastEpoch, EpochBudget.writesMax)
        }
        XCTAssertEqual(world.counters.unavailable + world.counters.unanswered, 0)
        XCTAssertGreaterThan(world.counters.committed, 100)
        XCTAssertEqual(world.nodes[0].process?.configurationWarnings.count { $0.contains("epochs") }, 1)
    }

    #if DEFECTS
        func test_withoutRenewal_versionsRunIntoTheTickets() {
            let world = run { ($0.firstSequence, $0.replication.defect) = (Version.sequenceMax / 2 - 10, .neverRenewEpochs) }
            XCTAssertEqual(world.failure?.law, .version)
        }
    #endif
}

import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcSimulator

/// What the simulator's laws assume of its own workloads.
final class PremiseTests: XCTestCase {
    private func makeWorld(_ faults: Set<FaultKind>) -> World {
        var request = PlanRequest(seed: 1)
        (request.faults, request.nodes, request.span) = (faults, 3, .seconds(3))
        return World(Plan.made(by: request))
    }

    /// No write may be called forgotten, which holds only while a shard has room for the marks of all clients.
    func test_namedTransactions_comeFromFourOrigins() {
        let world = makeWorld([.across])
        var ids: Set<RequestID> = []
        world.onMessage = { message, _, _ in
            guard case .request(let sent) = message, case .procedure = sent.operation, sent.request.isNamed,
                CrossSlotWorkload.slots.contains(sent.slot), sent.key.isEmpty
            else { return }
            ids.insert(sent.request)
        }
        XCTAssertNil(world.run())
        let own = ids.filter { $0.origin >> 32 == RequestID.originOfClient(44 << 32) >> 32 }
        XCTAssertGreaterThan(own.count, 8)
        XCTAssertLessThanOrEqual(Set(own.map(\.origin)).count, 4)
    }

    /// - Returns: a ring at rest, at a moment when a mark of the change feed has not reached all copies.
    private func makeWorldAmidAMark() -> World {
        let world = makeWorld([.across, .feed])
        XCTAssertNil(world.run())
        for _ in 0..<2_000 where !world.checks.isAnyEntryUnderWay(in: world) { world.run(for: .microseconds(500)) }
        XCTAssertNotNil(world.checks.unsettled(in: world))
        return world
    }

    func test_markOfTheFeed_thatIsUnderWay_doesNotUnsettleTheRing() {
        let world = makeWorldAmidAMark()
        world.checkItIsStillSettled()
        XCTAssertNil(world.failure)
    }

    func test_markOfTheFeed_thatNeverArrives_unsettlesTheRing() {
        let world = makeWorldAmidAMark()
        for node in world.nodes { node.pause(for: .seconds(60)) }
        world.checkItIsStillSettled()
        XCTAssertEqual(world.failure?.law, .settling)
    }
}

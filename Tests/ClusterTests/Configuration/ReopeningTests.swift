import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

final class ReopeningTests: XCTestCase {
    func test_restart_ofManySlots_opensThemAndLooksInATickOnlyAtThoseWhoseTurnItIs() throws {
        let slots = Array(Slot.all.prefix(4_000))
        var settings = TestNodes.settings(1, replicas: 1)
        settings.slots = slots
        let nodes = TestNodes()
        let first = nodes.found(settings, slots: slots)
        XCTAssertTrue(nodes.run(until: { first.node?.replicator.census.counts.open == slots.count }))
        let again = try nodes.restart(first)
        let replicator = try XCTUnwrap(again.node?.replicator)
        let few = replicator.settings.proposalsMax + replicator.settings.startsPerTurnMax
        XCTAssertTrue(
            nodes.run(until: { replicator.paxos.waiting.count > 5 * few && replicator.agenda.watched.count <= few }),
            "\(replicator.paxos.waiting.count) wait, \(replicator.agenda.watched.count) are looked at in a tick")
        XCTAssertTrue(nodes.run(until: { replicator.census.counts.open == slots.count }, within: .seconds(60)))
    }
}

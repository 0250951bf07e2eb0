import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

final class ReopeningTests: XCTestCase {
    func test_start_ofManyShards_opensThemAndLooksInATickOnlyAtThoseWhoseTurnItIs() throws {
        let slots = Array(Slot.all.prefix(4_000))
        let ring = OldFolders(count: 1, slots: slots)
        let nodes = ring.nodes
        try ring.start()
        let replicator = try XCTUnwrap(nodes.hosts[0].node?.replicator)
        let few = replicator.settings.proposalsMax + replicator.settings.startsPerTurnMax
        XCTAssertTrue(
            nodes.run(until: { replicator.budget.waiting.count > 5 * few && replicator.agenda.watched.count <= few }),
            "\(replicator.budget.waiting.count) wait, \(replicator.agenda.watched.count) are looked at in a tick")
        XCTAssertTrue(nodes.run(until: { replicator.census.counts.open == slots.count }, within: .seconds(60)))
    }
}

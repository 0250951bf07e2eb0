import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// How configurations come to those that missed them.
final class SpreadingTests: XCTestCase {
    private let nodes = TestNodes()

    func test_nodeWithAnotherDigest_isToldOfAllSlots_andOneWithTheSameOfNone() throws {
        let (host, other) = (nodes.makeRing(5)[0], nodes.hosts[1])
        nodes.run(for: .seconds(3))
        let replicator = try XCTUnwrap(host.node?.replicator)
        XCTAssertGreaterThan(replicator.configurations.shards.count, 1)

        var told = SlotSet()
        host.onSend = {
            guard case .configurations(let list) = $0 else { return }
            for item in list { told.formUnion(item.configuration.slots) }
        }
        nodes.turn(host) { $0.onMessage(.configurationDigest(replicator.configurationDigest()), from: other.id) }
        XCTAssertEqual(told, SlotSet())
        nodes.turn(host) { $0.onMessage(.configurationDigest(1), from: other.id) }
        XCTAssertEqual(told, SlotSet(TestNodes.slots))
    }
}

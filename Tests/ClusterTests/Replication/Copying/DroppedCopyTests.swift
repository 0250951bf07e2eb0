import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

final class DroppedCopyTests: XCTestCase {
    /// A learner may have seen a gap in the stream just before the targets left it out.
    func test_droppedCopy_withAGap_isNotFetchedAgain() throws {
        let nodes = TestNodes(), slot = TestNodes.slots[0]
        let replicators = nodes.makeRing(2, replicas: 1).compactMap { $0.node?.replicator }
        nodes.run(for: .seconds(3))
        let replicator = try XCTUnwrap(replicators.first { !$0.replica(slot).isMember($0.me) })
        let replica = replicator.replica(slot)
        replica.hasGap = true
        XCTAssertTrue(replicator.copier.wantsPull(replica))
        replicator.drop(replica)
        XCTAssertFalse(replicator.copier.wantsPull(replica))
    }
}

import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

final class StaleDifferenceTests: XCTestCase {
    /// A difference names the entries to delete by their index in a list that the member sent earlier.
    func test_difference_afterTheStreamHasChangedTheTable_deletesNothing() throws {
        XCTAssertTrue(try keySurvives { _ in })
        #if DEFECTS
            XCTAssertFalse(try keySurvives { $0.defect = .applyStaleDifferences })
        #endif
    }

    private func keySurvives(_ change: @escaping (inout ReplicatorSettings) -> Void) throws -> Bool {
        let (nodes, key) = (TestNodes(), TestNodes.keys[0])
        let ring = nodes.makeRing(3) { change(&$0.replication) }
        _ = nodes.ask(ring[0], .set(value: [1], ttlMilliseconds: nil), key)
        nodes.run(for: .seconds(1))
        let member = try XCTUnwrap(ring.compactMap { $0.node?.replicator }.first { $0.replica(Slot(key: key)).leadership == nil })
        let replica = member.replica(Slot(key: key))
        let difference = Difference(
            entries: [], lacking: [0], through: replica.path(of: key, in: Slot(key: key)), applied: replica.log.commit, tail: nil)
        var pull = Pull(source: try XCTUnwrap(replica.configuration?.primary), session: 0, lastHeard: .zero)
        pull.phase = .copying(after: nil, start: nil)
        pull.namedAt = .zero
        member.copier.onDifference(difference, for: replica, pull)
        return member.tableEntry(key, in: Slot(key: key)) != nil
    }
}

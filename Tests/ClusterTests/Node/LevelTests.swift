import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster

/// The gate for rolling upgrades.
final class LevelTests: XCTestCase {
    private static let slots = (TestNodes.slots + [RingHistory.slot]).sorted()
    private static let lastRelease = PeerFeatures(rawValue: 1 << 19 - 1)
    private let nodes = TestNodes()

    func test_level_ofEachRelease() {
        let releases: [PeerFeatures] = [
            [], Self.lastRelease, PeerFeatures.own.subtracting(.layouts), PeerFeatures.own.subtracting(.largeJobsAndCaches),
            PeerFeatures.own.subtracting(.clusterCommands), .own,
        ]
        XCTAssertEqual(releases.map(FeatureLevel.init(of:)), [.one, .two, .three, .four, .five, .six])
    }

    func test_setting_aboveTheLevelOfSomeMembers_isRefusedWithTheirNames() {
        let ring = nodes.makeRing(3, slots: Self.slots)
        for older in ring.dropFirst() { ring[0].node?.links.open(to: older.id, Self.lastRelease) }
        XCTAssertEqual(
            nodes.words("RING read-leases=yes", at: ring[0]),
            "refused: node2, node3 are away, or of an earlier release: upgrade or forget them first; nothing was changed")
        XCTAssertFalse(nodes.words("RING notify-keyspace-events=Ex", at: ring[0]).hasPrefix("refused"))
    }

    func test_recordedLevel_keepsEarlierReleasesOut() throws {
        let ring = nodes.makeRing(2, slots: Self.slots)
        let (node, record) = (try XCTUnwrap(ring[0].node), try XCTUnwrap(ring[1].node).record(status: .active))
        let hello = Hello(features: Self.lastRelease, ring: TestNodes.ring, replicas: 3, record: record, dialled: nil)
        XCTAssertNil(node.objection(to: TestNodes.ring, of: record, Self.lastRelease))
        XCTAssertFalse(nodes.words("RING read-leases=yes", at: ring[0]).hasPrefix("refused"))
        XCTAssertNotNil(node.objection(to: TestNodes.ring, of: record, Self.lastRelease))
        guard case .refused(let reason, true, _) = node.judge(hello) else { return XCTFail("let in") }
        XCTAssertTrue(reason.contains("feature level 3"), reason)
    }

    func test_memberThatThisProcessHasNotMet_blocksOnlyLevelsThatAreNotRecorded() throws {
        let ring = nodes.makeRing(3, slots: Self.slots)
        nodes.run(for: .seconds(3))
        XCTAssertTrue(nodes.writeAll(at: ring[0]))
        nodes.kill(ring[2])
        nodes.kill(ring[0])
        let again = try nodes.restart(ring[0])
        nodes.run(for: .seconds(2))
        XCTAssertEqual(again.node?.nodes(below: .two), [])
        XCTAssertEqual(again.node?.nodes(below: .three), [ring[2].id])
    }
}

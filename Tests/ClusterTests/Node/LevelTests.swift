import TorcModel
import TorcTestSupport
import TorcWire
import XCTest

@testable import TorcCluster

/// The gate for rolling upgrades.
final class LevelTests: XCTestCase {
    private static let slots = (TestNodes.slots + [RingHistory.slot]).sorted()
    private static let firstReleases = [PeerFeatures(), PeerFeatures(rawValue: 1 << 19 - 1)]
    private static let lastRelease = PeerFeatures.baseline
    private let nodes = TestNodes()

    func test_level_ofEachRelease() {
        let releases: [PeerFeatures] = Self.firstReleases + [Self.lastRelease, .own]
        XCTAssertEqual(releases.map(FeatureLevel.init(of:)), [.one, .one, .five, .six])
    }

    func test_linkToTheLastRelease_recordsItsLevel() {
        let ring = nodes.makeRing(2, slots: Self.slots)
        nodes.run(for: .seconds(3))
        XCTAssertEqual(ring[0].node?.sharedSettings?.level, .two)
        ring[1].node?.levels.onLinkOpened(with: ring[0].id, Self.lastRelease)
        nodes.run(for: .seconds(1))
        XCTAssertEqual(ring[0].node?.sharedSettings?.level, .five)
    }

    func test_setting_aboveTheLevelOfSomeMembers_isRefusedWithTheirNames() {
        let ring = nodes.makeRing(3, slots: Self.slots)
        for older in ring.dropFirst() { ring[0].node?.links.open(to: older.id, Self.lastRelease) }
        XCTAssertEqual(
            nodes.words("RING cluster-commands=yes", at: ring[0]),
            "refused: node2, node3 are away, or of an earlier release: upgrade or forget them first; nothing was changed")
        XCTAssertFalse(nodes.words("RING notify-keyspace-events=Ex", at: ring[0]).hasPrefix("refused"))
    }

    func test_recordedLevel_keepsEarlierReleasesOut() throws {
        let ring = nodes.makeRing(2, slots: Self.slots)
        let (node, record) = (try XCTUnwrap(ring[0].node), try XCTUnwrap(ring[1].node).record(status: .active))
        let hello = Hello(features: Self.lastRelease, ring: TestNodes.ring, replicas: 3, record: record, dialled: nil)
        XCTAssertNil(node.objection(to: TestNodes.ring, of: record, Self.lastRelease))
        XCTAssertFalse(nodes.words("RING cluster-commands=yes", at: ring[0]).hasPrefix("refused"))
        XCTAssertNotNil(node.objection(to: TestNodes.ring, of: record, Self.lastRelease))
        guard case .refused(let reason, true, _) = node.judge(hello) else { return XCTFail("let in") }
        XCTAssertTrue(reason.contains("feature level 6"), reason)
    }

    func test_releaseBeforeTheLast_getsNoLink_andIsToldHowToUpgrade() throws {
        let node = try XCTUnwrap(nodes.makeRing(1)[0].node)
        let record = RingRecord.sample("old", disk: 2, port: 7002)
        let advice =
            "old runs Torc 0.1.0, which cannot share a ring with 0.3.0 or later: upgrade all nodes to 0.2.0 first, "
            + "or stop all nodes and upgrade them together"
        for features in Self.firstReleases {
            XCTAssertEqual(node.objection(to: TestNodes.ring, of: record, features), advice)
            for ring in [nil, TestNodes.ring] {
                let hello = Hello(features: features, ring: ring, replicas: 3, record: record, dialled: nil)
                XCTAssertEqual(node.judge(hello), .refused(reason: advice, isFinal: ring == nil))
            }
        }
        let hello = Hello(features: Self.lastRelease, ring: nil, replicas: 3, record: record, dialled: nil)
        guard case .accepted = node.judge(hello) else { return XCTFail("0.2.0 was refused") }
    }

    func test_memberThatThisProcessHasNotMet_blocksOnlyLevelsAboveTheLastRelease() throws {
        let ring = nodes.makeRing(3, slots: Self.slots)
        nodes.run(for: .seconds(3))
        XCTAssertTrue(nodes.writeAll(at: ring[0]))
        nodes.kill(ring[2])
        nodes.kill(ring[0])
        let again = try nodes.restart(ring[0])
        nodes.run(for: .seconds(2))
        XCTAssertEqual(again.node?.levels.nodes(below: .five), [])
        XCTAssertEqual(again.node?.levels.nodes(below: .six), [ring[2].id])
    }
}

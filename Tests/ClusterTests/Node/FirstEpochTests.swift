import TorcBase
import TorcModel
import TorcRequests
import TorcTestStore
import TorcTestSupport
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcServing

/// Whole nodes that found their ring from one list.
final class FirstEpochTests: XCTestCase {
    private var nodes = TestNodes()

    private func settings(_ count: Int) -> [NodeSettings] { (1...count).map { TestNodes.settings($0) } }

    private func start(_ all: [NodeSettings]) -> [TestHost] { all.map { nodes.start($0, list: all.map(\.address)) } }

    private func areReady(_ hosts: [TestHost]) -> Bool {
        nodes.run(until: { hosts.allSatisfy { $0.readyIn != nil } && self.nodes.areAtRest(hosts) })
    }

    private func configurations(_ host: TestHost) -> [Configuration?] {
        TestNodes.slots.map { host.node?.replicator.configuration(of: $0) }
    }

    private func write(through host: TestHost) {
        for key in TestNodes.keys {
            guard case .written = nodes.ask(host, .write(Write(.set(.plain(key)), for: .forever)), key) else {
                return XCTFail("not written")
            }
        }
    }

    private func assertAllKeys(at host: TestHost) {
        for key in TestNodes.keys {
            guard case .found = nodes.ask(host, .get, key) else { return XCTFail("a key is missing") }
        }
    }

    func test_list_withZonesWeightsAndAReader_splitsAndReachesItsTargets() {
        var all = settings(6)
        for index in 0..<5 { (all[index].zone, all[index].weight) = ("zone\(index % 3)", UInt16(1 + index % 2)) }
        all[5].becomeReader(lagMax: .seconds(1))
        let hosts = start(all)
        XCTAssertTrue(areReady(hosts))
        for host in hosts {
            let targets = TestNodes.slots.map { host.node?.replicator.targets[$0] ?? [] }
            XCTAssertTrue(nodes.run(until: { configurations(host).map { Set($0?.members ?? []) } == targets.map(Set.init) }))
            XCTAssertTrue(targets.allSatisfy { $0.count == 3 })
            XCTAssertGreaterThanOrEqual(host.readyIn ?? 0, 5)
        }
    }

    func test_founder_whoseCofoundersNeverJoin_isNotReadyAndAcknowledgesNothing() {
        let hosts = start(settings(3))
        nodes.run(until: { hosts[0].remembered != nil })
        for host in hosts[1...] { nodes.kill(host) }
        nodes.run(for: .seconds(20))
        XCTAssertNil(hosts[0].readyIn)
        if case .written = nodes.ask(hosts[0], .write(Write(.set(.plain([1])), for: .forever)), TestNodes.keys[0]) {
            XCTFail("acknowledged with one copy")
        }
    }

    func test_founder_thatCrashesRightAfterNamingTheRing_goesOnWithAllMembers() throws {
        var hosts = start(settings(5))
        nodes.run(until: { hosts[0].remembered != nil })
        nodes.kill(hosts[0])
        hosts[0] = try nodes.restart(hosts[0])
        XCTAssertTrue(areReady(hosts))
        XCTAssertEqual(hosts.map(\.readyIn), [5, 5, 5, 5, 5])
        write(through: hosts[4])
    }

    func test_founder_thatCrashesBeforeNamingTheRing_leavesNothingBehind() {
        let all = settings(3)
        let aborted = TestHost(all[1])
        aborted.start(seed: 1, now: nodes.now)
        aborted.node?.foundSlots(TestNodes.slots)
        _ = aborted.store.commit(mustSync: true)
        aborted.store.advance(to: nodes.now + .seconds(1))
        aborted.kill()
        let hosts = all.map {
            nodes.start($0, list: all.map(\.address), store: $0.member == all[1].member ? aborted.store : TestStore())
        }
        XCTAssertTrue(areReady(hosts))
        XCTAssertEqual(configurations(hosts[1]), configurations(hosts[0]))
        XCTAssertTrue(configurations(hosts[1]).allSatisfy { $0?.members.count == 3 })
    }

    func test_founder_thatIsWipedBeforeItHasSentAConfiguration_isReplaced() {
        let all = settings(3)
        var hosts = start(all)
        nodes.run(until: { hosts[1].remembered != nil })
        nodes.kill(hosts[0])
        nodes.bury(hosts[0])
        write(through: hosts[1])
        hosts[0] = nodes.start(TestNodes.settings(1, disk: 99), list: all.map(\.address))
        XCTAssertTrue(areReady(hosts))
        assertAllKeys(at: hosts[0])
    }

    func test_cofounder_thatJoinsAfterTheFirstWrites_catchesUp() {
        let all = settings(3)
        var hosts = start(all)
        nodes.run(until: { hosts[0].remembered != nil })
        nodes.kill(hosts[2])
        nodes.bury(hosts[2])
        write(through: hosts[0])
        hosts[2] = nodes.start(all[2], list: all.map(\.address))
        XCTAssertTrue(areReady(hosts))
        nodes.run(for: .seconds(1))
        XCTAssertEqual(hosts[2].node?.status().keys, UInt64(TestNodes.keys.count))
    }

    func test_folder_fromBeforeTheFounding_comesBackAsAnotherDisk() {
        let all = settings(3)
        let hosts = start(all)
        XCTAssertTrue(areReady(hosts))
        write(through: hosts[0])
        nodes.kill(hosts[1])
        nodes.bury(hosts[1])
        let restored = nodes.start(all[1], list: all.map(\.address))
        XCTAssertTrue(nodes.run(until: { restored.exitCode != nil }))
        XCTAssertEqual(restored.exitCode, RingNode.startsAnew)
        assertAllKeys(at: hosts[0])
    }

    func test_folder_fromBeforeTheFounding_afterOthersHaveHeardOfLaterStarts_comesBackAsAnotherDisk() throws {
        for restarts in [0, 2] {
            nodes = TestNodes()
            let all = settings(3)
            var hosts = start(all)
            XCTAssertTrue(areReady(hosts))
            for _ in 0..<restarts {
                nodes.kill(hosts[1])
                hosts[1] = try nodes.restart(hosts[1])
                XCTAssertTrue(areReady(hosts))
            }
            write(through: hosts[0])
            nodes.run(for: .seconds(1))
            XCTAssertNotNil(hosts[0].node?.testimony(of: all[1].member))
            nodes.kill(hosts[1])
            nodes.bury(hosts[1])
            let restored = nodes.start(all[1], list: all.map(\.address))
            XCTAssertTrue(nodes.run(until: { restored.exitCode != nil }), "\(restarts) restarts")
            XCTAssertEqual(restored.exitCode, RingNode.startsAnew)
        }
    }

    func test_list_withDifferentReplicas_foundsNothingAndSaysWhy() {
        let hosts = start([TestNodes.settings(1), TestNodes.settings(2, replicas: 2)])
        nodes.run(for: .seconds(5))
        XCTAssertNil(hosts[0].remembered)
        XCTAssertTrue(hosts[0].notices.contains { $0.contains("node2 has -replicas 2") }, "\(hosts[0].notices)")
    }

    // MARK: Plans

    private let records = (1...5).map { RingRecord.sample("node\($0)", disk: UInt64($0), port: UInt16($0)) }

    func test_plan_ofAnotherPlacement_isNotUsed() {
        XCTAssertNil(
            FirstEpoch(FoundingPlan(founder: records[0].member, records: records, replicas: 3, targetsDigest: 1)))
    }
}

import TorcAdmin
import TorcBase
import TorcInterface
import TorcMembership
import TorcModel
import TorcRequests
import TorcTestSupport
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication

/// Clients of a ring that is still merging the shards of an earlier release.
final class MergeAfterUpgradeTests: XCTestCase {
    private let keys = TestNodes.keys
    private var ring: OldFolders!
    private var nodes: TestNodes { ring.nodes }
    private var areAllReady: Bool { nodes.hosts.allSatisfy { !$0.isRunning || $0.node?.phase == .ready } }
    private var areMerged: Bool { ring.shardCounts.allSatisfy { $0 < 100 } }

    override func setUpWithError() throws { try start(slotCount: 400) }

    private func start(slotCount: Int) throws {
        ring = OldFolders(slots: TestNodes.slots + [RingHistory.slot] + Slot.all.prefix(slotCount))
        for key in keys { ring.put(key, key, in: Slot(key: key)) }
        try ring.start { ($0.layout, $0.evictAfter) = (.always, .seconds(600)) }
    }

    func test_nodes_areReady_onceTheShardsHaveMerged() {
        XCTAssertTrue(nodes.run(until: { self.nodes.hosts.contains { $0.node?.phase == .ready } }))
        XCTAssertTrue(areMerged)
    }

    func test_nodes_areReady_withoutAMerge_whileAMemberIsDown() {
        nodes.kill(nodes.hosts[2])
        XCTAssertTrue(nodes.run(until: { self.areAllReady }))
        XCTAssertFalse(areMerged)
        XCTAssertEqual(keys.map { ring.value($0, in: Slot(key: $0)) }, keys)
    }

    /// Five nodes whose slots have today's leaders, and any two of the other nodes as followers.
    private func startWithEarlierPlacement() throws {
        ring = OldFolders(count: 5, slots: TestNodes.slots + [RingHistory.slot] + (0..<1_500).compactMap { Slot(10 * $0) })
        for key in keys { ring.put(key, key, in: Slot(key: key)) }
        let members = nodes.hosts.map(\.settings.member)
        let targets = Targets(ring: Ring(members.map { RingRecord.sample($0.node.text, disk: $0.disk.rawValue) }), replicas: 3)
        ring.placement = { slot in
            var random = Random(seed: UInt64(slot.index))
            return [targets[slot][0]] + members.filter { $0 != targets[slot][0] }.shuffled(using: &random).prefix(2)
        }
        try ring.start { ($0.layout, $0.evictAfter) = (.always, .seconds(600)) }
    }

    func test_shardsOfAnEarlierPlacement_mergeBeforeTheyMove() throws {
        try startWithEarlierPlacement()
        var invitations = 0
        nodes.intercept = {
            if case .learn = $0 { invitations += 1 }
            return false
        }
        XCTAssertTrue(nodes.run(until: { self.ring.shardCounts.allSatisfy { $0 == 5 } }, within: .seconds(60)))
        XCTAssertLessThan(invitations, 5 * 32 * 2, "each leader moves at most 32 shards, to two learners each")
        XCTAssertEqual(keys.map { ring.value($0, in: Slot(key: $0)) }, keys)
    }

    func test_nodes_areReady_beforeTheyHaveCopiedTheirNewTargets() throws {
        try startWithEarlierPlacement()
        nodes.intercept = { if case .learn = $0 { true } else { false } }
        XCTAssertTrue(nodes.run(until: { self.areAllReady }, within: .seconds(30)))
        XCTAssertGreaterThan(ring.shardCounts[0], 5)
        XCTAssertEqual(keys.map { ring.value($0, in: Slot(key: $0)) }, keys)
    }

    func test_activity_thatNeverPauses_stopsDelayingAnything() {
        var activity = MigrationActivity()
        let times = (0...200).map { nodes.now + .seconds($0) }
        let ongoing = times.map { time in
            activity.noteDecision(at: time)
            return activity.isOngoing(at: time)
        }
        XCTAssertEqual(ongoing.firstIndex(of: false), 120)
        XCTAssertEqual(ongoing.lastIndex(of: true), 119)
        activity.noteDecision(at: times[200] + .seconds(60))
        XCTAssertTrue(activity.isOngoing(at: times[200] + .seconds(61)))
    }

    func test_requests_outwaitASlowMerge() {
        let host = nodes.hosts[0]
        func retired() -> [UInt8]? { keys.first { host.node?.replicator.replica(Slot(key: $0)).isRetired == true } }
        XCTAssertTrue(nodes.run(until: { retired() != nil }))
        guard let key = retired() else { return }
        let start = nodes.now
        nodes.isDelayed = { [nodes] _ in nodes.now.since(start) < .milliseconds(1_900) }
        let tokens = [nodes.submit(host, .get, key), nodes.submit(host, .write(Write(.set([1]), for: .forever)), key)]
        XCTAssertTrue(nodes.run(until: { host.answers[tokens[0]] != nil }))
        XCTAssertGreaterThan(nodes.now.since(start), host.settings.replication.requestTimeout)
        XCTAssertTrue(nodes.run(until: { host.answers[tokens[1]] != nil }))
        guard case .found = host.answers[tokens[0]], case .written = host.answers[tokens[1]] else {
            return XCTFail("\(tokens.map { host.answers[$0] })")
        }
    }

    func test_requestIDs_ofTheFirstMerge_outlastTheOthers() throws {
        try start(slotCount: 4_000)
        let host = nodes.hosts[0]
        let key = try XCTUnwrap((0...).lazy.map { Array("n\($0)".utf8) }.first { Slot(key: $0).index < 100 })
        func add(isRetry: Bool) -> Outcome? {
            let name = RequestName(client: Array("client".utf8), sequence: 1, isRetry: isRetry)
            let token = nodes.submit(host, .add(5), key, as: ClientRequest(name))
            nodes.run(until: { host.answers[token] != nil })
            return host.answers[token]
        }
        let first = add(isRetry: false)
        guard case .written = first else { return XCTFail("\(String(describing: first))") }
        XCTAssertEqual(host.node?.replicator.replica(Slot(key: key)).slotCount, 1)
        XCTAssertTrue(nodes.run(until: { self.areAllReady }))
        nodes.run(for: RequestTable.age)
        XCTAssertEqual(add(isRetry: true), first)
    }

    func test_dbsize_waitsForTheMerges_insteadOfBeingInterruptedByThem() {
        let host = nodes.hosts[0]
        XCTAssertTrue(nodes.run(until: { host.node?.replicator.isMigrating == true }))
        var dbsize = Procedure([RESPCommand([Array("dbsize".utf8)])], in: .zero, .two, isWrite: false)
        dbsize.spansSlots = true
        let token = nodes.submit(host, .procedure(dbsize), keys[0])
        XCTAssertTrue(nodes.run(until: { host.answers[token] != nil }))
        XCTAssertEqual(DatabaseRing.text(of: host.answers[token]), ":\(keys.count)")
        XCTAssertTrue(areMerged)
        XCTAssertEqual(host.node?.coordinator.crossSlot.counts.retries, 0)
    }
}

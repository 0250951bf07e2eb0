import TorcAdmin
import TorcBase
import TorcModel
import TorcRequests
import TorcStore
import TorcTestShards
import TorcTestStore
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// A ring with a shard for each slot starts on today's program.
final class ShardMigrationTests: XCTestCase {
    private let keys = TestNodes.keys

    private func ring(of count: Int = 3) -> OldFolders {
        let ring = OldFolders(count: count, slots: TestNodes.slots + [RingHistory.slot])
        for key in keys { ring.put(key, key, in: Slot(key: key)) }
        return ring
    }

    private func values(in ring: OldFolders) -> [[UInt8]?] { keys.map { ring.value($0, in: Slot(key: $0)) } }
    private func layouts(in ring: OldFolders) -> [DatabaseLayout?] { ring.nodes.hosts.map { $0.node?.layout } }

    func test_ring_withDefaultFlags_becomesOneShardWithAllItsKeys() throws {
        for hasFlags in [false, true] {
            let ring = ring()
            try ring.start(hasFlags: hasFlags)
            XCTAssertEqual(ring.shardCounts, Array(repeating: ring.slots.count, count: 3))
            XCTAssertEqual(values(in: ring), keys)
            XCTAssertTrue(ring.nodes.run(until: { ring.shardCounts == [1, 1, 1] }, within: .seconds(60)))
            XCTAssertEqual(layouts(in: ring), [.auto, .auto, .auto])
            XCTAssertEqual(values(in: ring), keys)
        }
    }

    func test_ring_inWhichOneNodeHasShardingAlways_keepsAShardForEachLeader() throws {
        let ring = ring()
        try ring.start { if $0.member.node.text == "node3" { $0.layout = .always } }
        ring.nodes.run(for: .seconds(40))
        let targets = try XCTUnwrap(ring.nodes.hosts[0].node?.replicator.targets)
        let leaders = Set(ring.slots.map(targets.first(of:))).count
        XCTAssertGreaterThan(leaders, 1)
        XCTAssertEqual(ring.shardCounts, [leaders, leaders, leaders])
        XCTAssertEqual(layouts(in: ring), [.sharded, .sharded, .sharded])
        XCTAssertEqual(values(in: ring), keys)
    }

    func test_history_ofAnEarlierFormat_isRewrittenThroughTheLog_evenIfNothingChanges() throws {
        let ring = ring()
        try ring.start { $0.layout = .always }
        ring.nodes.run(for: .seconds(5))
        func copies() -> [[UInt8]?] {
            ring.nodes.hosts.map { $0.store.entry(in: RingHistory.slot, key: RingHistory.name)?.value }
        }
        let history = try RingHistory(XCTUnwrap(copies()[0]))
        var writer = ByteWriter()
        writer.write(UInt8(1))
        writer.write([RingRecord]())
        writer.write(true)
        writer.write([1, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 0, try XCTUnwrap(history.state.settings).layout.code])
        writer.write(history.items)
        let earlier = writer.bytes
        XCTAssertEqual(try RingHistory(earlier).state, history.state)
        let present = try RingHistory(earlier).bytes
        ring.nodes.turn(ring.nodes.hosts[0]) {
            $0.coordinator.ask(.write(Write(.set(earlier), for: .forever)), of: RingHistory.name) { _ in }
        }
        XCTAssertTrue(ring.nodes.run(until: { copies().contains(earlier) }))
        XCTAssertTrue(ring.nodes.run(until: { copies() == [present, present, present] }))
    }

    func test_ring_withANodeAway_waitsForItsFlags() throws {
        let ring = ring()
        try ring.start { $0.evictAfter = .seconds(600) }
        let away = ring.nodes.hosts[2]
        ring.nodes.kill(away)
        ring.nodes.run(for: .seconds(20))
        XCTAssertEqual(Array(layouts(in: ring).prefix(2)), [.sharded, .sharded])
        _ = try ring.nodes.restart(away)
        XCTAssertTrue(ring.nodes.run(until: { layouts(in: ring) == [.auto, .auto, .auto] }))
    }

    func test_pendingWrite_thatNamesNoSlot_isApplied() throws {
        let ring = ring()
        ring.append([1], keys[0], in: Slot(key: keys[0]))
        try ring.start()
        XCTAssertEqual(values(in: ring), [[1]] + keys.dropFirst())
    }

    func test_store_afterOneStart_needsNoMigration() throws {
        let ring = ring()
        try ring.start()
        ring.nodes.run(for: .seconds(1))
        for host in ring.nodes.hosts {
            ring.nodes.kill(host)
            let stored = try StoredShards(of: host.settings.member, in: host.store)
            XCTAssertEqual(stored.migrated, [])
            for key in keys { XCTAssertEqual(stored.tallies[Slot(key: key)]?.keys, 1) }
        }
    }

    func test_loneNode_whoseTableIsAheadOfItsProgress_goesOnBehindItsLastWrite() throws {
        let ring = ring(of: 1)
        let slot = Slot(key: keys[0])
        let late = Array("{key0}late".utf8)
        ring.put([1], late, in: slot, sequence: OldFolders.commit.sequence + 5)
        try ring.start()
        let replica = try XCTUnwrap(ring.nodes.hosts[0].node?.replicator.replica(slot))
        XCTAssertEqual(replica.log.commit.sequence, OldFolders.commit.sequence + 5)
        XCTAssertEqual(replica.tally(of: slot).keys, 2)
        XCTAssertEqual(ring.value(late, in: slot), [1])
    }

    private let me = TestNodes.settings(1).member

    private func migrate(_ record: [UInt8], progress: [UInt8]? = nil, requests: [RememberedRequest] = []) throws -> ShardMigration
    {
        try ShardMigration(
            TestNodes.slots[0].shard, record: record, progress: progress, requests: requests, of: me, in: TestStore())
    }

    private func request(_ id: RequestID, _ sequence: UInt64) -> RememberedRequest {
        RememberedRequest(
            request: id, version: Version(epoch: 3, sequence: sequence), timestamp: Timestamp(milliseconds: 0),
            answer: BriefAnswer())
    }

    func test_progress_ofTheFirstRelease_saysWhichIDsMayLackAMark() throws {
        let (slot, forgotten) = (TestNodes.slots[0], Version(epoch: 3, sequence: 1_000))
        var writer = ByteWriter()
        writer.write(OldFolders.commit)
        Tally(of: slot).write(to: &writer)
        writer.write(forgotten)
        for (marks, clients) in [(Limits.requestMarksPerSlotMax - 1, Version.zero), (Limits.requestMarksPerSlotMax, forgotten)] {
            let requests = (1...UInt64(marks)).map { request(RequestID(origin: RequestID.originOfClient($0), number: 1), $0) }
            let migration = try migrate(
                OldFolders.record(members: [me], hasFlags: false), progress: writer.bytes, requests: requests)
            let progress = try ShardProgress(XCTUnwrap(migration.progress), of: slot)
            XCTAssertEqual(progress.unmarked, UnmarkedRequests(clients: clients, coordinators: forgotten))
        }
    }

    func test_record_justAfterAMerge_keepsItsInheritedRequestIDs() throws {
        let write = request(RequestID(origin: RequestID.originOfClient(1), number: 7), 9)
        var inherited = ByteWriter()
        inherited.write(OldFolders.commit)
        inherited.write(SlotEpoch(slot: TestNodes.slots[0], epoch: 3))
        inherited.write(true)
        inherited.write([request(RequestID(own: .zero), 9), request(RequestID(own: .zero), 9), write])
        inherited.write(Version.zero)
        var record = ByteWriter()
        record.writeRaw(OldFolders.record(members: [me], hasFlags: true))
        record.write(inherited.bytes)
        let replica = try XCTUnwrap(
            Replica.asStored(TestNodes.slots[0].shard, record: migrate(record.bytes).record, progress: nil))
        XCTAssertEqual(replica.findRequest(write.request)?.version, write.version)
    }
}

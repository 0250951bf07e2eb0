import TorcInterface
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// A ring whose slots share one log. Keys of database 0 with the tags `{db1}` and `{db2}` lie in its two slots.
final class OneShardTests: XCTestCase {
    private var ring = OneShardTests.makeRing { _ in }
    private let slots = [DatabaseRing.one, DatabaseRing.two].map { $0.slot(of: []) }.sorted()

    private static func makeRing(_ change: (inout NodeSettings) -> Void) -> DatabaseRing {
        DatabaseRing {
            $0.layout = .oneShard
            change(&$0)
        }
    }

    @discardableResult
    private func zero(_ text: String) -> String { ring.run(text, in: .zero) }

    private var replica: Replica { ring.leader.node!.replicator.replica(slots[1]) }

    private func assertCopiesAreEqual(line: UInt = #line) {
        let copies = ring.nodes.hosts.filter(\.isRunning).compactMap(ring.replica(at:))
        let areEqual = { [self] in
            copies.allSatisfy { copy in copy.isTrusted && slots.allSatisfy { copy.tally(of: $0) == replica.tally(of: $0) } }
        }
        XCTAssertTrue(ring.nodes.run(until: areEqual), line: line)
        for host in ring.nodes.hosts where host.isRunning {
            for slot in slots { XCTAssertEqual(host.store.table(of: slot), ring.leader.store.table(of: slot), line: line) }
        }
    }

    func test_transaction_onKeysOfSeveralSlots_isOneLogEntry() {
        let before = replica.log.position
        XCTAssertEqual(zero("mset {db1}a 1 {db2}b 2; incr {db2}b; select 1; set a 3"), "+OK :3 +OK +OK")
        XCTAssertEqual(replica.log.position, before.next(in: replica.epoch))
        XCTAssertEqual(replica.shard.firstSlot, slots[0])
        XCTAssertEqual(zero("mget {db1}a {db2}b; dbsize") + " " + ring.run("get a"), "*2 1 3 :2 3")
        assertCopiesAreEqual()
    }

    func test_flush_ofDatabaseZero_hidesItsKeysInAllSlotsAndNoOthers() {
        ring = Self.makeRing { $0.serving.flushedKeysPerWriteMax = 2 }
        zero((0..<20).map { "set {db\($0 % 2 + 1)}\($0) 1" }.joined(separator: ";"))
        ring.run("set kept 1")
        XCTAssertEqual(zero("flushdb; set {db2}1 2; dbsize; keys *; get {db1}0"), "+OK +OK :1 *1 {db2}1 $-1")
        XCTAssertGreaterThan(replica.keys, 2, "the keys are only hidden so far")
        XCTAssertEqual(zero("dbsize; scan 0 count 100; randomkey; exists {db2}19"), ":1 *2 0 *1 {db2}1 {db2}1 :0")
        XCTAssertEqual(ring.leader.node?.service.keyQueries.keysLed().keys, 1)
        ring.nodes.kill(ring.leader)
        ring.nodes.run(for: .seconds(5))
        XCTAssertEqual(zero("dbsize") + " " + ring.run("get kept"), ":1 1")
        XCTAssertEqual([replica.keys, UInt64(replica.tally.spaces.flushMarkers)], [2, 0])
    }

    func test_rename_toAnotherSlot_takesThePagesAlong() {
        let elements = (0..<400).map { String(repeating: "e", count: 60) + String($0) }
        zero("rpush {db1}list " + elements.joined(separator: " "))
        let (source, target) = (DatabaseRing.one.slot(of: []), DatabaseRing.two.slot(of: []))
        let pages = replica.tally(of: source).spaces.pages
        XCTAssertGreaterThan(pages, 0)
        XCTAssertEqual(zero("rename {db1}list {db2}list; lindex {db2}list 200"), "+OK " + elements[200])
        ring.nodes.run(for: .seconds(2))
        XCTAssertEqual([source, target].map { replica.tally(of: $0).spaces.pages }, [0, pages])
    }

    func test_restart_countsEachSlotAgain() throws {
        zero("mset {db1}a 1 {db2}b 22 {db2}c 3")
        let tallies = slots.map(replica.tally(of:))
        let hosts = ring.nodes.hosts
        for host in hosts { ring.nodes.kill(host) }
        for host in hosts { _ = try ring.nodes.restart(host) }
        ring.nodes.run(for: .seconds(5))
        XCTAssertEqual(slots.map(replica.tally(of:)), tallies)
        XCTAssertEqual(zero("dbsize"), ":3")
    }

    func test_member_beyondTheBacklog_comparesAcrossSlots() throws {
        ring = Self.makeRing { ($0.replication.backlogBytesMax, $0.replication.chunkBytesMax) = (0, 200) }
        zero((0..<40).map { "set {db\($0 % 2 + 1)}\($0) old" }.joined(separator: ";"))
        ring.nodes.run(for: .seconds(1))
        let away = ring.followers[0]
        ring.nodes.kill(away)
        zero("del {db1}0 {db2}39; set {db2}1 new; set {db1}new 1")
        let back = try ring.nodes.restart(away)
        assertCopiesAreEqual()
        XCTAssertEqual(back.node?.replicator.reporter.syncCounters.entriesTaken, 2)
    }

    /// A member returns with its old data under a new disk id, takes a copy, and restarts.
    private func remembersRequestsAfterACopy(_ change: @escaping (inout NodeSettings) -> Void) throws -> Bool {
        ring = Self.makeRing(change)
        let (id, old) = (RequestID(origin: 1 << 63 | 7, number: 1), ring.followers[0])
        _ = ring.nodes.submit(
            ring.leader, .set(value: [1], ttlMilliseconds: nil), Array("{db1}a".utf8), as: ClientRequest(id: id, isRetry: false))
        ring.nodes.run(for: .seconds(1))
        ring.nodes.kill(old)
        try old.remember(ring: XCTUnwrap(old.remembered).ring, incarnation: 0)
        var settings = old.settings
        settings.member = Member(node: old.id, disk: DiskID(rawValue: 33))
        let renewed = try ring.nodes.restart(old, settings)
        XCTAssertTrue(ring.nodes.run(until: { ring.replica(at: renewed)?.isComplete == true }))
        ring.nodes.run(for: .seconds(1))
        ring.nodes.kill(renewed)
        return try ring.replica(at: ring.nodes.restart(renewed))?.findRequest(id) != nil
    }

    func test_copy_overLeftovers_keepsItsRequestIDsOnDisk() throws {
        XCTAssertTrue(try remembersRequestsAfterACopy { _ in })
        #if DEFECTS
            XCTAssertFalse(try remembersRequestsAfterACopy { $0.replication.defect = .deleteCopiedRequestIDs })
        #endif
    }

    func test_corruptRecord_inTheSecondSlot_isFoundAndRepaired() throws {
        zero("mset {db1}a 1 {db2}b 2")
        assertCopiesAreEqual()
        let member = ring.followers[0]
        let name = try XCTUnwrap(member.store.table(of: slots[1]).keys.first)
        member.store.remove(key: name, in: slots[1])
        ring.nodes.turn(member) { $0.replicator.integrity.requestScrub(of: $0.replicator.replica(slots[1])) }
        XCTAssertTrue(ring.nodes.run(until: { member.node?.replicator.reporter.syncCounters.entriesRepaired == 1 }))
        assertCopiesAreEqual()
    }

    /// What a backup reads of the two slots, if an MSET changes both after it has read the first.
    private func backupAroundAWrite(_ change: (inout NodeSettings) -> Void) -> [String] {
        ring = Self.makeRing(change)
        zero("mset {db1}a old {db2}b old")
        guard case .answer(.count(let number)) = ring.ask(.query(.openCut)) else { return [] }
        return slots.flatMap { slot -> [String] in
            defer { zero("mset {db1}a new {db2}b new") }
            guard case .answer(.piece(let piece?)) = ring.ask(.query(.page(after: nil, cut: Cut(number: number))), in: slot)
            else { return [] }
            return piece.entries.entries.map { String(decoding: $0.entry.value, as: UTF8.self) }
        }
    }

    func test_backup_readsAllSlotsAtOnePosition() {
        XCTAssertEqual(backupAroundAWrite { _ in }, ["old", "old"])
        #if DEFECTS
            XCTAssertEqual(backupAroundAWrite { $0.replication.defect = .readShardsUnmarked }, ["old", "new"])
        #endif
    }
}

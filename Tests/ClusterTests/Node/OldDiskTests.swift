import TorcModel
import TorcTestStore
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// Folders that are older than what their node has said, and copies of folders whose node lives.
final class OldDiskTests: XCTestCase {
    private typealias Folder = (store: TestStore, remembered: (ring: RingID, incarnation: UInt64)?)

    private let nodes = TestNodes()

    private func write(_ text: String, through host: TestHost, line: UInt = #line) {
        for key in TestNodes.keys {
            let value = Array(text.utf8) + key
            guard case .written = nodes.ask(host, .set(value: value, ttlMilliseconds: nil), key) else {
                return XCTFail("not written", line: line)
            }
        }
    }

    private func assertReads(_ text: String, through host: TestHost, line: UInt = #line) {
        for key in TestNodes.keys {
            guard case .found(let entry) = nodes.ask(host, .get, key) else { return XCTFail("not found", line: line) }
            XCTAssertEqual(entry.value, Array(text.utf8) + key, line: line)
        }
    }

    private func folder(of host: TestHost) -> Folder { (host.store.copy(), host.remembered) }

    /// As the process does that is told to begin anew.
    private func beginAnew(_ host: TestHost, disk: UInt64) throws -> TestHost {
        XCTAssertEqual(host.exitCode, RingNode.startsAnew)
        XCTAssertEqual(host.remembered?.incarnation, 0)
        return try nodes.restart(host, TestNodes.settings(3, disk: disk))
    }

    // MARK: Old

    func test_folderPutBack_countsAsALostDisk_andShowsNothingOld() throws {
        let ring = nodes.makeRing(3)
        write("old", through: ring[0])
        nodes.run(for: .seconds(1))
        let old = folder(of: ring[2])
        write("new", through: ring[0])
        nodes.run(for: .seconds(1))
        nodes.kill(ring[2])
        nodes.bury(ring[2])
        let back = try nodes.start(TestNodes.settings(3), with: old.store, old.remembered)
        XCTAssertTrue(nodes.run(until: { back.exitCode != nil }, within: .seconds(1)))
        XCTAssertTrue(back.notices.contains { $0.contains("is an older copy of the one that the ring knows of node3") })
        let renewed = try beginAnew(back, disk: 33)
        assertReads("new", through: ring[1])
        XCTAssertTrue(nodes.run(until: { renewed.readyIn == 3 }))
        assertReads("new", through: renewed)
        for slot in TestNodes.slots {
            let members = ring[0].node?.replicator.configuration(of: slot)?.members ?? []
            XCTAssertTrue(members.contains(renewed.settings.member))
            XCTAssertFalse(members.contains(back.settings.member))
        }
    }

    /// What is equal is not sent again.
    func test_folderPutBack_isComparedAndNotCopiedAnew() throws {
        let ring = nodes.makeRing(3)
        write("same", through: ring[0])
        nodes.run(for: .seconds(1))
        let old = folder(of: ring[2])
        guard case .written = nodes.ask(ring[0], .set(value: [1], ttlMilliseconds: nil), TestNodes.keys[0]) else {
            return XCTFail("not written")
        }
        nodes.run(for: .seconds(1))
        nodes.kill(ring[2])
        nodes.bury(ring[2])
        let back = try nodes.start(TestNodes.settings(3), with: old.store, old.remembered)
        nodes.run(until: { back.exitCode != nil })
        let renewed = try beginAnew(back, disk: 33)
        XCTAssertTrue(nodes.run(until: { renewed.readyIn == 3 }))
        XCTAssertEqual(renewed.node?.replicator.reporter.syncCounters.entriesTaken, 1)
    }

    /// The copy is of an earlier start, and the ring has heard nothing of writes.
    func test_folderOfAnEarlierStart_isOld() throws {
        let ring = nodes.makeRing(3)
        let old = folder(of: ring[2])
        nodes.kill(ring[2])
        let again = try nodes.restart(ring[2])
        nodes.run(until: { again.readyIn == 3 })
        nodes.run(for: .seconds(1))
        nodes.kill(again)
        nodes.bury(again)
        let back = try nodes.start(TestNodes.settings(3), with: old.store, old.remembered)
        XCTAssertTrue(nodes.run(until: { back.exitCode != nil }, within: .seconds(1)))
        XCTAssertEqual(back.exitCode, RingNode.startsAnew)
    }

    func test_storeOlderThanTheFile_isOld() throws {
        let ring = nodes.makeRing(3)
        let old = folder(of: ring[2])
        nodes.kill(ring[2])
        let again = try nodes.restart(ring[2])
        nodes.run(until: { again.readyIn == 3 })
        nodes.run(for: .seconds(1))
        nodes.kill(again)
        nodes.bury(again)
        let back = try nodes.start(TestNodes.settings(3), with: old.store, again.remembered)
        XCTAssertTrue(nodes.run(until: { back.exitCode != nil }, within: .seconds(1)))
        XCTAssertEqual(back.exitCode, RingNode.startsAnew)
    }

    /// The file is written before the store: each start that is cut short takes it further ahead.
    func test_startsThatWereCutShort_costNothing_inARingOfOneToo() throws {
        for count in [1, 3] {
            let nodes = TestNodes()
            let ring = nodes.makeRing(count)
            let last = ring[count - 1]
            nodes.run(for: .seconds(1))
            nodes.kill(last)
            nodes.bury(last)
            let back = try nodes.start(TestNodes.settings(count), with: last.store, (TestNodes.ring, 9))
            XCTAssertTrue(nodes.run(until: { back.readyIn == count }), "\(back.notices)")
            XCTAssertNil(back.exitCode)
        }
    }

    /// It says nothing that the store does not know better.
    func test_fileOlderThanTheStore_isNoHarm() throws {
        let ring = nodes.makeRing(3)
        nodes.kill(ring[2])
        let again = try nodes.restart(ring[2])
        nodes.run(until: { again.readyIn == 3 })
        let last = try XCTUnwrap(again.remembered?.incarnation)
        nodes.run(for: .seconds(1))
        nodes.kill(again)
        nodes.bury(again)
        let back = try nodes.start(TestNodes.settings(3), with: again.store, (TestNodes.ring, 1))
        XCTAssertTrue(nodes.run(until: { back.readyIn == 3 }))
        XCTAssertGreaterThan(try XCTUnwrap(back.remembered?.incarnation), last)
    }

    /// Each is put back to a moment of its own.
    func test_wholeRingPutBack_goesOnFromThere() throws {
        let ring = nodes.makeRing(3)
        write("old", through: ring[0])
        var folders: [Folder] = []
        for host in ring {
            nodes.run(for: .seconds(1))
            folders.append(folder(of: host))
            nodes.kill(host)
            let again = try nodes.restart(host)
            nodes.run(until: { again.readyIn == 3 })
        }
        write("new", through: nodes.hosts[0])
        for host in nodes.hosts {
            nodes.kill(host)
            nodes.bury(host)
        }
        let back = try folders.enumerated().map { index, folder in
            try nodes.start(TestNodes.settings(index + 1), with: folder.store, folder.remembered)
        }
        XCTAssertTrue(nodes.run(until: { back.allSatisfy { $0.readyIn == 3 } }))
        assertReads("old", through: back[1])
    }

    func test_folderWithoutHistory_opensAsBefore() throws {
        let ring = nodes.makeRing(3)
        write("all", through: ring[0])
        for host in ring { nodes.kill(host) }
        for host in ring {
            let records = try XCTUnwrap(RingMemory.load(from: host.store)).records
            host.store.setMeta(.ring, to: RingMemory(replicas: 3, records: records, history: nil).bytes)
            _ = host.store.commit(mustSync: true)
            nodes.run(for: .seconds(1))
            host.store.advance(to: nodes.now)
        }
        let back = try ring.map { try nodes.restart($0) }
        XCTAssertTrue(nodes.run(until: { back.allSatisfy { $0.readyIn == 3 } }))
        assertReads("all", through: back[0])
    }

    /// Nobody can say that it is old, so it serves what needs nobody else.
    func test_folderPutBack_whileNobodyAnswers_servesAtOneOnly() throws {
        let ring = nodes.makeRing(3)
        write("old", through: ring[0])
        nodes.run(for: .seconds(1))
        let old = folder(of: ring[2])
        for host in ring { nodes.kill(host) }
        nodes.bury(ring[2])
        let back = try nodes.start(TestNodes.settings(3), with: old.store, old.remembered)
        nodes.run(for: .seconds(2))
        guard case .found = nodes.ask(back, .get, TestNodes.keys[0], at: .one) else { return XCTFail("not at one") }
        guard case .unavailable = nodes.ask(back, .get, TestNodes.keys[0]) else { return XCTFail("at quorum") }
    }

    // MARK: Copies

    func test_copyBesideTheLivingNode_isRefused_andNamesIt() throws {
        for port in [99, 3] {
            let nodes = TestNodes()
            let ring = nodes.makeRing(3)
            nodes.run(for: .seconds(1))
            let before = ring[2].remembered?.incarnation
            let copy = try nodes.start(
                TestNodes.settings(3, port: port), with: ring[2].store.copy(), ring[2].remembered)
            XCTAssertTrue(nodes.run(until: { copy.exitCode != nil }, within: .seconds(2)))
            XCTAssertEqual(copy.exitCode, 1)
            let words = "this data folder is a copy of that of node3, which lives at 127.0.0.1:7003 and goes on"
            XCTAssertTrue(copy.notices.contains { $0.contains(words) }, "\(copy.notices)")
            nodes.run(for: .seconds(3))
            XCTAssertEqual(ring[2].node?.phase, .ready)
            XCTAssertEqual(ring[2].remembered?.incarnation, before)
        }
    }

    func test_unknownStartAtTheOwnAddress_countsOnlyIfItKeepsSpeaking() throws {
        let ring = nodes.makeRing(3)
        let node = try XCTUnwrap(ring[2].node)
        func tell() {
            node.diskGuard.onRival(
                NodeStart(life: 0, takesPart: true), at: node.settings.address, seenBy: TestNodes.settings(1).member.node)
        }
        tell()
        nodes.run(for: .seconds(7))
        XCTAssertEqual(node.phase, .ready)
        tell()
        XCTAssertTrue(nodes.run(until: { ring[2].exitCode == 1 }, within: .seconds(2)))
    }

    /// The whole ring starts, and one of its folders twice.
    func test_twoCopiesAtOnce_oneStays() throws {
        let ring = nodes.makeRing(3)
        write("all", through: ring[0])
        nodes.run(for: .seconds(1))
        for host in ring { nodes.kill(host) }
        let store = ring[2].store.copy()
        let copy = try nodes.start(TestNodes.settings(3, port: 99), with: store, ring[2].remembered)
        let back = try ring.map { try nodes.restart($0) }
        XCTAssertTrue(nodes.run(until: { copy.exitCode == 1 }, within: .seconds(1)))
        nodes.bury(copy)
        XCTAssertTrue(nodes.run(until: { back.allSatisfy { $0.readyIn == 3 } }))
        assertReads("all", through: back[2])
    }

    func test_copyThatJoinsTheLivingNodeItself_isRefused() throws {
        let ring = nodes.makeRing(2)
        nodes.run(for: .seconds(1))
        let hello = Hello(
            ring: TestNodes.ring, replicas: 3, record: try XCTUnwrap(ring[1].node).record(status: .active), dialled: nil,
            start: NodeStart(life: 12_345, takesPart: false))
        guard case .refused(let reason, true, _) = ring[1].node?.judge(hello) else { return XCTFail("not refused") }
        XCTAssertTrue(reason.contains("which lives at 127.0.0.1:7002"), reason)
    }
}

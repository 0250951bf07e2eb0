import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

final class PatchReplicationTests: XCTestCase {
    private let slot = DatabaseRing.slot

    private func makeRing(_ change: (inout NodeSettings) -> Void = { _ in }) -> DatabaseRing {
        let ring = DatabaseRing(slots: [slot], change)
        ring.run("setrange k 5000 x")
        ring.nodes.run(for: .milliseconds(200))
        return ring
    }

    private func values(_ ring: DatabaseRing) -> [Entry?] {
        ring.nodes.hosts.map { $0.store.entry(in: slot, key: ring.name("k")) }
    }

    private func assertEqualCopies(_ ring: DatabaseRing, line: UInt = #line) {
        ring.nodes.run(for: .seconds(3))
        XCTAssertEqual(
            values(ring), ring.nodes.hosts.map { _ in ring.leader.store.entry(in: slot, key: ring.name("k")) }, line: line)
        XCTAssertEqual(Set(ring.nodes.hosts.map { $0.digest(of: slot) }).count, 1, line: line)
    }

    /// The longest message with entries that the leader sends for the commands.
    private func sentBytes(for commands: String, in ring: DatabaseRing) -> Int {
        var most = 0
        ring.leader.onSend = { message in
            guard case .append = message else { return }
            var writer = ByteWriter()
            writer.write(message)
            most = max(most, writer.count)
        }
        ring.run(commands)
        return most
    }

    func test_smallEdits_sendLittle_andLeaveEqualCopies() {
        // A paged string has a patch for each page that changes, and its head.
        for (size, isPaged, bytesMax) in [(5_000, false, 200), (300_000, false, 200), (300_000, true, 300)] {
            let ring = makeRing { if !isPaged { $0.serving.plainStringBytesMax = .max } }
            ring.run("setrange k \(size) x")
            for commands in ["setbit k 77 1", "append k tail", "expire k 1000", "persist k", "setrange k 9 ab; append k c"] {
                XCTAssertLessThan(sentBytes(for: commands, in: ring), bytesMax, commands)
            }
            assertEqualCopies(ring)
            XCTAssertEqual(ring.nodes.hosts.flatMap(\.notices).filter { $0.contains("patch") }, [])
        }
    }

    func test_pendingPatches_surviveAFailover() {
        let ring = makeRing()
        let (leader, member) = (ring.leader, ring.followers[0])
        let answers = ring.send(ring.commands("append k a"), ring.commands("append k b"), ring.commands("append k c"), to: member)
        ring.nodes.run(until: { ring.replica(at: member)?.log.pendingCount == 3 })
        ring.nodes.kill(leader)
        XCTAssertEqual(answers.map { DatabaseRing.text(of: ring.wait(for: $0)) }, [":5002", ":5003", ":5004"])
        XCTAssertEqual(ring.run("append k d; getrange k 5000 -1"), ":5005 xabcd")
    }

    func test_patchOfARottenRecord_hasTheCopyRepaired_whileItIsPatchedAgain() {
        let ring = makeRing()
        let member = ring.followers[0]
        member.store.rot(ring.name("k"), in: slot, to: [UInt8](repeating: 1, count: 5_001))
        ring.run("append k a")
        XCTAssertTrue(ring.nodes.run(until: { ring.replica(at: member)?.isCorrupt == true }, within: .seconds(1)))
        let isRepaired = ring.nodes.run(
            until: {
                ring.send(ring.commands("append k b"))
                return ring.replica(at: member)?.isCorrupt == false
            }, within: .seconds(5))
        XCTAssertTrue(isRepaired)
        assertEqualCopies(ring)
    }

    /// A patch commits while the source's record is on its way to the corrupt copy.
    /// - Returns: whether the repair leaves the leader's record.
    private func repairsPastAPatch(_ change: (inout NodeSettings) -> Void = { _ in }) throws -> Bool {
        let ring = makeRing(change)
        let (leader, member) = (ring.leader, ring.followers[0])
        // Until all members have an entry, the log keeps it.
        ring.followers[1].store.syncTime = { .seconds(1) }
        var late: PeerMessage?
        ring.nodes.intercept = { message in
            guard late == nil, case .supply(let supply) = message, case .difference = supply.content else { return false }
            late = message
            return true
        }
        member.store.rot(ring.name("k"), in: slot, to: [UInt8](repeating: 1, count: 5_001))
        ring.run("append k a")
        ring.nodes.run(until: { late != nil }, within: .seconds(1))
        ring.run("append k b")
        ring.nodes.run(for: .milliseconds(100))
        let difference = try XCTUnwrap(late)
        ring.nodes.turn(member) { $0.onMessage(difference, from: leader.id) }
        XCTAssertEqual(ring.replica(at: member)?.isCorrupt, false)
        return member.store.entry(in: slot, key: ring.name("k")) == leader.store.entry(in: slot, key: ring.name("k"))
    }

    func test_repair_appliesThePatchesThatItsSourceLacked() throws { XCTAssertTrue(try repairsPastAPatch()) }

    #if DEFECTS
        func test_repair_withTheMutant_leavesAStaleRecord() throws {
            XCTAssertFalse(try repairsPastAPatch { $0.replication.defect = .repairWithoutPatches })
        }
    #endif
}

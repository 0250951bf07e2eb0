import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcServing
@testable import TorcReplication

/// Nodes that have no room for more data, in rings of whole nodes in virtual time.
final class ShortageTests: XCTestCase {
    private typealias Operation = TorcRequests.Operation

    private let nodes = TestNodes()
    private let key = TestNodes.keys[0]
    private var slot: Slot { Slot(key: key) }

    private func primary(_ hosts: [TestHost]) throws -> TestHost {
        try XCTUnwrap(hosts.first { $0.node?.replicator.replica(slot).leadership != nil })
    }

    private func set(_ host: TestHost, _ key: [UInt8]? = nil) -> Outcome? {
        nodes.ask(host, .set(value: [1], ttlMilliseconds: nil), key ?? self.key)
    }

    private func isWritten(_ outcome: Outcome?) -> Bool { if case .written? = outcome { true } else { false } }

    private func refusal(_ outcome: Outcome?) -> String? { if case .full(let reason)? = outcome { reason } else { nil } }

    func test_majorityWithoutRoom_isGivenNoMore_untilItHasRoom() throws {
        let hosts = nodes.makeRing(3)
        XCTAssertTrue(isWritten(set(hosts[0])))
        for healthy in hosts {
            let full = hosts.filter { $0 !== healthy }
            for host in full { host.store.shortage = .disk }
            nodes.run(for: .seconds(1))
            let words: [String?] = full.map { "\($0.id) has no room for more data on its disk: free space there, or delete keys" }
            for host in hosts { XCTAssertTrue(words.contains(refusal(set(host)))) }
            let primary = try primary(hosts)
            XCTAssertEqual(primary.writeTogether([(key, [2])], token: 90_000), 0, "the short way refuses as well")
            for host in full { host.store.shortage = nil }
            nodes.run(for: .seconds(1))
            for host in hosts { XCTAssertTrue(isWritten(set(host))) }
        }
    }

    func test_majorityWithoutRoom_whatTakesDataAway_isDone_andReadsAre() throws {
        let hosts = nodes.makeRing(3)
        XCTAssertTrue(isWritten(set(hosts[0])))
        for host in hosts.dropFirst() { host.store.shortage = .memory }
        nodes.run(for: .seconds(1))
        guard case .found? = nodes.ask(hosts[2], .get, key) else { return XCTFail("not read") }
        XCTAssertTrue(isWritten(nodes.ask(hosts[0], .write(Write(.keep, for: .milliseconds(60_000))), key)))
        XCTAssertTrue(isWritten(nodes.ask(hosts[0], .delete, key)))
        XCTAssertEqual(nodes.ask(hosts[2], .get, key), .notFound)
    }

    /// At the end of the room only deletes are taken.
    func test_operations_areToldApart_byWhatTheyLeaveBehind() {
        let adding: [Write.Action] = [
            .set([1]), .add(1), .addDecimal([0x31]), .append([1]), .overwrite(offset: 1, [1]),
        ]
        let other: [Write.Action] = [.delete, .read]
        for shortage in Shortage.allCases {
            for (actions, isForbidden) in [(adding, true), ([.keep], shortage == .endOfDisk), (other, false)] {
                for action in actions {
                    let write = Write(action, for: .kept)
                    let item = KeyedWrite(key: key, write: write)
                    let nothing = KeyedWrite(key: key, write: Write(.delete, for: .kept))
                    XCTAssertEqual(shortage.forbids(.write(write)), isForbidden)
                    XCTAssertEqual(shortage.forbids(.batch([nothing, item])), isForbidden)
                }
            }
            XCTAssertFalse(shortage.forbids(.get))
        }
    }

    func test_memberWithoutRoom_isInNobodysWay_andIsForgottenOnceItIsGone() throws {
        let hosts = nodes.makeRing(3)
        let full = try XCTUnwrap(hosts.first { $0 !== (try? primary(hosts)) })
        full.store.shortage = .disk
        nodes.run(for: .milliseconds(200))
        let other = try XCTUnwrap(hosts.first { $0 !== full })
        XCTAssertTrue(isWritten(set(other)))
        XCTAssertEqual(other.node.map { Array($0.replicator.capacity.nodesOutOfSpace) }, [full.id])
        nodes.kill(full)
        nodes.run(for: .milliseconds(200))
        XCTAssertEqual(other.node?.replicator.capacity.nodesOutOfSpace.count, 0)
        XCTAssertTrue(isWritten(set(other)))
    }

    func test_nodeWithoutRoom_isTakenInByNoSlot_untilItHasRoom() throws {
        let hosts = nodes.makeRing(2)
        XCTAssertTrue(isWritten(set(hosts[0])))
        let third = nodes.join(TestNodes.settings(3), through: hosts[0])
        third.store.shortage = .disk
        nodes.turn(third) { $0.onTick() }
        nodes.run(for: .seconds(5))
        XCTAssertNil(third.readyIn)
        XCTAssertEqual(third.node?.replicator.census.counts.bytes, 0)
        XCTAssertTrue(isWritten(set(hosts[0])), "the two others go on")
        let reasons = hosts.compactMap { $0.node?.status().waiting }.joined().filter { $0.what.hasPrefix("growth") }
        XCTAssertFalse(reasons.isEmpty)
        for reason in reasons { XCTAssertEqual(reason.waitingFor, "node3 (no room for more data) to have a copy") }
        third.store.shortage = nil
        XCTAssertTrue(nodes.run(until: { third.readyIn != nil }, within: .seconds(10)))
    }

    func test_nodeAlone_refusesAtOnce() throws {
        let host = nodes.found(TestNodes.settings(1, replicas: 1))
        nodes.run(until: { host.readyIn != nil })
        XCTAssertTrue(isWritten(set(host)))
        host.store.shortage = .disk
        nodes.run(for: .milliseconds(100))
        XCTAssertNotNil(refusal(set(host)))
        XCTAssertTrue(isWritten(nodes.ask(host, .delete, key)))
    }

    /// Two copies are better than one.
    func test_nodeWithoutRoom_doesNotKeepASlotAtOneCopy() throws {
        let first = nodes.found()
        nodes.run(until: { first.readyIn != nil })
        XCTAssertTrue(isWritten(set(first)))
        let full = nodes.join(TestNodes.settings(2), through: first)
        full.store.shortage = .disk
        nodes.run(for: .seconds(2))
        nodes.join(TestNodes.settings(3), through: first)
        let members = { first.node?.replicator.configuration(of: self.slot)?.members.map(\.node.text).sorted() }
        XCTAssertTrue(nodes.run(until: { members() == ["node1", "node3"] }, within: .seconds(10)))
    }

    func test_slotsWithoutTheMemberThatHasNoRoom_goOn_theShortWayToo() throws {
        let hosts = nodes.makeRing(3, replicas: 2)
        nodes.run(for: .seconds(2))
        let full = hosts[2]
        full.store.shortage = .disk
        nodes.run(for: .milliseconds(200))
        var taken = 0
        for key in TestNodes.keys {
            let members = hosts[0].node?.replicator.configuration(of: Slot(key: key))?.members ?? []
            let primary = try XCTUnwrap(hosts.first { $0.settings.member == members.first })
            let isWithout = !members.contains(full.settings.member)
            taken += isWithout ? 1 : 0
            let replicator = try XCTUnwrap(primary.node).replicator
            XCTAssertEqual(primary.node?.service.clearance.takesData(replicator.replica(Slot(key: key))), isWithout)
            XCTAssertEqual(primary.writeTogether([(key, [2])], token: 90_000 + UInt64(taken)), isWithout ? 1 : 0)
            XCTAssertEqual(isWritten(set(hosts[0], key)), isWithout)
        }
        XCTAssertGreaterThan(taken, 0)
    }

    /// What the ring wants there again, once there is room, is not given up.
    func test_nodeThatComesBackWithoutRoom_keepsWhatItHas() throws {
        let hosts = nodes.makeRing(4)
        for key in TestNodes.keys { XCTAssertTrue(isWritten(set(hosts[0], key))) }
        nodes.run(for: .seconds(1))
        let full = hosts[3]
        let held = try XCTUnwrap(full.node?.replicator.census.counts.held)
        XCTAssertGreaterThan(held, 0)
        nodes.kill(full)
        let isOut = {
            TestNodes.slots.allSatisfy {
                hosts[0].node?.replicator.configuration(of: $0)?.members.contains(full.settings.member) == false
            }
        }
        XCTAssertTrue(nodes.run(until: isOut, within: .seconds(30)))
        full.store.shortage = .disk
        let again = try nodes.restart(full)
        nodes.run(for: .seconds(20))
        XCTAssertEqual(again.node?.replicator.census.counts.held, held)
        again.store.shortage = nil
        XCTAssertTrue(nodes.run(until: { again.readyIn != nil }, within: .seconds(20)))
    }

    func test_copyUnderWay_stopsWhereItsNodeRunsOutOfRoom() throws {
        let hosts = nodes.makeRing(2)
        // Of one slot, and more than a piece.
        for number in 0..<10 {
            let key = Array("{key0}\(number)".utf8)
            let value = [UInt8](repeating: UInt8(number), count: 200_000)
            XCTAssertTrue(isWritten(nodes.ask(hosts[0], .set(value: value, ttlMilliseconds: nil), key)))
        }
        let third = nodes.join(TestNodes.settings(3), through: hosts[0])
        let holding = { third.node?.replicator.replica(self.slot).holding }
        XCTAssertTrue(nodes.run(until: { holding() == .partial }, within: .seconds(10)))
        third.store.shortage = .disk
        nodes.run(for: .seconds(3))
        XCTAssertEqual(holding(), .partial)
        XCTAssertNil(third.readyIn)
        third.store.shortage = nil
        XCTAssertTrue(nodes.run(until: { third.readyIn != nil }, within: .seconds(10)))
    }
}

import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster

final class HandshakeRulesTests: XCTestCase {
    private let rules = HandshakeRules(
        own: record("server1", disk: 1), ring: RingID(rawValue: 7), replicas: 3)

    private static func record(
        _ node: String, disk: UInt64, port: UInt16 = 8082, incarnation: UInt64 = 1,
        status: RingRecord.Status = .active, weight: UInt16 = 1
    ) -> RingRecord {
        RingRecord(
            member: Member(node: NodeID(node)!, disk: DiskID(rawValue: disk)),
            address: NodeAddress(host: "127.0.0.1", port: port), zone: "", weight: weight,
            incarnation: incarnation, status: status)
    }

    private func objection(
        to record: RingRecord = record("server2", disk: 2), ring: UInt64? = 7, replicas: UInt8 = 3,
        dialled: String? = nil, known: RingRecord? = nil, liveness: Liveness = .alive,
        isConnected: Bool = false, start: NodeStart = NodeStart(life: 1, takesPart: true)
    ) -> (reason: String, isFinal: Bool)? {
        let hello = Hello(
            ring: ring.map(RingID.init(rawValue:)), replicas: replicas, record: record,
            dialled: dialled.flatMap { NodeID($0) }, start: start)
        return rules.objection(
            to: hello,
            known: known.map {
                HandshakeRules.Acquaintance(record: $0, liveness: liveness, isConnected: isConnected)
            })
    }

    func test_objection_strangerOfThisRing_isWelcome() {
        XCTAssertNil(objection())
        XCTAssertNil(objection(ring: nil, dialled: "server1"))
    }

    func test_objection_newDiskThatDialsTwice_isNoRivalOfItself() {
        let hello = Hello(
            ring: nil, replicas: 3, record: Self.record("server2", disk: 3, status: .joining), dialled: nil,
            start: NodeStart(life: 1, takesPart: true))
        var known = HandshakeRules.Acquaintance(record: Self.record("server2", disk: 2), liveness: .dead, isConnected: true)
        known.linkedDisk = DiskID(rawValue: 3)
        XCTAssertNil(rules.objection(to: hello, known: known))
        known.linkedDisk = DiskID(rawValue: 2)
        XCTAssertEqual(rules.objection(to: hello, known: known)?.isFinal, true)
    }

    /// Before the ring has settings of its own; who knows of these will hear them.
    func test_objection_otherReplicas_namesBothNumbers() {
        let answer = objection(replicas: 2)
        XCTAssertEqual(
            answer?.reason, "this ring keeps 3 replicas, you said 2: start with -replicas 3")
        XCTAssertEqual(answer?.isFinal, false)
    }

    func test_objection_otherRing_namesBoth() {
        let answer = objection(ring: 8)
        XCTAssertEqual(
            answer?.reason, "this is ring 0000000000000007, you belong to ring 0000000000000008")
        XCTAssertEqual(answer?.isFinal, false)
    }

    func test_objection_dialledAnother_isNotThatMember() {
        XCTAssertEqual(objection(dialled: "server9")?.reason, "not that member")
    }

    func test_objection_idOfALiveNodeWithAnotherDisk_isRefusedForGood() {
        let known = Self.record("server2", disk: 9)
        let answer = objection(known: known, isConnected: true)
        XCTAssertEqual(
            answer?.reason, "id server2 is in use by a live node at 127.0.0.1:8082; choose another -id")
        XCTAssertEqual(answer?.isFinal, true)
        XCTAssertEqual(objection(known: known)?.isFinal, false)
        XCTAssertNil(objection(known: known, liveness: .dead))
    }

    func test_objection_ownIDWithAnotherDisk_isRefusedForGood() {
        XCTAssertEqual(objection(to: Self.record("server1", disk: 5))?.isFinal, true)
    }

    func test_objection_lowerIncarnationOfTheSameDisk_isAnOldCopy() {
        XCTAssertEqual(objection(known: Self.record("server2", disk: 2, incarnation: 3))?.isFinal, true)
        XCTAssertNil(objection(known: Self.record("server2", disk: 3, incarnation: 2), liveness: .dead))
    }

    /// It names the incarnation that its folder has, and uses the next.
    func test_objection_nodeThatComesBack_isOldWhereTwoStartsAreMissing() {
        let start = NodeStart(life: 9, takesPart: false)
        XCTAssertNil(objection(known: Self.record("server2", disk: 2, incarnation: 2), start: start))
        let answer = objection(known: Self.record("server2", disk: 2, incarnation: 3), start: start)
        XCTAssertEqual(KnownRefusal(answer?.reason ?? ""), .olderCopy)
    }

    /// The backup is of before the node lost its disk.
    func test_objection_diskBeforeTheOneThatIsKnown_isOldUnlessItJoins() {
        let known = Self.record("server2", disk: 3, incarnation: 5)
        let start = NodeStart(life: 9, takesPart: false)
        let answer = objection(known: known, liveness: .dead, start: start)
        XCTAssertEqual(KnownRefusal(answer?.reason ?? ""), .olderCopy)
        let joiner = Self.record("server2", disk: 2, incarnation: 0, status: .joining)
        XCTAssertNil(objection(to: joiner, known: known, liveness: .dead, start: start))
    }

    func test_objection_diskThatLeft_isRefusedForGood() {
        let known = Self.record("server2", disk: 2, status: .gone)
        let back = Self.record("server2", disk: 2, incarnation: 5)
        XCTAssertEqual(objection(to: back, known: known, liveness: .dead)?.isFinal, true)
        XCTAssertNil(objection(to: Self.record("server2", disk: 3), known: known, liveness: .dead))
    }

    func test_objection_newDiskOfANodeThatWasForgotten_isWelcome() {
        let known = Self.record("server2", disk: 2, status: .gone)
        for isConnected in [false, true] {
            let new = Self.record("server2", disk: 3)
            XCTAssertNil(objection(to: new, known: known, liveness: .alive, isConnected: isConnected))
        }
    }
}

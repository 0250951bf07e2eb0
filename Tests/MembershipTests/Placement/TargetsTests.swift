import TorcAdmin
import TorcBase
import TorcModel
import TorcTestSupport
import XCTest

@testable import TorcMembership

final class TargetsTests: XCTestCase {
    func test_targetsAreMet_byExactlyThoseOfTheSlot_inAnyOrder() {
        let records = (1...6).map { RingRecord.sample("n\($0)", disk: UInt64($0)) }
        let targets = Targets(ring: Ring(records), replicas: 3)
        for slot in Slot.all.prefix(200) {
            let wanted = targets[slot]
            XCTAssertTrue(targets.areMet(in: slot, by: wanted))
            XCTAssertTrue(targets.areMet(in: slot, by: wanted.reversed()))
            XCTAssertFalse(targets.areMet(in: slot, by: Array(wanted.dropLast())))
            let others = records.map(\.member).filter { !wanted.contains($0) }
            XCTAssertFalse(targets.areMet(in: slot, by: wanted.dropLast() + [others[0]]))
            XCTAssertFalse(targets.areMet(in: slot, by: wanted + [others[0]]))
        }
    }

    func test_readers_haveNoPlace_andACopyOfEverything() {
        let plain = Targets(ring: .sample(4), replicas: 3)
        let reader = RingRecord.sample("reader", weight: 0)
        let targets = Targets(ring: Ring(Ring.sample(4).records + [reader]), replicas: 3)
        XCTAssertEqual(targets.readers, [reader.member])
        XCTAssertEqual(targets.digest, plain.digest)
        XCTAssertNotEqual(targets.ringDigest, plain.ringDigest)
        XCTAssertEqual(targets.placesHeld(by: reader.node), Slot.count)
        XCTAssertTrue(Slot.all.prefix(100).allSatisfy { targets.wantCopy(of: $0, at: reader.member) })
        XCTAssertFalse(Slot.all.prefix(100).contains { targets[$0].contains(reader.member) })
    }

    func test_init_sameRecordsInAnyOrder_givesTheSameTable() {
        var random = Random(seed: 4)
        let ring = Ring.sample(9, zone: { "zone-\($0 % 3)" }, weight: { UInt16($0 % 2 + 1) })
        let targets = Targets(ring: ring, replicas: 3)
        for _ in 0..<3 {
            let other = Targets(ring: Ring(ring.records.shuffled(using: &random)), replicas: 3)
            XCTAssertEqual(other, targets)
        }
    }

    /// Nodes of one peer protocol must compute the same table. A change that fails this needs a new protocol, and moves data in
    /// every ring.
    func test_digest_ofKnownRings_neverChanges() {
        let plain = Targets(ring: .sample(5), replicas: 3)
        XCTAssertEqual(plain.ringDigest, 11608031168943630587)
        XCTAssertEqual(plain.digest, 11971531923067310724)
        let mixed = Targets(
            ring: .sample(14, zone: { "zone-\($0 % 5)" }, weight: { UInt16($0 % 3 + 1) }), replicas: 3)
        XCTAssertEqual(mixed.ringDigest, 16999467291396020211)
        XCTAssertEqual(mixed.digest, 2963264256210299722)
    }

    /// The law: a pinned slot has its nodes first, the bounds on loads hold for all together, and hardly anything else moves.
    func test_pins_areKept_andCountInTheLoad() throws {
        let ring = Ring.sample(5)
        let plain = Targets(ring: ring, replicas: 3)
        let (one, other) = (ring.records[0].node, ring.records[3].node)
        let pins = Slot.all.prefix(600).map { RingSettings.Pin(slot: $0, nodes: $0.index % 2 == 0 ? [one] : [other, one]) }
        let pinned = Targets(ring: ring, PlacementRules(replicas: 3, pins: pins))
        for pin in pins { XCTAssertEqual(pinned[pin.slot].map(\.node).prefix(pin.nodes.count), pin.nodes[...]) }
        for slot in Slot.all { XCTAssertEqual(Set(pinned[slot]).count, 3) }
        let fair = Double(Slot.count * 3) / 5
        for member in pinned.members { XCTAssertLessThanOrEqual(Double(pinned.placesHeld(by: member.node)), fair * 1.1) }
        XCTAssertEqual(pinned.relaxed, Targets.Relaxed())
        let moved = Slot.all.dropFirst(600).count { Set(plain[$0]) != Set(pinned[$0]) }
        XCTAssertLessThan(moved, 4 * 600)
        let gone = Ring(ring.records.map { $0.node == one ? $0.with(status: .leaving) : $0 })
        XCTAssertEqual(Targets(ring: gone, PlacementRules(replicas: 3, pins: pins)).first(of: pins[1].slot)?.node, other)
    }

    func test_slot_anyRing_hasDistinctMembersWhoseCountsAddUp() {
        let targets = Targets(ring: .sample(7), replicas: 3)
        var places: [Member: Int] = [:]
        var firsts: [Member: Int] = [:]
        for slot in Slot.all {
            let members = targets[slot]
            XCTAssertEqual(Set(members).count, 3)
            XCTAssertEqual(targets.first(of: slot), members[0])
            firsts[members[0], default: 0] += 1
            for member in members { places[member, default: 0] += 1 }
            for member in targets.members {
                XCTAssertEqual(targets.places(slot, at: member.node), members.contains(member))
            }
        }
        for member in targets.members {
            XCTAssertEqual(targets.placesHeld(by: member.node), places[member])
            XCTAssertEqual(targets.firstPlacesHeld(by: member.node), firsts[member])
        }
    }

    func test_slot_onlyActiveNodes_takePart() {
        var ring = Ring.sample(3)
        for status in RingRecord.Status.allCases where status != .active {
            ring.merge(.sample("other-\(status.rawValue)", status: status))
        }
        let targets = Targets(ring: ring, replicas: 3)
        XCTAssertEqual(targets.members.map(\.node.text), ["node-0", "node-1", "node-2"])
        XCTAssertEqual(targets, Targets(ring: .sample(3), replicas: 3))
    }

    func test_slot_noActiveNode_isEmpty() throws {
        for ring in [Ring(), Ring([.sample("a", status: .joining)])] {
            let targets = Targets(ring: ring, replicas: 3)
            XCTAssertTrue(Slot.all.allSatisfy { targets[$0].isEmpty && targets.first(of: $0) == nil })
            let node = try XCTUnwrap(NodeID("a"))
            XCTAssertEqual(targets.placesHeld(by: node), 0)
            XCTAssertFalse(Slot.all.contains { targets.places($0, at: node) })
        }
    }

    func test_slot_fewerNodesThanReplicas_hasAll() {
        let targets = Targets(ring: .sample(2), replicas: 3)
        XCTAssertTrue(Slot.all.allSatisfy { Set(targets[$0]) == Set(targets.members) })
        XCTAssertEqual(targets.relaxed, Targets.Relaxed())
    }

    func test_slot_unusualReplicas_areTakenAsTheNearestPossible() {
        XCTAssertEqual(Targets(ring: .sample(3), replicas: 0).replicas, 1)
        XCTAssertEqual(Targets(ring: .sample(3), replicas: -1).replicas, 1)
        XCTAssertEqual(Targets(ring: .sample(10), replicas: 100).replicas, Configuration.membersMax)
    }

    func test_first_anyNodeCount_isWhereTheWalkFirstArrivesUnlessThatNodeIsFull() throws {
        let targets = Targets(ring: .sample(3), replicas: 3)
        let circle = TokenCircle(
            nodes: targets.members.map { (Array($0.node.text.utf8), 1) }, slots: Slot.count)
        let fullest = Slot.count * 11 / 30
        for slot in Slot.all {
            let token = Int(circle.starts[slot.index])
            let natural = targets.members[Int(circle.owners[token % circle.owners.count])]
            if targets.firstPlacesHeld(by: natural.node) < fullest {
                XCTAssertEqual(targets.first(of: slot), natural)
            }
        }
    }
}

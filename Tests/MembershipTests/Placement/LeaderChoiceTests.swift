import TorcAdmin
import TorcBase
import TorcModel
import TorcTestSupport
import XCTest

@testable import TorcMembership

final class LeaderChoiceTests: XCTestCase {
    private func targets(_ ring: Ring, zone: String = "", drained: [NodeID] = [], pins: [RingSettings.Pin] = []) -> Targets {
        var rules = LeaderRules()
        (rules.zone, rules.drained) = (zone, drained)
        return Targets(ring: ring, PlacementRules(replicas: 3, pins: pins, layout: .auto, leaders: rules))
    }

    func test_drain_movesOnlyThatNodesLeaderships_andNeitherDataNorShards() {
        for count in [3, 5, 8] {
            let ring = Ring.sample(count)
            let plain = targets(ring)
            let node = plain[Slot(0)!][0].node
            let drained = targets(ring, drained: [node])
            var leaders: [Int: Member] = [:]
            for slot in Slot.all {
                XCTAssertEqual(Set(drained[slot]), Set(plain[slot]))
                XCTAssertEqual(drained.group(of: slot), plain.group(of: slot))
                XCTAssertEqual(drained[slot][0] == plain[slot][0], plain[slot][0].node != node)
                XCTAssertEqual(
                    leaders.updateValue(drained[slot][0], forKey: drained.group(of: slot)) ?? drained[slot][0], drained[slot][0])
            }
            XCTAssertEqual(drained.firstPlacesHeld(by: node), 0)
            XCTAssertEqual(ring.records.map { drained.firstPlacesHeld(by: $0.node) }.reduce(0, +), Slot.count)
        }
    }

    func test_zone_leadsEverySlot_unlessAPinOrADrainSaysOtherwise() {
        for count in [3, 6] {
            let ring = Ring.sample(count, zone: { "zone-\($0 % 3)" })
            for zone in ["zone-0", "zone-1", "zone-2"] {
                let inside = ring.records.filter { $0.zone == zone }.map(\.node)
                let outside = ring.records.first { $0.zone != zone }!.node
                XCTAssertEqual(inside.map(targets(ring, zone: zone).firstPlacesHeld).reduce(0, +), Slot.count)
                XCTAssertEqual(inside.map(targets(ring, zone: zone, drained: inside).firstPlacesHeld).reduce(0, +), 0)
                let pin = RingSettings.Pin(slot: Slot(9)!, nodes: [outside])
                XCTAssertEqual(targets(ring, zone: zone, pins: [pin]).first(of: pin.slot)?.node, outside)
                XCTAssertNotEqual(targets(ring, zone: zone, drained: [outside], pins: [pin]).first(of: pin.slot)?.node, outside)
            }
        }
    }
}

import TorcModel
import XCTest

@testable import TorcCluster

/// How configurations come to those that missed them.
final class SpreadingTests: XCTestCase {
    private let nodes = TestNodes()

    func test_nodeThatKnowsOtherEpochsEverywhere_isToldOfAllSlots_someInEachTurn() throws {
        let host = nodes.found(slots: Array(Slot.all))
        let other = nodes.join(TestNodes.settings(2), through: host)
        nodes.run(until: { other.readyIn != nil })
        nodes.run(for: .seconds(3))

        var told = SlotSet()
        var inTurn = 0
        host.onSend = {
            guard case .configurations(let list) = $0 else { return }
            inTurn += list.count
            for item in list { told.insert(item.shard.firstSlot) }
        }
        let digests = [UInt64](repeating: 1, count: Slot.count / 256)
        nodes.turn(host) { $0.onMessage(.configurationDigests(digests), from: other.id) }
        for _ in 0..<20 {
            XCTAssertLessThanOrEqual(inTurn, 8 * 256)
            XCTAssertTrue(told.count == Slot.count || host.node?.nextTurnAt != nil)
            inTurn = 0
            nodes.turn(host) { _ in }
        }
        XCTAssertEqual(told.count, Slot.count)
    }
}

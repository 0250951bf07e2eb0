import TorcModel
import XCTest

@testable import TorcCluster

/// What one node finds out about all.
final class SurveyTests: XCTestCase {
    private let nodes = TestNodes()

    private func statuses(of host: TestHost) -> [NodeID]? {
        var answer: [NodeID]?
        nodes.turn(host) { $0.surveys.requestStatuses { answer = $0.keys.sorted() } }
        nodes.run(until: { answer != nil }, within: .seconds(4))
        return answer
    }

    func test_statuses_areThoseOfAllThatAnswer() {
        let ring = nodes.makeRing(3)
        XCTAssertEqual(statuses(of: ring[0]), ring.map(\.id))
        nodes.isSilenced = { $0 === ring[1] }
        let before = nodes.now
        XCTAssertEqual(statuses(of: ring[0]), [ring[0].id, ring[2].id])
        XCTAssertLessThan(nodes.now.since(before), .milliseconds(1_200))
        nodes.isSilenced = { _ in false }
        nodes.kill(ring[2])
        XCTAssertEqual(statuses(of: ring[0]), [ring[0].id, ring[1].id])
    }

    func test_drawnSlot_ofARingThatHasLostALeader_isFound() {
        let ring = nodes.makeRing(3)
        for key in TestNodes.keys { _ = nodes.ask(ring[0], .set(value: key, ttlMilliseconds: nil), key) }
        nodes.kill(ring[2])
        nodes.run(for: .seconds(6))
        var slots: Set<Slot> = []
        for _ in 0..<30 {
            nodes.turn(ring[0]) { $0.keys.drawSlot(isOwn: false) { slot in slot.map { _ = slots.insert($0) } } }
        }
        nodes.run(for: .milliseconds(100))
        XCTAssertFalse(slots.isEmpty)
    }
}

import TorcTestRandom
import TorcModel
import XCTest

@testable import TorcCoordination

final class RoutesTests: XCTestCase {
    /// As a dictionary.
    func test_routes_areThoseThatWereAddedLast() throws {
        var routes = Routes()
        let peers = try (0..<3).map { RequestBuffer(for: try XCTUnwrap(NodeID("n\($0)"))) }
        var model: [Slot: (peer: RequestBuffer, epoch: Epoch)] = [:]
        let slots = (0..<Slot.count).compactMap { Slot($0) }
        for step in 0..<5_000 {
            let slot = try XCTUnwrap(slots.randomElement(using: &testRandom))
            switch step % 500 {
            case 499:
                routes.removeAll()
                model = [:]
            case 0..<100:
                var gone = SlotSet()
                for slot in [slot] + model.keys.prefix(3) {
                    gone.insert(slot)
                    model[slot] = nil
                }
                routes.remove(gone)
            default:
                let route = (peer: peers[step % 3], epoch: Epoch.random(in: 0 ... .max, using: &testRandom))
                routes.add(slot, to: route.peer, epoch: route.epoch)
                model[slot] = route
            }
            XCTAssertEqual(routes.contains(slot), model[slot] != nil)
        }
        for slot in slots {
            XCTAssertTrue(routes[slot]?.peer === model[slot]?.peer)
            XCTAssertEqual(routes[slot]?.epoch, model[slot]?.epoch)
        }
    }
}

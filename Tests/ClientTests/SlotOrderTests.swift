import TorcTestRandom
import TorcModel
import TorcProtocol
import XCTest

@testable import TorcClient

final class SlotOrderTests: XCTestCase {
    private final class Way {}

    private func exchange(_ number: Int, _ slot: Int) -> Exchange {
        var exchange = Exchange(JSONRequest(kind: .operation(.get), key: [UInt8(slot)]), bytes: [], asker: .nobody)
        exchange.deadline = UInt64(number)
        return exchange
    }

    /// The law: whatever way each is to go, and in whatever order the ways answer, those of one slot are let go in the order in
    /// which they came, none while one before it is under way elsewhere, and all in the end.
    func test_requestsOfASlot_changingWays_neverOvertake() throws {
        let ways = [Way(), Way(), Way()]
        for _ in 0..<200 {
            var order = SlotOrder()
            var underWay: [(way: Int, slot: Slot, number: Int)] = []
            var gone: [Slot: [Int]] = [:]
            func send(_ exchange: Exchange) throws {
                let (slot, way) = (try XCTUnwrap(exchange.lane), Int.random(in: 0..<3, using: &testRandom))
                guard order.admit(exchange, of: slot, to: ObjectIdentifier(ways[way])) else { return }
                XCTAssertTrue(underWay.allSatisfy { $0.slot != slot || $0.way == way })
                underWay.append((way, slot, Int(exchange.deadline)))
                gone[slot, default: []].append(Int(exchange.deadline))
            }
            func answerOne() throws {
                let way = underWay[Int.random(in: underWay.indices, using: &testRandom)].way
                let place = try XCTUnwrap(underWay.firstIndex { $0.way == way })
                for next in order.end(underWay.remove(at: place).slot) { try send(next) }
            }
            for number in 0..<40 {
                try send(exchange(number, Int.random(in: 0..<3, using: &testRandom)))
                if Bool.random(using: &testRandom), !underWay.isEmpty { try answerOne() }
            }
            while !underWay.isEmpty { try answerOne() }
            XCTAssertTrue(gone.values.allSatisfy { $0 == $0.sorted() })
            XCTAssertEqual(gone.values.reduce(0) { $0 + $1.count }, 40)
        }
    }

    func test_heldForTooLong_areTakenOut() throws {
        var order = SlotOrder()
        let (first, second) = (Way(), Way())
        let slot = try XCTUnwrap(exchange(0, 7).lane)
        XCTAssertTrue(order.admit(exchange(0, 7), of: slot, to: ObjectIdentifier(first)))
        for number in 1...4 { XCTAssertFalse(order.admit(exchange(number, 7), of: slot, to: ObjectIdentifier(second))) }
        XCTAssertEqual(order.removeHeld { $0.deadline <= 2 }.map(\.deadline), [1, 2])
        XCTAssertEqual(order.end(slot).map(\.deadline), [3, 4])
    }
}

import TorcModel
import XCTest

@testable import TorcClient

final class RingMapTests: XCTestCase {
    private let text = """
        {"ring":{"id":"ab"},"nodes":[{"id":"a","addr":"a:1","liveness":"dead","slots":[0,99,200,200]},
        {"id":"b","addr":"[::1]:2","liveness":"alive","slots":[100,199]},{"id":"c","addr":"c:3","liveness":"alive","slots":[]}]}
        """

    private func map(_ text: String) -> RingMap? { RingMap(json: Array(text.utf8)) }

    private func slot(_ number: Int) throws -> Slot { try XCTUnwrap(Slot(number)) }

    func test_answer_rangesOfEachNode_areItsSlots() throws {
        let map = try XCTUnwrap(map(text))
        XCTAssertEqual(map.ring, "ab")
        XCTAssertEqual(map.nodes.map(\.id), ["b", "c", "a"], "those that are alive come first")
        for (number, leader) in [(0, "a"), (99, "a"), (100, "b"), (199, "b"), (200, "a"), (201, nil), (16_383, nil)] {
            XCTAssertEqual(map.leader(of: try slot(number))?.id, leader, "\(number)")
        }
        XCTAssertEqual(map.leader(of: try slot(100))?.address, NodeAddress(host: "::1", port: 2))
        XCTAssertFalse(map.isOutdated)
    }

    func test_answerThatMakesNoSense_isNone() {
        for ranges in ["[5,4]", "[0,16384]", "[-1,3]", "[\"0\",3]", "[0.5,3]", "[null,3]"] {
            XCTAssertNil(map(#"{"nodes":[{"id":"a","addr":"a:1","slots":\#(ranges)}]}"#), ranges)
        }
        for text in ["", "{}", "[]", "PONG", #"{"nodes":{}}"#] { XCTAssertNil(map(text), text) }
        XCTAssertEqual(map(#"{"nodes":[{"id":"a"},{"addr":"a:1"},{"id":"b","addr":"nowhere"},7]}"#)?.nodes, [])
    }

    func test_nodesWithoutSlots_leadNone() throws {
        let map = try XCTUnwrap(
            map(
                #"{"nodes":[{"id":"a","addr":"a:1","status":"gone"},{"id":"b","addr":"b:1","status":"active","liveness":"alive"}]}"#
            ))
        XCTAssertEqual(map.nodes.map(\.id), ["b"])
        XCTAssertTrue(Slot.all.allSatisfy { map.leader(of: $0) == nil })
    }

    func test_learn_anotherLeader_isTakenAndAsksForMore() throws {
        var map = try XCTUnwrap(map(text))
        map.learn("a", leads: try slot(0))
        XCTAssertFalse(map.isOutdated, "nothing new")
        map.learn("c", leads: try slot(0))
        XCTAssertEqual(map.leader(of: try slot(0))?.id, "c")
        XCTAssertEqual(map.leader(of: try slot(1))?.id, "a")
        XCTAssertTrue(map.isOutdated)
    }

    func test_learn_nodeThatIsNotKnown_leavesNoLeader() throws {
        var map = try XCTUnwrap(map(text))
        map.learn("new", leads: try slot(0))
        XCTAssertNil(map.leader(of: try slot(0)))
        XCTAssertTrue(map.isOutdated)
        var empty = RingMap()
        empty.learn("a", leads: try slot(0))
        XCTAssertNil(empty.leader(of: try slot(0)))
        XCTAssertFalse(empty.isOutdated)
    }
}

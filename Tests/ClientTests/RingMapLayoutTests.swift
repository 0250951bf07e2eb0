import TorcModel
import XCTest

@testable import TorcClient

final class RingMapLayoutTests: XCTestCase {
    func test_singleLayout_sendsAllOfDatabaseZeroToOneLeader() throws {
        let (zero, other): (Slot, Slot) = (try XCTUnwrap(Database.zeroInOneSlot.slot), Slot(key: Array("db1".utf8)))
        let nodes: [String] = [("a", zero), ("b", other)].map { id, slot in
            #"{"id":"\#(id)","addr":"localhost:1","liveness":"alive","slots":[\#(slot.index),\#(slot.index)]}"#
        }
        let json = Array(#"{"ring":{"id":"1","db0":"single"},"nodes":[\#(nodes.joined(separator: ","))]}"#.utf8)
        XCTAssertEqual(RingMap(json: json, database: 1)?.leader(of: other)?.id, "b")
        var map: RingMap = try XCTUnwrap(RingMap(json: json, database: 0))
        XCTAssertEqual(map.leader(of: other)?.id, "a")
        map.learn("b", leads: other)
        XCTAssertEqual(map.leader(of: Slot(key: []))?.id, "b")
    }
}

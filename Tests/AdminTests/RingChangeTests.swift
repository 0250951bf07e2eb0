import TorcModel
import XCTest

@testable import TorcAdmin

final class RingChangeTests: XCTestCase {
    func test_command_isReadAsItWasWritten() throws {
        let node = try XCTUnwrap(NodeID("n-1"))
        for change in [
            .settings(.replicas(5)), .settings(.replicas(5, whenPossible: true)),
            .settings(.pin(.init(slot: Slot(key: [1]), nodes: [node]))), .settings(.pin(.init(slot: Slot(key: [1]), nodes: []))),
            .none, .leave(node), .join(node), .join(node, weight: 64, zone: "b"), .join(node, zone: "rack 3 -weight 2"),
        ] as [RingChange] { XCTAssertEqual(try RingChange.read(change.command), change) }
        XCTAssertNil(try RingChange.read("FORGET n-1"))
        XCTAssertNil(try RingChange.read(""))
        // As `torc` takes it.
        XCTAssertEqual(try RingChange.read("leave n-1 -dry-run"), .leave(node))
        for order in ["REPLICAS 5", "PIN 7 n-1", "LEAVE n-1"] { XCTAssertNil(try RingChange.read(order), order) }
    }

    func test_command_thatIsNone_isRefused() {
        for text in [
            "PLAN x", "PLAN -join", "PLAN -join a/b", "PLAN -leave a b", "PLAN -join a -weight", "PLAN -join a -weight x",
            "PLAN -join a -zone", "PLAN -join a b", "REPLICAS -dry-run", "REPLICAS 8 -dry-run", "PIN 7 -dry-run",
            "PIN 16384 a -dry-run", "UNPIN a -dry-run", "FORGET a -dry-run", "-dry-run",
        ] { XCTAssertThrowsError(try RingChange.read(text), text) }
    }
}

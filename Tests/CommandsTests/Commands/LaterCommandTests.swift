import TorcModel
import XCTest

@testable import TorcCommands

/// What comparing replies (Tests/Clients/test_later_commands.py) cannot show: events, and that a refused change writes nothing.
final class LaterCommandTests: XCTestCase {
    private let slot = OneSlot()

    private func check(_ cases: [(line: String, events: String)]) {
        for (line, events) in cases {
            XCTAssertFalse(slot.run(line).hasPrefix("-"), line)
            XCTAssertEqual(slot.context.draft.events?.map(\.kind.rawValue).joined(separator: " "), events, line)
            var changed = 0
            slot.context.draft.forEachChanged { _ in changed += 1 }
            XCTAssertEqual(changed == 0, events.isEmpty, line)
        }
    }

    func test_comparisons_writeAndNotifyOnlyIfTheyHold() {
        check([
            ("SET k a IFEQ a", ""), ("SET k a IFNE a", "new set"), ("SET k b IFEQ a EX 9", "set expire"), ("DELEX k IFEQ a", ""),
            ("DELIFEQ k a", ""), ("DELEX k IFNE a", "del"), ("MSETEX 2 a 1 b 2 XX", ""),
            ("MSETEX 2 a 1 b 2 NX EX 9", "new expire set new expire set"), ("DELIFEQ a 1", "del"),
        ])
    }

    func test_boundedIncrement_outsideItsBounds_changesNotEvenTheExpiry() {
        check([
            ("INCREX n UBOUND 0 EX 9", ""), ("INCREX n EX 9 ENX", "new incrby expire"), ("INCREX n EX 99 ENX", "incrby"),
            ("INCREX n UBOUND 2 PERSIST", ""), ("INCREX n BYFLOAT 0.5 PERSIST", "incrbyfloat persist"),
            ("INCREX n BYFLOAT 1 PXAT 1", "del"),
        ])
    }

    func test_messageRemoval_notifiesOnlyOfDeletedMessages() {
        for line in ["XADD s 1 f v", "XADD s 2 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >"] { slot.run(line) }
        check([
            ("XDELEX s ACKED IDS 2 1 2", ""), ("XACKDEL s g ACKED IDS 1 1", "xdel"), ("XACKDEL s g IDS 1 1", ""),
            ("XDELEX s DELREF IDS 1 2", "xdel"),
        ])
    }
}

import TorcModel
import XCTest

@testable import TorcAdmin

final class RingHistoryTests: XCTestCase {
    private func record(_ number: Int, _ status: RingRecord.Status = .active) -> RingRecord {
        let member = Member(node: NodeID("n\(number % 7)")!, disk: DiskID(rawValue: 1))
        return RingRecord(
            member: member, address: NodeAddress(host: "h", port: 1), zone: "", weight: 1, incarnation: UInt64(number + 1),
            status: status)
    }

    /// The law: whatever is forgotten, the state after each change that is kept is that of all changes up to it.
    func test_state_afterEachChange_isThatOfAllBeforeIt() throws {
        var history = RingHistory()
        var states: [RingHistory.State] = []
        for number in 0..<(RingHistory.itemsMax + 50) {
            let change: RingHistory.Change = number % 5 == 0 ? .replicas(number % 7 + 1) : .node(record(number))
            history.add(change, "change", at: Timestamp(milliseconds: UInt64(number)))
            states.append(history.state)
        }
        XCTAssertEqual(history.items.count, RingHistory.itemsMax)
        XCTAssertEqual(history.number, UInt64(states.count))
        XCTAssertNil(history.state(after: 50))
        XCTAssertNil(history.state(after: history.number + 1))
        for number in stride(from: 51, through: states.count, by: 97) {
            XCTAssertEqual(history.state(after: UInt64(number)), states[number - 1], "\(number)")
        }
        XCTAssertEqual(try RingHistory(history.bytes), history)
    }

    func test_longWords_areCut_notRefusedLater() throws {
        var history = RingHistory()
        history.add(.replicas(3), String(repeating: "é", count: 400), at: Timestamp(milliseconds: 1))
        XCTAssertEqual(try RingHistory(history.bytes), history)
    }

    func test_damagedBytes_areRefused() {
        var history = RingHistory()
        for number in 0..<3 { history.add(.node(record(number)), "change", at: Timestamp(milliseconds: 1)) }
        for count in 0..<history.bytes.count {
            XCTAssertThrowsError(try RingHistory(Array(history.bytes.prefix(count))), "\(count)")
        }
        XCTAssertThrowsError(try RingHistory([9] + history.bytes.dropFirst()))
        var late = RingHistory()
        late.takeOver(RingSettings(number: .max - 1, replicas: 3), at: Timestamp(milliseconds: 1))
        XCTAssertThrowsError(try RingHistory(late.bytes))
    }
}

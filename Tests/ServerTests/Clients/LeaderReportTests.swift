import TorcModel
import XCTest

@testable import TorcConnections
@testable import TorcServer

final class LeaderReportTests: ClientsTestCase {
    private func record(_ id: String) throws -> RingRecord {
        RingRecord(
            member: Member(node: try XCTUnwrap(NodeID(id)), disk: DiskID(rawValue: 1)),
            address: NodeAddress(host: "::1", port: 8081), zone: "", weight: 1, incarnation: 1, status: .active)
    }

    func test_jsonText_hasTheRangesOfEachNode() throws {
        let (first, second) = (try record("a"), try record("b"))
        let ranges = [(0, 99), (200, 200)].map { SlotLeaders.Range(first: $0.0, last: $0.1, primary: first.member) }
        let report = LeaderReport(
            ring: RingID(rawValue: 0xAB),
            nodes: [
                .init(record: first, liveness: .alive, slots: ranges), .init(record: second, liveness: .dead, slots: []),
            ])
        XCTAssertEqual(
            String(decoding: report.jsonText, as: UTF8.self),
            #"{"ring":{"id":"00000000000000ab"},"nodes":["#
                + #"{"id":"a","addr":"[::1]:8081","liveness":"alive","slots":[0,99,200,200]},"#
                + #"{"id":"b","addr":"[::1]:8081","liveness":"dead","slots":[]}]}"#)
    }

    func test_slots_withAndWithoutAKey_areAskedAndAnsweredInTheirOrder() throws {
        let client = try connect()
        client.send(#"{"type":"SLOTS"}"# + "\n" + #"{"type":"SLOTS","key":"greeting"}"# + "\n")
        run { client.lineCount == 2 || client.isAtEnd }
        let values = try client.responses().map { $0.value.map { String(decoding: $0, as: UTF8.self) } }
        XCTAssertEqual(values, ["of all", "of \(Slot(key: Array("greeting".utf8)))"])
    }
}

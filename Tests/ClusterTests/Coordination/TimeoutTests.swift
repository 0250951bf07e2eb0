import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination

/// When a coordinator gives a request up, on three whole nodes in virtual time.
final class TimeoutTests: XCTestCase {
    /// The leader tells a write to wait, and then loses it. Other clients of its node keep being served.
    private func timesOutAmidLaterRequests(_ change: (inout NodeSettings) -> Void = { _ in }) throws -> Bool {
        let ring = DatabaseRing(count: 3, change)
        let (host, leader) = (ring.followers[0], ring.leader.id)
        var lost: UInt64?
        ring.nodes.intercept = { message in
            guard lost == nil, case .request(let request) = message else { return false }
            lost = request.number
            return true
        }
        let answer = ring.send(ring.commands("incr lost"), to: host)[0]
        XCTAssertTrue(ring.nodes.run(until: { lost != nil }))
        let notice = ForwardedResponse(number: try XCTUnwrap(lost), result: .running)
        ring.nodes.turn(host) { $0.coordinator.onResponse(notice, from: leader) }
        for _ in 0..<400 {
            ring.send(ring.commands("incr other"), to: host)
            ring.nodes.run(for: .milliseconds(10))
        }
        return answer() != nil
    }

    func test_request_thatOnlyLaterOnesPass_timesOut() throws {
        XCTAssertTrue(try timesOutAmidLaterRequests())
        #if DEFECTS
            XCTAssertFalse(try timesOutAmidLaterRequests { $0.replication.defect = .waitBehindLaterRequests })
        #endif
    }
}

import TorcBase
import TorcModel
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication

final class AbandoningTests: XCTestCase {
    /// A member takes a SET that never reaches the leader. Its client leaves, and writes a newer value at the third node. Then the
    /// leader dies, which makes the member resend what it has.
    /// - Returns: the value at the end.
    private func lastValue(_ defect: Defect?) throws -> String {
        let nodes = TestNodes()
        let ring = nodes.makeRing(3) { settings in
            #if DEFECTS
                settings.replication.defect = defect
            #endif
        }
        nodes.run(for: .seconds(3))
        let key = TestNodes.keys[0]
        let leader = try XCTUnwrap(ring.first { $0.node?.replicator.replica(Slot(key: key)).leadership != nil })
        let others = ring.filter { $0 !== leader }
        func set(_ text: String) -> TorcModel.Operation { .set(value: Array(text.utf8), ttlMilliseconds: nil) }

        nodes.intercept = { if case .request = $0 { true } else { false } }
        let token: UInt64 = 7 << 48
        nodes.turn(others[0]) { $0.coordinator.submit(set("old"), key: key, consistency: .quorum, token: token) }
        nodes.run(for: .milliseconds(50))
        nodes.intercept = { _ in false }
        nodes.turn(others[0]) { $0.coordinator.abandonRequests(before: [token + 1]) }
        _ = nodes.ask(others[1], set("new"), key)
        nodes.kill(leader)
        XCTAssertTrue(nodes.run(until: { others[0].answers[token] != nil }))
        guard case .found(let entry) = nodes.ask(others[0], .get, key) else { return "" }
        return String(decoding: entry.value, as: UTF8.self)
    }

    func test_abandonedWrite_isNotResent() throws {
        XCTAssertEqual(try lastValue(nil), "new")
        #if DEFECTS
            XCTAssertEqual(try lastValue(.resendAbandonedWrites), "old")
        #endif
    }
}

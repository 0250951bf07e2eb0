import TorcBase
import TorcDefects
import TorcModel
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication

/// A connection's read behind its write, on three whole nodes in virtual time.
final class ReadOrderTests: XCTestCase {
    /// `SET lock; GET data` at a member. The leader answers the GET and dies with the SET, and another client writes `data` before the SET
    /// is answered.
    /// - Returns: what the GET has found.
    private func dataUnderLock(_ defect: Defect?) throws -> String {
        let nodes = TestNodes()
        let ring = nodes.makeRing(3) { settings in
            #if DEFECTS
                settings.replication.defect = defect
            #endif
        }
        nodes.run(for: .seconds(3))
        let (lock, data) = (TestNodes.keys[0], TestNodes.keys[1])
        let leader = try XCTUnwrap(ring.first { $0.node?.replicator.replica(Slot(key: lock)).leadership != nil })
        let others = ring.filter { $0 !== leader }
        func set(_ text: String) -> TorcRequests.Operation { .set(value: Array(text.utf8), ttlMilliseconds: nil) }
        _ = nodes.ask(leader, set("old"), data)
        nodes.run(for: .seconds(1))

        var isLosingAppends = true
        nodes.intercept = { if case .append = $0 { isLosingAppends } else { false } }
        let token: UInt64 = 7 << 48
        nodes.turn(others[0]) {
            $0.coordinator.onConnectionOpened(token: token)
            $0.coordinator.submit(set("mine"), key: lock, consistency: .quorum, token: token)
            $0.coordinator.submit(.get, key: data, consistency: .quorum, token: token + 1)
        }
        nodes.run(for: .milliseconds(50))
        nodes.kill(leader)
        isLosingAppends = false
        _ = nodes.submit(others[0], set("new"), data)
        XCTAssertTrue(nodes.run(until: { others[0].answers[token] != nil && others[0].answers[token + 1] != nil }))
        guard case .found(let entry) = others[0].answers[token + 1] else { return "" }
        return String(decoding: entry.value, as: UTF8.self)
    }

    func test_read_behindAWriteThatIsResent_runsAgainAfterIt() throws {
        XCTAssertEqual(try dataUnderLock(nil), "new")
        #if DEFECTS
            XCTAssertEqual(try dataUnderLock(.answerReadsInAnyOrder), "old")
        #endif
    }
}

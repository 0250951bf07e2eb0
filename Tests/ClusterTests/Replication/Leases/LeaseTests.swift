import TorcAdmin
import TorcModel
import TorcRequests
import TorcTestSupport
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// Read leases as a setting of the ring, in virtual time. The simulator checks the promise itself (`Checks+Leases`).
final class LeaseTests: XCTestCase {
    private static let slots = (TestNodes.slots + [RingHistory.slot]).sorted()
    private let nodes = TestNodes()
    private let key = TestNodes.keys[0]

    /// - Returns: the leader of the key, in a ring at rest.
    private func makeRing(leases: Bool) throws -> TestHost {
        let ring = nodes.makeRing(3, slots: Self.slots)
        nodes.run(for: .seconds(3))
        if leases { XCTAssertFalse(nodes.words("RING read-leases=yes", at: ring[1]).hasPrefix("refused")) }
        XCTAssertNotNil(nodes.ask(ring[0], .set(value: [1], ttlMilliseconds: nil), key))
        nodes.run(for: .seconds(1))
        return try XCTUnwrap(ring.first { $0.node?.replicator.replica(Slot(key: key)).leadership != nil })
    }

    private func isReadInItsTurn(at leader: TestHost) -> Bool {
        let token = nodes.submit(leader, .get, key)
        guard case .found(let entry) = leader.answers[token] else { return false }
        return entry.value == [1]
    }

    func test_read_byDefault_waitsForAMember() throws {
        let leader = try makeRing(leases: false)
        XCTAssertNotNil(nodes.ask(leader, .get, key))
        XCTAssertFalse(isReadInItsTurn(at: leader))
    }

    /// The slot's next leader must know of the cut.
    func test_firstReadAtACut_underALease_waitsForAMember() throws {
        let leader = try makeRing(leases: true)
        _ = isReadInItsTurn(at: leader)
        nodes.run(for: .milliseconds(30))
        let cut = Cut(number: try XCTUnwrap(leader.node?.replicator.wallTime.milliseconds))
        func isAnsweredInItsTurn() -> Bool {
            // The first read marks the shard, and waits for that write.
            defer { nodes.run(for: .milliseconds(30)) }
            let token = nodes.submit(leader, .query(.page(after: nil, cut: cut)), key)
            return leader.answers[token] != nil
        }
        XCTAssertEqual([isAnsweredInItsTurn(), isAnsweredInItsTurn()], [false, true])
    }

    func test_reads_underALease_needNoMessageButItsRenewals() throws {
        let leader = try makeRing(leases: true)
        XCTAssertFalse(isReadInItsTurn(at: leader), "an idle leader has no lease")
        nodes.run(for: .milliseconds(30))
        var (renewals, questions) = (0, 0)
        leader.onSend = {
            if case .leaseRequest = $0 { renewals += 1 }
            if case .confirmRequest = $0 { questions += 1 }
        }
        for _ in 0..<100 {
            XCTAssertTrue(isReadInItsTurn(at: leader))
            nodes.run(for: .milliseconds(10))
        }
        XCTAssertEqual(questions, 0)
        XCTAssertLessThanOrEqual(renewals, 2 * 21, "each member, every 50 ms")
    }

    func test_read_afterTheLeaseHasRunOut_waitsAgain() throws {
        let leader = try makeRing(leases: true)
        XCTAssertNotNil(nodes.ask(leader, .get, key))
        nodes.isSilenced = { $0 !== leader }
        XCTAssertTrue(isReadInItsTurn(at: leader))
        nodes.run(for: .milliseconds(90))
        XCTAssertFalse(isReadInItsTurn(at: leader))
    }

    /// The read may have arrived after the pause, although the turn began before it.
    func test_read_inATurnThatWasPaused_doesNotCountOnTheLease() throws {
        let leader = try makeRing(leases: true)
        XCTAssertNotNil(nodes.ask(leader, .get, key))
        XCTAssertTrue(isReadInItsTurn(at: leader))
        leader.timeIntoTurn = .seconds(2)
        XCTAssertFalse(isReadInItsTurn(at: leader))
    }

    func test_leases_switchedOff_endAtOnce() throws {
        let leader = try makeRing(leases: true)
        XCTAssertFalse(nodes.words("RING read-leases=no", at: leader).hasPrefix("refused"))
        XCTAssertNotNil(nodes.ask(leader, .get, key))
        XCTAssertFalse(isReadInItsTurn(at: leader))
        let settings = try XCTUnwrap(leader.node?.sharedSettings)
        XCTAssertEqual(try settings.reread(), settings)
    }
}

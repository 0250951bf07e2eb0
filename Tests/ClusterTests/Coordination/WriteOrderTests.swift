import TorcBase
import TorcDefects
import TorcInterface
import TorcModel
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// A connection's writes of which the leader refuses one, on three whole nodes in virtual time.
final class WriteOrderTests: XCTestCase {
    private enum Loss: CaseIterable { case link, leader }

    private let key = TestNodes.keys[0]
    private let token: UInt64 = 7 << 48

    private func set(_ text: String) -> TorcRequests.Operation { .set(value: Array(text.utf8), ttlMilliseconds: nil) }

    /// A member forwards the writes while the ring is out of memory, so that only DELs run. All responses are lost, and the memory is
    /// back before the resend.
    /// - Returns: the outcomes, and the key's value at the end.
    private func run(
        _ writes: [TorcRequests.Operation], lanes: [UInt64]? = nil, isNamed: Bool = false, losing loss: Loss,
        _ defect: Defect? = nil
    ) throws -> (outcomes: [String], value: String?) {
        let nodes = TestNodes()
        let ring = nodes.makeRing(3) { settings in
            #if DEFECTS
                settings.replication.defect = defect
            #endif
        }
        nodes.run(for: .seconds(3))
        let leader = try XCTUnwrap(ring.first { $0.node?.replicator.replica(Slot(key: key)).leadership != nil })
        let member = try XCTUnwrap(ring.first { $0 !== leader })
        _ = nodes.ask(leader, set("old"), key)
        for host in ring { host.store.shortage = .memory }
        nodes.run(for: .seconds(1))

        nodes.intercept = {
            switch $0 {
            case .response, .responses, .provisional: true
            default: false
            }
        }
        let tokens = writes.indices.map { token + (lanes?[$0] ?? 0) << 48 + UInt64($0) }
        nodes.turn(member) { node in
            for (write, token) in zip(writes, tokens) {
                let name = ClientRequest(id: RequestID(origin: RequestID.originOfClient(9), number: token), isRetry: false)
                node.coordinator.submit(write, key: key, consistency: .quorum, token: token, request: isNamed ? name : nil)
            }
        }
        nodes.run(for: .milliseconds(100))
        for host in ring { host.store.shortage = nil }
        nodes.run(for: .milliseconds(300))
        XCTAssertTrue(tokens.allSatisfy { member.answers[$0] == nil })
        nodes.intercept = { _ in false }
        if loss == .leader { nodes.kill(leader) } else { nodes.closeLinks(of: member) }
        XCTAssertTrue(nodes.run(until: { tokens.allSatisfy { member.answers[$0] != nil } }))

        let outcomes = tokens.map { token in
            switch member.answers[token] {
            case .written: "written"
            case .unknown: "unknown"
            case let other: "\(String(describing: other))"
            }
        }
        guard case .found(let entry) = nodes.ask(member, .get, key) else { return (outcomes, nil) }
        return (outcomes, String(decoding: entry.value, as: UTF8.self))
    }

    func test_resentWrite_thatALaterOneHasOvertaken_doesNotRun() throws {
        for loss in Loss.allCases {
            for isNamed in [false, true] {
                let end = try run([set("first"), set("second"), .delete], isNamed: isNamed, losing: loss)
                XCTAssertEqual(end.outcomes, ["unknown", "unknown", "written"])
                XCTAssertNil(end.value)
            }
            #if DEFECTS
                XCTAssertEqual(try run([set("first"), .delete], losing: loss, .runOvertakenWrites).value, "first")
            #endif
        }
    }

    func test_resentWrite_behindTheLastThatRan_runs() throws {
        for loss in Loss.allCases {
            let end = try run([set("first"), .delete, set("last")], losing: loss)
            XCTAssertEqual(end.outcomes, ["unknown", "written", "written"])
            XCTAssertEqual(end.value, "last")
        }
    }

    func test_resentWrite_thatAnotherConnectionHasOvertaken_runs() throws {
        let end = try run([set("first"), set("second"), .delete, .delete], lanes: [0, 0, 1, 1], losing: .leader)
        XCTAssertEqual(end.outcomes, ["written", "written", "written", "written"])
        XCTAssertEqual(end.value, "second")
    }
}

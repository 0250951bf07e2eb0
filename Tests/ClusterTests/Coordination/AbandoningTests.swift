import TorcBase
import TorcDefects
import TorcModel
import TorcRequests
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
        func set(_ text: String) -> TorcRequests.Operation { .set(value: Array(text.utf8), ttlMilliseconds: nil) }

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

    private enum Sequel { case linkRecovers, clientWaitsBeyondTheAnswer, coordinatorDies }

    /// A member forwards a SET and withdraws it, and the third node forwards a newer one. The leader gets the newer one, then the older one,
    /// and the withdrawal only some turns later.
    /// - Returns: the values of that key, and of one that another client of the member has set.
    private func valuesAfterDelay(isBatched: Bool, _ sequel: Sequel, _ defect: Defect? = nil) throws -> [String] {
        let nodes = TestNodes()
        let ring = nodes.makeRing(3) { settings in
            #if DEFECTS
                settings.replication.defect = defect
            #endif
        }
        nodes.run(for: .seconds(3))
        let keys = [TestNodes.keys[0], Array("{key0}other".utf8)]
        let leader = try XCTUnwrap(ring.first { $0.node?.replicator.replica(Slot(key: keys[0])).leadership != nil })
        let others = ring.filter { $0 !== leader }
        func set(_ key: [UInt8], to text: String, token: UInt64, at node: RingNode) {
            let value = Array(text.utf8)
            guard isBatched else {
                return node.coordinator.submit(
                    .set(value: value, ttlMilliseconds: nil), key: key, consistency: .quorum, token: token)
            }
            key.withUnsafeBytes { name in
                value.withUnsafeBytes { value in
                    let view = RequestView(
                        .set(value), slot: Slot(key: key), key: name, consistency: .quorum, showsVersion: false)
                    XCTAssertTrue(node.coordinator.gather(view, token: token))
                }
            }
        }

        let tokens: [UInt64] = [7 << 48, 8 << 48, 9 << 48]
        nodes.turn(others[0]) { node in
            set(keys[0], to: "old", token: tokens[0], at: node)
            set(keys[1], to: "patient", token: tokens[1], at: node)
        }
        let requests = exchange(&others[0].messages, with: []).filter { $0.to == leader.id }
        func deliver(from host: TestHost, to node: RingNode) {
            let messages = host.messages.filter { $0.to == node.replicator.me.node }
            host.messages.removeAll { $0.to == node.replicator.me.node }
            for (message, _) in messages { node.onMessage(message, from: host.id) }
        }
        func deliverRequests(to node: RingNode) {
            for (message, _) in requests { node.onLateMessage(message, from: others[0].id) }
        }
        let isAnswered = sequel == .clientWaitsBeyondTheAnswer
        if isAnswered {
            nodes.turn(leader, deliverRequests)
            nodes.turn(others[0]) { deliver(from: leader, to: $0) }
        }
        nodes.turn(others[0]) { $0.coordinator.abandonRequests(before: [tokens[0] + 1]) }
        nodes.turn(others[1]) { set(keys[0], to: "new", token: tokens[2], at: $0) }
        nodes.turn(leader) { node in
            deliver(from: others[1], to: node)
            if isAnswered { deliver(from: others[0], to: node) } else { deliverRequests(to: node) }
        }
        for _ in 0..<3 { nodes.turn(leader) { _ in } }
        if sequel == .coordinatorDies { nodes.kill(others[0]) }
        XCTAssertTrue(
            nodes.run(until: {
                others[1].answers[tokens[2]] != nil && (sequel == .coordinatorDies || others[0].answers[tokens[1]] != nil)
            }))
        return keys.map { key in
            guard case .found(let entry) = nodes.ask(others[1], .get, key) else { return "" }
            return String(decoding: entry.value, as: UTF8.self)
        }
    }

    func test_abandonedWrite_thatArrivesLate_isWithdrawn() throws {
        for isBatched in [false, true] {
            XCTAssertEqual(try valuesAfterDelay(isBatched: isBatched, .linkRecovers), ["new", "patient"])
            XCTAssertEqual(try valuesAfterDelay(isBatched: isBatched, .clientWaitsBeyondTheAnswer), ["new", "patient"])
            XCTAssertEqual(try valuesAfterDelay(isBatched: isBatched, .coordinatorDies), ["new", ""])
            #if DEFECTS
                XCTAssertEqual(
                    try valuesAfterDelay(isBatched: isBatched, .linkRecovers, .runWithdrawnWrites), ["old", "patient"])
            #endif
        }
    }

    func test_lateRead_isNotHeld() {
        var (late, run) = (LateRequests(), RequestRun(origin: 1))
        late.isInputLate = true
        TestNodes.keys[0].withUnsafeBytes { key in
            let view = RequestView(.get, slot: Slot(key: key), key: key, consistency: .quorum, showsVersion: false)
            _ = run.append(view, RequestRun.Address(number: 1, epoch: 1))
        }
        XCTAssertEqual(late.onMessage(.requests(run), from: TestNodes.settings(1).member.node), .handle)
    }

    func test_abandonedWrite_isNotResent() throws {
        XCTAssertEqual(try lastValue(nil), "new")
        #if DEFECTS
            XCTAssertEqual(try lastValue(.resendAbandonedWrites), "old")
        #endif
    }
}

import TorcAdmin
import TorcBase
import TorcModel
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// Large keys and values: the ring's own entries, and the time that they take.
final class SizeTests: XCTestCase {
    private static let slots = (TestNodes.slots + [RingHistory.slot]).sorted()
    private let nodes = TestNodes()
    private let key = TestNodes.keys[0]
    private var longKey: [UInt8] { Array("{".utf8) + key + Array("}".utf8) + repeatElement(120, count: 5_000) }

    private func set(bytes: Int) -> TorcRequests.Operation {
        .set(value: [UInt8](repeating: 1, count: bytes), ttlMilliseconds: nil)
    }

    private func isWritten(_ outcome: Outcome?) -> Bool { if case .written = outcome { true } else { false } }

    private func primary(among ring: [TestHost]) throws -> TestHost {
        try XCTUnwrap(ring.first { $0.node?.replicator.replica(Slot(key: key)).leadership != nil })
    }

    func test_ownEntries_areRefusedInEveryOperation() {
        let ring = nodes.makeRing(2, slots: Self.slots)
        nodes.run(for: .seconds(2))
        for name in [RingHistory.name, RingUsers.name] {
            let delete = KeyedWrite(key: name, write: Write(.delete, for: .forever))
            let asked: [(TorcRequests.Operation, [UInt8])] = [
                (.get, name), (set(bytes: 1), name), (.batch([delete]), key),
                (.query(.entries([name])), key),
            ]
            for (operation, key) in asked { XCTAssertEqual(nodes.ask(ring[1], operation, key), .refused(.reservedKey)) }
        }
    }

    func test_sizesAboveTheFormerLimits_areWritten() {
        let ring = nodes.makeRing(2, slots: Self.slots)
        nodes.run(for: .seconds(3))
        XCTAssertTrue(isWritten(nodes.ask(ring[1], set(bytes: 1), longKey)))
        XCTAssertTrue(isWritten(nodes.ask(ring[1], set(bytes: Limits.formerValueBytesMax + 1), key)))
    }

    func test_primaryWhoseFrameIsStillArriving_keepsItsSlots() throws {
        let ring = nodes.makeRing(3)
        let primary = try primary(among: ring)
        let others = ring.filter { $0 !== primary }
        let epoch = others[0].node?.replicator.replica(Slot(key: key)).epoch
        nodes.isSilenced = { $0 === primary }
        for _ in 0..<30 {
            for host in others { nodes.turn(host) { $0.onPartOfMessage(of: 1_000, from: primary.id) } }
            nodes.run(for: .milliseconds(100))
        }
        XCTAssertEqual(others[0].node?.replicator.replica(Slot(key: key)).epoch, epoch)
    }

    func test_request_duringALargeTransfer_getsMoreTime_butNotForEver() throws {
        let ring = nodes.makeRing(3)
        let primary = try primary(among: ring)
        nodes.isSilenced = { $0 !== primary }
        nodes.turn(primary) { $0.replicator.onTransfer(of: 128 << 20) }
        let token = nodes.submit(primary, set(bytes: 1), key)
        nodes.run(for: .milliseconds(2_200))
        XCTAssertNil(primary.answers[token])
        XCTAssertTrue(nodes.run(until: { primary.answers[token] != nil }, within: .seconds(10)))
    }

    func test_allowance_followsTheLargestRecentTransfer() {
        var allowance = SizeAllowance()
        allowance.note(bytes: 1 << 20, now: .zero, timeout: .seconds(2))
        XCTAssertEqual(allowance.span, .zero)
        allowance.note(bytes: 128 << 20, now: .zero, timeout: .seconds(2))
        allowance.note(bytes: 16 << 20, now: .zero + .seconds(9), timeout: .seconds(2))
        for (time, seconds) in [(9, 8), (11, 1), (13, 0)] {
            allowance.expire(now: .zero + .seconds(time))
            XCTAssertEqual((allowance.span.wholeMilliseconds + 500) / 1_000, UInt64(seconds))
        }
    }
}

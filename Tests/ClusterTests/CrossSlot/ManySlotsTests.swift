import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication

/// Deadlines grow with the number of slots that a transaction holds.
final class ManySlotsTests: XCTestCase {
    private let nodes = TestNodes()
    private let keys = (0..<1_200).map { Array("key\($0)".utf8) }
    private lazy var slots = Set(keys.map(Slot.init(key:))).sorted()

    func test_transaction_whoseLeaderIsSilent_getsMoreTime_butNotForEver() throws {
        let ring = nodes.makeRing(2, replicas: 2, slots: slots) { $0.layout = .always }
        let coordinator = try XCTUnwrap(ring[0].node?.coordinator)
        nodes.run(for: .seconds(3))
        let writes = keys.map { KeyedWrite(key: $0, write: Write(.delete, for: .forever)) }
        let token = nodes.submit(ring[0], .batch(writes), keys[0])
        XCTAssertTrue(nodes.run(until: { coordinator.crossSlot.counts.runs > 0 }))
        nodes.isSilenced = { $0 === ring[1] }
        nodes.run(for: .milliseconds(2_200))
        XCTAssertNil(ring[0].answers[token])
        XCTAssertTrue(nodes.run(until: { ring[0].answers[token] != nil }, within: .seconds(2)))
    }

    func test_leader_grantsMoreTime_onlyWhileTheCoordinatorRenews() throws {
        let host = nodes.makeRing(1, replicas: 1, slots: slots)[0]
        let replicator = try XCTUnwrap(host.node?.replicator)
        let owner = TransactionID(startedAt: Timestamp(milliseconds: 5), request: RequestID(origin: 9, number: 1))
        nodes.run(for: .seconds(1))
        nodes.turn(host) { node in
            for slot in slots { node.coordinator.ask(.crossSlot(.fetch(SlotFetch(for: owner))), of: [], in: slot) { _ in } }
        }
        nodes.run(for: .milliseconds(100))
        XCTAssertEqual(replicator.sizeAllowance.span, .zero)
        nodes.turn(host) { $0.coordinator.ask(.crossSlot(.renew(owner, isLong: true)), of: [], in: slots[0]) { _ in } }
        nodes.run(for: .milliseconds(200))
        XCTAssertEqual(replicator.sizeAllowance.span, .milliseconds(slots.count))
        XCTAssertTrue(nodes.run(until: { replicator.sizeAllowance.span == .zero }, within: .seconds(4)))
    }
}

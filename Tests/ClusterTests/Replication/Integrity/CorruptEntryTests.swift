import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// A write never computes from an entry that fails its checksum.
final class CorruptEntryTests: XCTestCase {
    private let nodes = TestNodes()
    private let key = TestNodes.keys[0]
    private var slot: Slot { Slot(key: key) }

    /// Increments a 10 that reads as `value` at the primary, and fails its checksum there.
    private func increment(rottedTo value: String) throws {
        let ring = nodes.makeRing(3)
        _ = nodes.ask(ring[0], .set(value: Array("10".utf8), ttlMilliseconds: nil), key)
        nodes.run(for: .seconds(1))
        let primary = try XCTUnwrap(ring.first { $0.node?.replicator.replica(slot).leadership != nil })
        primary.store.rot(key, in: slot, to: Array(value.utf8))
        guard case .written(_, _, .number(11)) = nodes.ask(ring[0], .add(1), key) else { return XCTFail("it is not 11") }
        nodes.run(for: .seconds(1))
        XCTAssertEqual(ring.map { $0.store.entry(in: slot, key: key)?.value }, ring.map { _ in Array("11".utf8) })
    }

    func test_increment_ofARottenValue_waitsForTheRepair() throws { try increment(rottedTo: "90") }

    func test_increment_whereOnlyTheChecksumHasRotted_waitsForTheRepair() throws { try increment(rottedTo: "10") }

    /// The cut mark is read after the lock has been taken.
    func test_lock_thatMeetsARottenEntry_leavesTheSlotFree() throws {
        let databases = [Database(number: 1), Database(number: 2)]
        let slot = databases[0].slot(of: []), name = databases[0].name(of: key)
        let ring = nodes.makeRing(3, slots: databases.map { $0.slot(of: []) }.sorted())
        var token: UInt64 = 1_000
        func succeeds(_ operation: TorcModel.Operation, _ name: [UInt8] = []) -> Bool {
            token += 1
            nodes.turn(ring[0]) { $0.submit(operation, key: name, slot: slot, consistency: .quorum, token: token) }
            nodes.run(for: .seconds(3))
            switch ring[0].answers[token] {
            case .written?, .answer?: return true
            default: return false
            }
        }
        let swap = TorcModel.Operation.relocation(.whole(.swap(databases[0], databases[1])))
        XCTAssertTrue(succeeds(.add(1), name) && succeeds(.query(.openCut)) && succeeds(swap))
        let primary = try XCTUnwrap(ring.first { $0.node?.replicator.replica(slot).leadership != nil })
        primary.store.rot(CutMark.name(in: slot), in: slot, to: [0])
        XCTAssertTrue(succeeds(swap))
        XCTAssertTrue(primary.notices.contains { $0.contains("fails its checksum") }, "\(primary.notices)")
        XCTAssertTrue(succeeds(.add(1), name))
    }
}

import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// Neither a write nor a repair uses an entry that fails its checksum.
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

    func test_repair_fromAMemberWithAnotherCorruptEntry_keepsBothValues() throws {
        let ring = nodes.makeRing(3)
        let keys = ["}a", "}b"].map { Array("{".utf8) + key + $0.utf8 }
        for key in keys { _ = nodes.ask(ring[0], .set(value: [1], ttlMilliseconds: nil), key) }
        nodes.run(for: .seconds(1))
        let repaired = try XCTUnwrap(ring.first { $0.node?.replicator.replica(slot).leadership == nil })
        let replicator = try XCTUnwrap(repaired.node?.replicator)
        let replica = replicator.replica(slot)
        let source = try XCTUnwrap(ring.first { $0.id == replicator.repairer.sources(of: replica).first?.node })
        repaired.store.rot(keys[0], in: slot, to: [2])
        source.store.rot(keys[1], in: slot, to: [3])
        nodes.turn(repaired) { _ in replicator.integrity.markCorrupt(replica, "has rotted") }
        XCTAssertTrue(nodes.run(until: { !replica.isCorrupt }, within: .seconds(5)))
        XCTAssertEqual(keys.map { repaired.store.entry(in: slot, key: $0)?.value }, [[1], [1]])
        XCTAssertTrue(nodes.run(until: { source.store.entry(in: self.slot, key: keys[1])?.value == [1] }, within: .seconds(5)))
    }

    func test_repair_withoutAnIntactCopy_waitsForTheOperator() throws {
        let ring = nodes.makeRing(3)
        let keys = ["}a", "}b", "}c"].map { Array("{".utf8) + key + $0.utf8 }
        for key in keys { _ = nodes.ask(ring[0], .set(value: [1], ttlMilliseconds: nil), key) }
        nodes.run(for: .seconds(1))
        for (host, key) in zip(ring, keys) { host.store.rot(key, in: slot, to: [2]) }
        let replicas = ring.compactMap { $0.node?.replicator.replica(slot) }
        nodes.turn(ring[0]) { $0.replicator.integrity.markCorrupt(replicas[0], "has rotted") }
        XCTAssertTrue(nodes.run(until: { replicas.allSatisfy(\.isCorrupt) }, within: .seconds(5)))
        _ = nodes.words("REPAIR -take \(ring[1].id)", at: ring[0])
        XCTAssertTrue(nodes.run(until: { !replicas.contains(where: \.isCorrupt) }, within: .seconds(5)))
        for host in ring { XCTAssertEqual(keys.map { host.store.entry(in: slot, key: $0)?.value }, [[1], [2], [1]]) }
    }

}

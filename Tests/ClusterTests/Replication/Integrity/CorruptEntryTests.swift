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
}

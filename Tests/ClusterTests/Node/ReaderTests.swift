import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcServing
@testable import TorcReplication

/// A node that has a copy of everything and no part in anything.
final class ReaderTests: XCTestCase {
    private let nodes = TestNodes()
    private let key = TestNodes.keys[0]

    private func readerSettings() -> NodeSettings {
        var settings = TestNodes.settings(9)
        settings.becomeReader(lagMax: .seconds(2))
        return settings
    }

    private func isReady(_ reader: TestHost) -> Bool {
        reader.node?.phase == .ready
            && TestNodes.slots.allSatisfy { reader.node?.replicator.readReplicas.lag(of: nodes.shard(of: $0)) != nil }
    }

    func test_reader_hasEverything_andIsNoMember_whateverHappensToTheOthers() throws {
        let ring = nodes.makeRing(3)
        _ = nodes.ask(ring[0], .set(value: [1], ttlMilliseconds: nil), key)
        let reader = nodes.join(readerSettings(), through: ring[0])
        XCTAssertTrue(nodes.run(until: { self.isReady(reader) }))
        let service = try XCTUnwrap(reader.node?.service)
        let replicator = service.replicator
        let primary = try XCTUnwrap(replicator.configuration(of: Slot(key: key))?.primary.node)
        let others = ring.filter { $0.id != primary }
        nodes.kill(try XCTUnwrap(ring.first { $0.id == primary }))
        guard case .written = nodes.ask(others[0], .set(value: [2], ttlMilliseconds: nil), key) else {
            return XCTFail("not written")
        }
        XCTAssertTrue(
            nodes.run {
                guard case .found(let entry) = self.readCopy(at: service) else {
                    return false
                }
                return entry.value == [2]
            })
        for slot in TestNodes.slots {
            XCTAssertEqual(replicator.configuration(of: slot)?.members.contains(reader.settings.member), false)
        }
        XCTAssertTrue(nodes.run(until: { self.nodes.areAtRest(others + [reader]) }))
    }

    /// Nil if the node would ask another one.
    private func readCopy(at service: ShardService) -> Outcome? {
        service.clearance.mayShow(Slot(key: key)) ? service.readPath.readEntry(key, in: Slot(key: key)) : nil
    }

    func test_reader_thatMayBeTooFarBehind_asksOthers() throws {
        let ring = nodes.makeRing(3)
        let reader = nodes.join(readerSettings(), through: ring[0])
        XCTAssertTrue(nodes.run(until: { self.isReady(reader) }))
        let service = try XCTUnwrap(reader.node?.service)
        let replicator = service.replicator
        let slot = Slot(key: key)
        XCTAssertEqual(self.readCopy(at: service), .notFound)
        XCTAssertEqual(replicator.readReplicas.lagWarnings, [])
        nodes.isSilenced = { $0 !== reader }
        nodes.run(for: .milliseconds(1_000))
        XCTAssertEqual(self.readCopy(at: service), .notFound)
        nodes.run(for: .milliseconds(1_500))
        XCTAssertNil(self.readCopy(at: service))
        XCTAssertEqual(replicator.readReplicas.lagWarnings.count, 1)
        XCTAssertTrue(
            replicator.readReplicas.lagReason(in: nodes.shard(of: slot))?.contains("more than its -max-lag of 2 s") == true)
        nodes.isSilenced = { _ in false }
        XCTAssertTrue(nodes.run(until: { self.readCopy(at: service) == .notFound }))
    }

    func test_folder_isOfAReaderForEver_orOfAMember() {
        let ring = nodes.makeRing(3)
        let reader = nodes.join(readerSettings(), through: ring[0])
        XCTAssertTrue(nodes.run(until: { self.isReady(reader) }))
        nodes.kill(reader)
        XCTAssertThrowsError(try nodes.restart(reader, TestNodes.settings(9))) {
            XCTAssertTrue("\($0)".contains("is that of a reader"), "\($0)")
        }
        nodes.kill(ring[2])
        var settings = ring[2].settings
        settings.becomeReader(lagMax: .seconds(2))
        XCTAssertThrowsError(try nodes.restart(ring[2], settings)) {
            XCTAssertTrue("\($0)".contains("have it leave first"), "\($0)")
        }
    }
}

import TorcModel
import TorcTestShards
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// When members hear what is committed, and forget what all of them have.
final class CommitWordTests: XCTestCase {
    private var nodes = TestNodes()
    private let key = TestNodes.keys[0]

    override func setUp() {
        nodes = TestNodes()
        _ = nodes.makeRing(3)
        nodes.run(for: .seconds(3))
    }

    private func replica(_ host: TestHost) throws -> Replica { try XCTUnwrap(host.node).replicator.replica(Slot(key: key)) }

    private func primary() throws -> TestHost { try XCTUnwrap(nodes.hosts.first { try replica($0).leadership != nil }) }

    /// But for those that the tick finds between the first confirmation and the last.
    func test_writesThatAllHave_areAppliedAndMostlyForgottenByAllSoon() throws {
        nodes.run(for: Supplier.pin)
        let host = try primary()
        var forgotten = 0
        for _ in 0..<20 {
            guard case .written(let version, _, _)? = nodes.ask(host, .add(1), key) else { return XCTFail("not written") }
            nodes.run(for: .milliseconds(200))
            let replicas = try nodes.hosts.map(replica)
            XCTAssertEqual(replicas.map { $0.log.commit }, [version, version, version])
            if replicas.allSatisfy({ $0.log.count == 0 }) { forgotten += 1 }
        }
        XCTAssertGreaterThan(forgotten, 10)
    }

    func test_writeThatOneMemberDoesNotConfirm_isToldTheOthersAllTheSame() throws {
        let host = try primary()
        let silent = try XCTUnwrap(nodes.hosts.first { $0 !== host })
        let other = try XCTUnwrap(nodes.hosts.first { $0 !== host && $0 !== silent })
        nodes.isSilenced = { $0 === silent }
        guard case .written(let version, _, _)? = nodes.ask(host, .add(1), key) else { return XCTFail("not written") }
        let isTold = { (try? self.replica(other).log.commit) == version }
        XCTAssertTrue(nodes.run(until: isTold, within: .milliseconds(300)))
        XCTAssertEqual(try replica(other).log.count, 1, "one member may not have it")
        XCTAssertEqual(try replica(host).log.count, 1)
    }

    /// Nobody but the only member has a say.
    func test_writeBesideALearnerThatIsSilent_isAnsweredAllTheSame() throws {
        for isPersistent in [true, false] {
            nodes = TestNodes()
            nodes.isPersistent = isPersistent
            let host = nodes.found()
            let learner = nodes.join(TestNodes.settings(2), through: host)
            let hasLearner = { (try? self.replica(host).leadership?.flows.isEmpty) == false }
            nodes.isSilenced = { $0 === learner && hasLearner() }
            XCTAssertTrue(nodes.run(until: hasLearner, within: .seconds(3)))
            XCTAssertEqual(try replica(host).memberCount, 1)
            guard case .written = nodes.ask(host, .add(1), key) else { return XCTFail("not written") }
        }
    }

    func test_forEachPrefetched_isEachInItsOrder_whateverIsKnownOfTheirSlots() throws {
        let replicator = try XCTUnwrap(primary().node).replicator
        _ = nodes.submit(try primary(), .set(value: [1], ttlMilliseconds: nil), key)
        let (all, known) = (Array(Slot.all), TestNodes.slots)
        for count in [0, 1, 2, 15, 16, 17, 33, 100] {
            let messages = (0..<count).map { number in
                ShardPosition(
                    shard: (number % 3 == 0 ? all[number * 100] : known[number % known.count]).shard, epoch: 1,
                    position: Version(epoch: 1, sequence: UInt64(number)))
            }
            var taken: [ShardPosition] = []
            replicator.forEachPrefetched(messages, shard: \.shard) { taken.append($0) }
            XCTAssertEqual(taken, messages)
        }
    }
}

import TorcModel
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// A member of a wide shard catches up after the log that it lacks is gone.
final class EqualSlotsTests: XCTestCase {
    private let databases = (1...6).map { Database(number: $0) }.sorted { $0.slot(of: []) < $1.slot(of: []) }
    private var slots: [Slot] { databases.map { $0.slot(of: []) } }
    private var nodes = TestNodes()
    private var token: UInt64 = 1_000
    private var hosts: [TestHost] = []

    private func replica(_ host: TestHost) -> Replica { host.node!.replicator.replica(slots[0]) }

    /// The leader comes first in `hosts`.
    private func makeRing(_ change: @escaping (inout NodeSettings) -> Void = { _ in }) {
        nodes = TestNodes()
        _ = nodes.makeRing(3, slots: slots) {
            ($0.layout, $0.replication.backlogBytesMax, $0.replication.chunkBytesMax) = (.oneShard, 0, 200)
            change(&$0)
        }
        nodes.run(for: .seconds(8))
        hosts = nodes.hosts.sorted { replica($0).leadership != nil && replica($1).leadership == nil }
        for index in databases.indices { write(0..<40, .set([1]), in: index) }
    }

    private func write(_ keys: Range<Int>, _ action: Write.Action, in index: Int) {
        nodes.turn(hosts[0]) { node in
            for key in keys {
                token += 1
                node.coordinator.submit(
                    .write(Write(action, for: .forever)), key: databases[index].name(of: Array("key\(key)".utf8)),
                    slot: slots[index], consistency: .quorum, token: token)
            }
        }
        nodes.run(for: .milliseconds(200))
    }

    /// - Returns: the slots in which the member has compared records.
    private func catchUp(_ host: TestHost) -> Set<Slot> {
        var compared: Set<Slot> = []
        XCTAssertTrue(
            nodes.run(until: {
                compared.formUnion(replica(host).pull?.compared?.tallies.map(\.slot) ?? [])
                return replica(host).isComplete && replica(host).tally == replica(hosts[0]).tally
            }))
        return compared
    }

    private func hasTheLeadersRecords(_ host: TestHost) -> Bool {
        slots.allSatisfy { host.store.table(of: $0) == hosts[0].store.table(of: $0) }
    }

    func test_unchangedSlots_areNotCompared() throws {
        makeRing()
        nodes.kill(hosts[2])
        write(10..<20, .set([2]), in: 3)
        let back = try nodes.restart(hosts[2])
        XCTAssertEqual(catchUp(back), [slots[0], slots[3]], "every comparison begins with a chunk of the first slot")
        XCTAssertTrue(hasTheLeadersRecords(back))
        XCTAssertEqual(slots.map(replica(back).tally(of:)), slots.map(replica(hosts[0]).tally(of:)))
    }

    func test_answer_coversEqualRunsThatSaveNoChunk() {
        makeRing()
        write(1..<40, .delete, in: 2)
        var digests = slots.map { replica(hosts[0]).tally(of: $0).digest }
        for index in [1, 3] { digests[index] &+= 1 }
        let answer = EqualSlots(among: digests, from: slots[0], in: replica(hosts[0]), chunkBytes: 200)
        XCTAssertEqual([answer.equalCount, answer.comparedCount], [1, 3])
    }

    /// The member's first comparison is cut off in a slot that the leader has emptied, and starts over.
    private func startsOverCorrectly(_ change: @escaping (inout NodeSettings) -> Void) throws -> Bool {
        makeRing(change)
        nodes.kill(hosts[2])
        for index in 0...2 { write(0..<1, .set([2]), in: index) }
        write(0..<40, .delete, in: 3)
        let back = try nodes.restart(hosts[2])
        XCTAssertTrue(nodes.run(until: { replica(back).pull?.compared?.tallies.first?.slot == slots[3] }))
        nodes.turn(back) { node in
            if let source = replica(back).pull?.source { node.replicator.copier.fetchTable(of: replica(back), from: source) }
        }
        _ = catchUp(back)
        return hasTheLeadersRecords(back)
    }

    func test_comparisonThatStartsOver_skipsNothing() throws {
        XCTAssertTrue(try startsOverCorrectly { _ in })
        #if DEFECTS
            XCTAssertFalse(try startsOverCorrectly { $0.replication.defect = .skipSlotsOfPartialCopies })
        #endif
    }
}

import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// A member of one large shard returns after it has missed many writes.
final class CatchUpTests: XCTestCase {
    private var nodes = TestNodes()
    private let slot = Slot(key: TestNodes.keys[0])

    private func replica(at host: TestHost) throws -> Replica { try XCTUnwrap(host.node?.replicator.replica(slot)) }

    private func write(_ numbers: Range<Int>, _ value: [UInt8], at host: TestHost) {
        for number in numbers {
            _ = nodes.submit(host, .set(value: value, ttlMilliseconds: nil), Array("{key0}\(1_000 + number)".utf8))
        }
        nodes.run(for: .milliseconds(200))
    }

    /// - Returns: the members, the leader first.
    private func makeRing(_ change: @escaping (inout ReplicatorSettings) -> Void) throws -> [TestHost] {
        nodes = TestNodes()
        let ring = nodes.makeRing(3) { change(&$0.replication) }
        XCTAssertTrue(nodes.run(until: { self.nodes.areAtRest(ring) }))
        let members = try XCTUnwrap(replica(at: ring[0]).configuration).members
        return members.compactMap { member in ring.first { $0.id == member.node } }
    }

    private func copy(_ returned: TestHost, equalsThatOf source: TestHost) throws -> Bool {
        let (copy, original) = (try replica(at: returned), try replica(at: source))
        return nodes.run(until: { copy.isComplete && copy.log.commit == original.log.commit && copy.tally == original.tally })
    }

    func test_backlog_growsWithTheLargestShard_withinItsLimits() throws {
        let ring = try makeRing { ($0.backlogBytesMax, $0.largeBacklogBytesMax) = (1_000, 20_000) }
        let value = [UInt8](repeating: 1, count: 400)
        nodes.kill(ring[2])
        for (keys, entries) in [(5, 1...2), (100, 19...22), (500, 38...42)] {
            write(0..<keys, value, at: ring[0])
            let count = try replica(at: ring[0]).log.count
            XCTAssertTrue(entries.contains(count), "\(count) entries with \(keys) keys")
        }
    }

    func test_member_farBehind_fetchesTheLogInsteadOfGettingItAtOnce() throws {
        let ring = try makeRing { $0.appendBytesMax = 100 }
        nodes.kill(ring[2])
        write(0..<300, [1], at: ring[0])
        let returned = try nodes.restart(ring[2])
        var pulled = false
        let copy = try replica(at: returned)
        XCTAssertTrue(
            nodes.run(until: {
                pulled = pulled || copy.pull != nil
                return copy.keys == 300
            }))
        XCTAssertTrue(pulled)
        XCTAssertEqual(returned.node?.replicator.reporter.syncCounters.entriesTaken, 0)
    }

    func test_member_thatLacksOnlyPendingWrites_getsThemHoweverLarge() throws {
        let ring = try makeRing { $0.appendBytesMax = 100 }
        for host in ring[1...] { nodes.kill(host) }
        write(0..<5, [UInt8](repeating: 1, count: 1_000), at: ring[0])
        let leader = try replica(at: ring[0])
        XCTAssertEqual(leader.log.pendingCount, 5)
        _ = try nodes.restart(ring[1])
        XCTAssertTrue(nodes.run(until: { leader.keys == 5 }, within: .seconds(1)))
    }

    /// The member misses an epoch's start, and the leader dies while it fetches that epoch's writes.
    /// - Returns: the most entries that it had not applied, and whether it had to replace its table.
    private func catchUpThroughAFailover(_ change: @escaping (inout ReplicatorSettings) -> Void) throws -> (Int, Bool) {
        let ring = try makeRing {
            $0.appendBytesMax = 100
            change(&$0)
        }
        nodes.kill(ring[2])
        write(0..<100, [1], at: ring[0])
        nodes.kill(ring[0])
        let leader = try nodes.restart(ring[0])
        nodes.run(for: .seconds(3))
        write(100..<600, [1], at: ring[1])
        let returned = try nodes.restart(ring[2])
        let copy = try replica(at: returned)
        var (pending, isReplaced) = (0, false)
        func watch(until isDone: () -> Bool) -> Bool {
            nodes.run(until: {
                (pending, isReplaced) = (max(pending, copy.log.pendingCount), isReplaced || copy.holding == .partial)
                return isDone()
            })
        }
        XCTAssertTrue(watch { copy.keys > 200 })
        nodes.kill(leader)
        XCTAssertTrue(watch { copy.keys == 600 && copy.isComplete })
        return (pending, isReplaced)
    }

    func test_logOfALaterEpoch_isAppliedPieceByPiece_andSurvivesAFailover() throws {
        let (pending, isReplaced) = try catchUpThroughAFailover { _ in }
        XCTAssertLessThan(pending, 50)
        XCTAssertFalse(isReplaced)
        #if DEFECTS
            XCTAssertTrue(try catchUpThroughAFailover { $0.defect = .applyBeyondTheHeldEpoch }.1)
        #endif
    }

    func test_comparison_thatLosesItsSource_goesOnAtItsCursor() throws {
        let ring = try makeRing { ($0.chunkBytesMax, $0.backlogBytesMax) = (1, 2_000) }
        write(0..<200, [1], at: ring[0])
        nodes.kill(ring[2])
        write(0..<200, [2], at: ring[0])
        let returned = try nodes.restart(ring[2])
        let copy = try replica(at: returned)
        XCTAssertTrue(nodes.run(until: { copy.holding == .partial && copy.keys > 100 }))
        _ = nodes.ask(ring[0], .delete, Array("{key0}1000".utf8))
        XCTAssertEqual(copy.holding, .partial)
        nodes.kill(ring[0])
        XCTAssertTrue(try self.copy(returned, equalsThatOf: ring[1]))
        XCTAssertTrue(nodes.run(until: { copy.keys == 199 }))
        XCTAssertEqual(returned.node?.replicator.reporter.syncCounters.entriesKept, 0, "no key was compared twice")
    }
}

import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// One slot of many pieces.
final class LargeSlotTests: XCTestCase {
    private let nodes = TestNodes()
    private let slot = TestNodes.slots[0]

    private func key(_ number: Int) -> [UInt8] {
        let tag = TestNodes.keys.first { Slot(key: $0) == slot } ?? []
        return Array("{".utf8) + tag + Array("}\(1_000 + number)".utf8)
    }

    private func replica(at host: TestHost) throws -> Replica { try XCTUnwrap(host.node?.replicator.replica(slot)) }

    private func inSmallPieces(_ settings: inout NodeSettings) {
        settings.replication.chunkBytesMax = 1
        settings.replication.backlogBytesMax = 0
    }

    private func fill(_ count: Int, at host: TestHost, ttl: UInt64? = nil) {
        for number in 0..<count { _ = nodes.submit(host, .set(value: [1], ttlMilliseconds: ttl), key(number)) }
        nodes.run(for: .milliseconds(200))
    }

    private func join(_ source: TestHost) -> TestHost {
        var settings = TestNodes.settings(2)
        inSmallPieces(&settings)
        let joiner = nodes.join(settings, through: source)
        nodes.run(until: { joiner.node?.replicator.knowsAllShards == true })
        return joiner
    }

    func test_copy_whileKeysOnBothSidesOfItChange_keepsLittleLogAndAddsUp() throws {
        let source = nodes.makeRing(1, inSmallPieces)[0]
        fill(200, at: source)
        let joiner = join(source)
        let (original, copy) = (try replica(at: source), try replica(at: joiner))
        var (writes, longest) = (0, 0)
        while !copy.isComplete, writes < 3_000 {
            writes += 1
            let value = Array("\(writes)".utf8)
            _ = nodes.submit(source, writes % 7 == 0 ? .delete : .set(value: value, ttlMilliseconds: nil), key(writes * 37 % 200))
            nodes.run(for: .milliseconds(10))
            longest = max(longest, original.log.count, copy.log.count)
            XCTAssertEqual(copy.pullAttempts, 0)
        }
        XCTAssertTrue(copy.isComplete)
        XCTAssertGreaterThan(writes, 150)
        XCTAssertLessThan(longest, 20)
        XCTAssertEqual(joiner.node?.replicator.reporter.syncCounters.entriesKept, 0, "it never began anew")
        nodes.run(for: .seconds(1))
        XCTAssertEqual(joiner.node?.replicator.integrity.counted(copy), original.tally)
    }

    func test_copy_waitsForTheDisksOfBothSides_andIsNotGivenUp() throws {
        let source = nodes.makeRing(1, inSmallPieces)[0]
        fill(200, at: source)
        source.store.isSlowToRead = true
        let joiner = join(source)
        let copy = try replica(at: joiner)
        nodes.run(for: .seconds(4))
        XCTAssertEqual(copy.keys, 1)
        (source.store.isSlowToRead, joiner.store.isBehind) = (false, true)
        nodes.run(for: .seconds(2))
        XCTAssertTrue((10...22).contains(copy.keys), "\(copy.keys)")
        joiner.store.isBehind = false
        XCTAssertTrue(nodes.run(until: { copy.isComplete }, within: .seconds(10)))
        XCTAssertEqual(joiner.node?.replicator.reporter.syncCounters.entriesKept, 0, "it never began anew")
    }

    func test_copy_logBetweenPieces_waitsForTheKeysThatHaveCome() throws {
        let source = nodes.makeRing(1, inSmallPieces)[0]
        fill(200, at: source)
        let joiner = join(source)
        let copy = try replica(at: joiner)
        joiner.store.isSlowToRead = true
        XCTAssertTrue(nodes.run(until: { copy.keys > 5 }))
        for number in [0, 199] { _ = nodes.submit(source, .set(value: [2], ttlMilliseconds: nil), key(number)) }
        XCTAssertTrue(nodes.run(until: { !joiner.store.prepared.isEmpty }))
        XCTAssertEqual(joiner.store.entry(in: slot, key: key(0))?.value, [1])
        XCTAssertTrue(nodes.run(until: { copy.isComplete }))
        XCTAssertEqual(joiner.store.prepared, [key(0)])
        XCTAssertEqual(joiner.store.table(of: slot), source.store.table(of: slot))
    }

    func test_restartedMember_beyondMemory_appliesMissedWritesOnlyOnceTheirKeysAreLoaded() throws {
        let ring = nodes.makeRing(3) { $0.replication.appendBytesMax = 100 }
        let leader = try XCTUnwrap(ring.first { $0.node?.replicator.replica(slot).leadership != nil })
        let old = try XCTUnwrap(ring.first { $0 !== leader })
        nodes.kill(old)
        fill(50, at: leader)
        (old.store.unloaded, old.store.isSlowToRead) = ([], true)
        let member = try nodes.restart(old)
        nodes.stall(for: .milliseconds(50), thenTick: member)
        XCTAssertTrue(nodes.run(until: { member.node?.replicator.copier.hasParked == true }))
        nodes.run(for: .seconds(1))
        XCTAssertTrue(member.store.prepared.contains(key(0)))
        XCTAssertNil(member.store.entry(in: slot, key: key(0)))
        member.store.isSlowToRead = false
        XCTAssertTrue(nodes.run(until: { member.store.entry(in: slot, key: key(49)) != nil }, within: .seconds(1)))
    }

    func test_learner_alwaysHundredsOfWritesBehind_isTakenInOnceTheseAreRecent() throws {
        let source = nodes.makeRing(1)[0]
        let joiner = nodes.join(TestNodes.settings(2), through: source)
        let original = try replica(at: source)
        func write(steps: Int, syncTime: Duration) {
            joiner.store.syncTime = { syncTime }
            for _ in 0..<steps where original.memberCount == 1 {
                for number in 0..<12 { _ = nodes.submit(source, .set(value: [1], ttlMilliseconds: nil), key(number)) }
                nodes.run(for: .milliseconds(10))
            }
        }
        write(steps: 300, syncTime: .milliseconds(400))
        XCTAssertTrue(try replica(at: joiner).isComplete)
        XCTAssertEqual(original.memberCount, 1)
        write(steps: 120, syncTime: .milliseconds(100))
        XCTAssertEqual(original.memberCount, 2)
    }

    func test_logPins_ofTwoNodes_keepWhatTheSlowerOneNeeds() throws {
        let host = nodes.makeRing(1, inSmallPieces)[0]
        let (replicator, replica) = (try XCTUnwrap(host.node?.replicator), try replica(at: host))
        let (slow, fast) = (TestNodes.settings(2).member.node, TestNodes.settings(3).member.node)
        for node in [slow, fast] { replicator.supplier.renewPin(of: replica, for: node) }
        fill(10, at: host)
        replicator.supplier.movePin(of: replica, for: fast, to: replica.log.commit)
        fill(1, at: host)
        XCTAssertEqual(replica.log.count, 11)
        replicator.supplier.releasePin(of: replica, for: slow, at: replica.log.commit)
        fill(1, at: host)
        XCTAssertEqual(replica.log.count, 2)
        nodes.run(for: Supplier.pin)
        fill(1, at: host)
        XCTAssertEqual(replica.log.count, 0)
    }

    func test_expiry_ofThousandsInOneSlot_takesAFewTicks() throws {
        let host = nodes.makeRing(1)[0]
        let replica = try replica(at: host)
        // Twice, at other moments of the round over all slots.
        for _ in 0..<2 {
            fill(2_500, at: host, ttl: 1_300)
            nodes.run(for: .milliseconds(1_050))
            XCTAssertEqual(replica.keys, 2_500)
            nodes.run(for: .milliseconds(250))
            XCTAssertEqual(replica.keys, 0)
        }
    }

    func test_unsoundPrimary_handsOverUntilItIsMended() throws {
        let ring = nodes.makeRing(3, inSmallPieces)
        XCTAssertTrue(nodes.run(until: { self.nodes.areAtRest(ring) }))
        fill(300, at: ring[0])
        let primary = try XCTUnwrap(ring.first { (try? self.replica(at: $0))?.leadership != nil })
        let replica = try replica(at: primary)
        let epoch = replica.epoch
        primary.store.remove(key: key(299), in: slot)
        nodes.turn(primary) { $0.replicator.integrity.markCorrupt(replica, "has rotted") }
        guard case .written = nodes.ask(primary, .set(value: [2], ttlMilliseconds: nil), key(0)) else {
            return XCTFail("not written")
        }
        XCTAssertTrue(replica.isCorrupt)
        XCTAssertTrue(nodes.run(until: { !replica.isCorrupt }))
        XCTAssertEqual(replica.epoch, epoch + 1)
        XCTAssertTrue(nodes.run(until: { replica.leadership != nil }, within: .seconds(2)))
        XCTAssertEqual(primary.store.entry(in: slot, key: key(299))?.value, [1])
    }
}

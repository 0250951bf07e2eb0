import TorcAdmin
import TorcBase
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// A write that a member forwards is answered once that member and the leader have it.
final class ProvisionalResponseTests: XCTestCase {
    private func makeRing(count: Int = 3, _ change: (inout NodeSettings) -> Void = { _ in }) -> DatabaseRing {
        DatabaseRing(count: count) {
            $0.replicas = count
            change(&$0)
        }
    }

    /// The leader gets the request, and hears nothing after it.
    private func sendUnacknowledged(_ operation: DatabaseRing.Operation, in ring: DatabaseRing) -> () -> Outcome? {
        let leader = ring.leader
        let answer = ring.send(operation, to: ring.followers[0])[0]
        ring.nodes.run(until: { ring.replica(at: leader)?.log.pendingCount == 1 })
        ring.nodes.isSilenced = { $0 !== leader }
        ring.nodes.run(for: .milliseconds(200))
        return answer
    }

    func test_transactionOrScript_needsNoSecondMessageToTheLeader() {
        for isScript in [false, true] {
            let ring = makeRing()
            let operation = isScript ? ring.script("return redis.call('incr', 'k')") : ring.commands("incr k")
            XCTAssertEqual(DatabaseRing.text(of: sendUnacknowledged(operation, in: ring)()), ":1")
        }
    }

    func test_answeredWrite_isReadAtTheLeader_andOutlivesIt() {
        let ring = makeRing()
        XCTAssertNotNil(sendUnacknowledged(ring.commands("set k 1"), in: ring)())
        XCTAssertEqual(ring.replica(at: ring.leader)?.log.pendingCount, 1)
        let read = ring.send(ring.commands("get k; dbsize", isWrite: false))[0]
        ring.nodes.isSilenced = { _ in false }
        ring.nodes.closeLinks(of: ring.leader)
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: read)), "1 :1")
        let survivor = ring.followers[1]
        XCTAssertNotNil(sendUnacknowledged(ring.commands("set k 2"), in: ring)())
        ring.nodes.kill(ring.leader)
        ring.nodes.isSilenced = { _ in false }
        XCTAssertEqual(DatabaseRing.text(of: ring.ask(ring.commands("get k", isWrite: false), to: survivor)), "2")
    }

    func test_countsOfKeys_waitForTheAnsweredWrites() {
        let ring = makeRing()
        let (leader, member) = (ring.leader, ring.followers[0])
        ring.followers[1].store.syncTime = { .seconds(1) }
        var acknowledgement: PeerMessage?
        ring.nodes.intercept = {
            guard case .acknowledge = $0 else { return false }
            acknowledgement = $0
            return true
        }
        let answer = ring.send(ring.commands("set k 1"), to: member)[0]
        ring.nodes.run(until: { answer() != nil && acknowledgement != nil })
        var counts: [UInt64?] = []
        ring.nodes.turn(leader) {
            $0.service.provisional.afterCommits { _ in counts.append(ring.replica(at: leader)?.tally.keys) }
        }
        XCTAssertEqual(counts, [])
        ring.nodes.turn(leader) { $0.onMessage(acknowledgement ?? .keepAlive, from: member.id) }
        XCTAssertEqual(counts, [1])
    }

    func test_write_rightAfterAnAnsweredDeletion_mayUseTheFreedMemory() {
        let ring = makeRing()
        let (leader, member) = (ring.leader, ring.followers[0])
        XCTAssertEqual(ring.run("setrange k 20000 x"), ":20001")
        leader.node?.service.parameters.set(Parameter(.init(.maxmemory), 10_000))
        XCTAssertTrue(ring.nodes.run(until: { leader.node?.service.memory.isAnyDatabaseFull == true }))
        var held: [PeerMessage] = []
        ring.followers[1].store.syncTime = { .seconds(1) }
        ring.nodes.intercept = { message in
            guard case .acknowledge = message else { return false }
            held.append(message)
            return true
        }
        XCTAssertEqual(DatabaseRing.text(of: ring.ask(ring.commands("del k"), to: member)), ":1")
        let answer = ring.send(ring.commands("incr n"), to: member)[0]
        held += member.messages.filter { $0.1 == leader.id }.map(\.0)
        (member.messages, ring.nodes.intercept) = ([], { _ in false })
        // The acknowledgement and the next request arrive in one turn.
        ring.nodes.turn(leader) { node in for message in held { node.onMessage(message, from: member.id) } }
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: answer)), ":1")
    }

    func test_whileEitherDiskHasNotSynced_thereIsNoAnswer() {
        for isLeaderSlow in [false, true] {
            let ring = makeRing()
            (isLeaderSlow ? ring.leader : ring.followers[0]).store.syncTime = { .seconds(1) }
            XCTAssertNil(sendUnacknowledged(ring.commands("incr k"), in: ring)())
        }
    }

    func test_oneSlowDisk_delaysNoAnswer_ifTheOthersCommit() {
        for isLeaderSlow in [false, true] {
            let ring = makeRing()
            (isLeaderSlow ? ring.leader : ring.followers[0]).store.syncTime = { .seconds(1) }
            let answer = ring.send(ring.commands("incr k"), to: ring.followers[0])[0]
            ring.nodes.run(for: .milliseconds(80))
            XCTAssertEqual(DatabaseRing.text(of: answer()), ":1")
        }
    }

    func test_groupOfFive_waitsForTheCommit() {
        let ring = makeRing(count: 5)
        XCTAssertNil(sendUnacknowledged(ring.commands("incr k"), in: ring)())
    }

    func test_withKeyspaceEvents_theReplyWaitsForTheCommit() {
        let ring = makeRing()
        ring.leader.node?.service.keyEvents.onKeyEvent = { _ in }
        XCTAssertNil(sendUnacknowledged(ring.commands("incr k"), in: ring)())
    }

    /// A write is only in the log of a leader that dies. Its response reaches the member once the next epoch has committed other writes.
    private func releasesALateResponse(_ change: (inout NodeSettings) -> Void = { _ in }) throws -> Bool {
        let ring = makeRing(count: 3, change)
        let (leader, member) = (ring.leader, ring.followers[0])
        var late: PeerMessage?
        ring.nodes.intercept = { message in
            if case .provisional = message { late = message }
            if case .append = message { return true }
            return late != nil
        }
        let answer = ring.send(ring.commands("incr k"), to: member)[0]
        ring.nodes.run(until: { late != nil }, within: .seconds(1))
        ring.nodes.kill(leader)
        ring.nodes.intercept = { _ in false }
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: answer)), ":1")
        ring.nodes.run(for: .milliseconds(100))
        var isReleased = false
        member.node?.coordinator.provisional.onRelease = { _ in isReleased = true }
        let response = try XCTUnwrap(late)
        ring.nodes.turn(member) { $0.onMessage(response, from: leader.id) }
        return isReleased
    }

    func test_responseOfAnEarlierEpoch_isDropped() throws { XCTAssertFalse(try releasesALateResponse()) }

    #if DEFECTS
        func test_responseOfAnEarlierEpoch_withTheMutant_isReleased() throws {
            XCTAssertTrue(try releasesALateResponse { $0.replication.defect = .releaseInLaterEpochs })
        }

        func test_groupOfFive_withTheMutant_isAnsweredByTwo() {
            let ring = makeRing(count: 5) { $0.replication.defect = .releaseInLargeGroups }
            XCTAssertNotNil(sendUnacknowledged(ring.commands("incr k"), in: ring)())
        }
    #endif
}

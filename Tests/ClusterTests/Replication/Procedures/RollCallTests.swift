import TorcBase
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcServing

/// Blocked clients at a change of leader, on whole nodes in virtual time.
final class RollCallTests: XCTestCase {
    /// While the leader goes away, the waiter's node is slow, and all others push to a queue each and delete it.
    /// - Returns: how many of its waiters get nothing.
    private func starvedWaiters(at place: Int, in ring: DatabaseRing, isPlanned: Bool) -> Int {
        let slow = ring.followers[place]
        let pushers = ring.followers.filter { $0 !== slow }
        let answers = pushers.indices.map { ring.send(command("blpop q\($0) 0", in: ring), to: slow)[0] }
        ring.nodes.run(for: .milliseconds(100))
        XCTAssertEqual(ring.leader.node?.service.blockedClients.waiterCount, pushers.count)
        if isPlanned { ring.nodes.turn(ring.leader) { $0.stop() } } else { ring.nodes.kill(ring.leader) }
        ring.nodes.isDelayed = { $0 === slow }
        for (index, pusher) in pushers.enumerated() {
            ring.send(command("rpush q\(index) a", in: ring), command("del q\(index)", in: ring), to: pusher)
        }
        ring.nodes.run(for: .milliseconds(180))
        ring.nodes.isDelayed = { _ in false }
        ring.nodes.run(for: .seconds(2))
        return answers.count { !DatabaseRing.text(of: $0()).hasSuffix(" a") }
    }

    private func starvedWaiters(among count: Int, isPlanned: Bool, _ change: (inout NodeSettings) -> Void = { _ in }) -> Int {
        (0..<count - 1).map { starvedWaiters(at: $0, in: DatabaseRing(count: count, change), isPlanned: isPlanned) }.reduce(0, +)
    }

    private func command(_ text: String, in ring: DatabaseRing) -> TorcRequests.Operation {
        guard case .procedure(var procedure) = ring.commands(text) else { return .get }
        procedure.manner = .alone
        return .procedure(procedure)
    }

    func test_waiters_getTheirElements_aheadOfOtherNodesDeletions() {
        for isPlanned in [false, true] {
            for count in [3, 5] {
                XCTAssertEqual(starvedWaiters(among: count, isPlanned: isPlanned), 0, "\(count), \(isPlanned)")
            }
            #if DEFECTS
                XCTAssertGreaterThan(starvedWaiters(among: 5, isPlanned: isPlanned) { $0.replication.defect = .skipRollCall }, 0)
            #endif
        }
    }

    func test_waiter_whoseAttemptWasUnderWay_keepsItsPromise() {
        let ring = DatabaseRing(count: 5)
        let followers = ring.followers
        let answers = followers.enumerated().map { ring.send(command("blpop q\($0) 0", in: ring), to: $1)[0] }
        ring.nodes.run(for: .milliseconds(100))
        ring.nodes.intercept = { if case .request(let request) = $0 { request.isOfWokenClient } else { false } }
        for index in followers.indices {
            let pusher = followers[(index + 1) % followers.count]
            ring.send(command("rpush q\(index) a", in: ring), command("del q\(index)", in: ring), to: pusher)
        }
        ring.nodes.run(for: .milliseconds(100))
        ring.nodes.kill(ring.leader)
        ring.nodes.intercept = { _ in false }
        XCTAssertEqual(answers.map { DatabaseRing.text(of: ring.wait(for: $0)) }, followers.indices.map { "*2 q\($0) a" })
    }

    func test_silentNode_delaysTheLeader_onlyBriefly() {
        let ring = DatabaseRing()
        for host in ring.followers { ring.send(command("blpop q 0", in: ring), to: host) }
        ring.nodes.run(for: .milliseconds(100))
        ring.nodes.intercept = { if case .waiter(.registered) = $0 { true } else { false } }
        let survivors = ring.followers
        ring.nodes.kill(ring.leader)
        XCTAssertTrue(ring.nodes.run(until: { survivors.contains { ring.replica(at: $0)?.leadership != nil } }))
        let start = ring.nodes.now
        XCTAssertTrue(ring.nodes.run(until: { ring.replica(at: ring.leader)?.leadership?.isOpening == false }))
        XCTAssertTrue((.milliseconds(150) ... .milliseconds(300)).contains(ring.nodes.now.since(start)))
    }
}

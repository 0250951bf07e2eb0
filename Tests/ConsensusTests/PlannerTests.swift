import TorcBase
import TorcModel
import TorcTestSupport
import XCTest

@testable import TorcConsensus

final class PlannerTests: XCTestCase {
    private let nodes = (0..<7).map { Member.sample("n\($0)", disk: UInt64($0 + 1)) }
    private let wellStanding: Planner.Standing = [.isAlive, .mayCome, .isReady, .mayLead, .hasEverything]

    /// Where all are there a slot comes to its targets, one member at a time, and stays with them. Who does not lead may stand in any
    /// order.
    func test_steps_leadToTheTargets() {
        var random = Random(seed: 5)
        for _ in 0..<2_000 {
            let wanted = Array(nodes.shuffled(using: &random).prefix(.random(in: 1...4, using: &random)))
            var present = Array(nodes.shuffled(using: &random).prefix(.random(in: 1...4, using: &random)))
            let begin = present
            var steps = 0
            while let next = planner(present, wanted).successors(of: present, { _ in wellStanding }) {
                let (come, gone) = (next.count { !present.contains($0) }, present.count { !next.contains($0) })
                XCTAssertTrue(come <= 1 && gone <= 1 || present.count == 1, "\(begin) to \(wanted)")
                XCTAssertTrue(planner(present, wanted).mayFollow(next, present) { _ in wellStanding })
                present = next
                steps += 1
                guard steps < 20 else { return XCTFail("\(begin) does not come to \(wanted)") }
            }
            XCTAssertEqual(present[0], wanted[0], "\(begin) to \(wanted)")
            XCTAssertEqual(Set(present), Set(wanted), "\(begin) to \(wanted)")
        }
    }

    /// Whatever the others are like.
    func test_successor_leadsOnlyWhereItIsReady() {
        var random = Random(seed: 6)
        for _ in 0..<5_000 {
            let wanted = Array(nodes.shuffled(using: &random).prefix(3))
            let present = Array(nodes.shuffled(using: &random).prefix(.random(in: 1...4, using: &random)))
            var standings: [Member: Planner.Standing] = [:]
            for node in nodes { standings[node] = Planner.Standing(rawValue: .random(in: 0..<32, using: &random)) }
            guard let next = planner(present, wanted).successors(of: present, { standings[$0] ?? [] }) else { continue }
            XCTAssertTrue(next[0] == present[0] || standings[next[0]]?.contains(.mayLead) == true)
            for member in next where !present.contains(member) {
                XCTAssertTrue(standings[member]?.contains(.isReady) == true)
            }
        }
    }

    func test_memberThatIsAway_mayLagWhereAMajorityHasEverything() {
        let members = Array(nodes.prefix(3))
        let planner = planner(members, members)
        let next = [members[1], members[0], members[2]]
        XCTAssertTrue(planner.mayFollow(next, members) { $0 == members[1] ? wellStanding : [] })
        XCTAssertFalse(planner.mayFollow(next, members) { $0 == members[1] ? wellStanding : .isAlive }, "it is there, and lags")
        XCTAssertTrue(planner.mayFollow(members, members) { $0 == members[1] ? wellStanding : .isAlive }, "a renewal")
        XCTAssertFalse(planner.mayFollow(members, members) { _ in [] }, "no majority could open the slot")
        XCTAssertFalse(
            planner.mayFollow(members, [members[0], members[1]]) { $0 == members[1] ? wellStanding : [] }, "it would come")
    }

    private func planner(_ present: [Member], _ wanted: [Member]) -> Planner {
        Planner(me: present[0], isStopping: false, wanted: wanted)
    }
}

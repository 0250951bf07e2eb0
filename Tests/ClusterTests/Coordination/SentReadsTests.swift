import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// GETs that come from another node, while no member of their slot is heard.
final class SentReadsTests: XCTestCase {
    /// A ring of five, of whose slots each has three members; who is none of them asks the primary.
    /// - Returns: the answer that there is within half a second.
    private func answerWithoutAMembersWord(_ change: (inout NodeSettings) -> Void = { _ in }) throws -> Outcome? {
        let nodes = TestNodes()
        for number in 1...5 {
            var settings = TestNodes.settings(number)
            change(&settings)
            if let first = nodes.hosts.first { nodes.join(settings, through: first) } else { nodes.found(settings) }
        }
        XCTAssertTrue(nodes.run(until: { nodes.hosts.allSatisfy { $0.node?.phase == .ready } && nodes.areAtRest(nodes.hosts) }))
        let key = TestNodes.keys[0]
        XCTAssertNotNil(nodes.ask(nodes.hosts[0], .set(value: [1], ttlMilliseconds: nil), key))
        nodes.run(for: .seconds(1))
        let members = try XCTUnwrap(nodes.hosts[0].node?.replicator.configuration(of: Slot(key: key))?.members.map(\.node))
        let stranger = try XCTUnwrap(nodes.hosts.first { !members.contains($0.id) })
        nodes.isSilenced = { members.dropFirst().contains($0.id) }
        let token: UInt64 = 1_000_000
        nodes.turn(stranger) { _ in stranger.take([(key, nil)], token: token) }
        nodes.run(for: .milliseconds(500))
        return stranger.answers[token]
    }

    func test_getOfAStranger_waitsForAMember() throws { XCTAssertNil(try answerWithoutAMembersWord()) }

    #if DEFECTS
        func test_getOfAStranger_thatCountsAsAMember_isAnswered() throws {
            XCTAssertNotNil(try answerWithoutAMembersWord { $0.replication.defect = .confirmByAnybody })
        }
    #endif
}

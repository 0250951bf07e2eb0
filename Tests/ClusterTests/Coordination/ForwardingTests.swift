import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication

/// What a node sends on for its clients, in virtual time.
final class ForwardingTests: XCTestCase {
    private var nodes = TestNodes()
    private let key = TestNodes.keys[0]

    override func setUp() {
        nodes = TestNodes()
        _ = nodes.makeRing(3)
        nodes.run(for: .seconds(3))
    }

    override func tearDown() {
        for host in nodes.hosts {
            XCTAssertEqual(host.answeredTwice, [], "answered twice")
            XCTAssertEqual(host.node?.coordinator.requestsInFlight, 0)
        }
    }

    private func leads(_ host: TestHost) -> Bool { host.node?.replicator.replica(Slot(key: key)).leadership != nil }

    /// Who leads the slot, and another one.
    private func pair() throws -> (primary: TestHost, other: TestHost) {
        (try XCTUnwrap(nodes.hosts.first(where: leads)), try XCTUnwrap(nodes.hosts.first { !leads($0) }))
    }

    private enum Sent: Equatable { case together(Int), single(TorcRequests.Operation) }

    /// What `host` has sent and nobody has heard yet.
    private func requests(of host: TestHost) -> [Sent] {
        host.messages.compactMap {
            switch $0.message {
            case .requests(let run): .together(run.count)
            case .request(let request): .single(request.operation)
            default: nil
            }
        }
    }

    private func value(_ outcome: Outcome?) -> [UInt8]? { if case .found(let entry)? = outcome { entry.value } else { nil } }

    /// Of what one tick brings the last is timed: the call where it was sent on, the round where the slot is led.
    func test_callsAndRounds_areTimed_oneATick() throws {
        let (primary, other) = try pair()
        let times = { (host: TestHost) in host.node.map { ($0.coordinator.callTimes, $0.replicator.roundTimes) } }
        for round in 1...3 {
            nodes.run(for: .milliseconds(100))
            nodes.turn(other) { _ in other.take([(key, [1]), (key, [2]), (key, [3])], at: .all, token: UInt64(round) * 100) }
            XCTAssertTrue(nodes.run(until: { other.answers.count == round * 3 }, within: .seconds(1)))
            let (calls, none) = try XCTUnwrap(times(other))
            let (noCalls, rounds) = try XCTUnwrap(times(primary))
            XCTAssertEqual([calls.count, rounds.count], [UInt64(round), UInt64(round)])
            XCTAssertEqual([none.count, noCalls.count], [0, 0])
            // A call has the round within it, and the way there and back.
            XCTAssertGreaterThan(rounds.sum, 0)
            XCTAssertGreaterThan(calls.sum, rounds.sum)
        }
    }

    func test_whatATurnBringsForOneNode_isOneMessage_andSoAreTheAnswers() throws {
        let (primary, other) = try pair()
        _ = nodes.ask(primary, .set(value: [1], ttlMilliseconds: nil), key)
        nodes.run(for: .milliseconds(200))
        var answers: [Int] = []
        primary.onSend = { if case .responses(let run) = $0 { answers.append(run.count) } }
        nodes.turn(other) { _ in
            other.take([(key, nil), (key, nil)], token: 100)
            XCTAssertEqual(requests(of: other), [], "the turn may bring more")
            other.take([(key, nil)], token: 200)
        }
        XCTAssertEqual(requests(of: other), [.together(3)])
        XCTAssertTrue(nodes.run(until: { other.answers.count == 3 }, within: .milliseconds(200)))
        XCTAssertEqual([100, 101, 200].map { value(other.answers[$0]) }, [[1], [1], [1]])
        XCTAssertEqual(answers, [3])
    }

    func test_requestsOfOneSlot_keepTheirOrder_whateverFormTheyHave() throws {
        let (_, other) = try pair()
        nodes.turn(other) { node in
            other.take([(key, [1]), (key, [2])], token: 100)
            node.submit(.append([3]), key: key, consistency: .quorum, token: 102)
            other.take([(key, nil), (key, [4])], token: 103)
            node.submit(.append([5]), key: key, consistency: .quorum, token: 105)
            other.take([(key, nil)], token: 106)
        }
        XCTAssertEqual(
            requests(of: other), [.together(2), .single(.append([3])), .together(2), .single(.append([5])), .together(1)])
        XCTAssertTrue(nodes.run(until: { other.answers.count == 7 }, within: .milliseconds(200)))
        XCTAssertEqual([103, 106].map { value(other.answers[$0]) }, [[2, 3], [4, 5]])
    }

    func test_additions_areAnsweredWithWhatTheyCameTo() throws {
        let (_, other) = try pair()
        for number in 1...3 {
            guard case .written(_, _, .number(let sum))? = nodes.ask(other, .add(2), key) else { return XCTFail("no sum") }
            XCTAssertEqual(sum, Int64(2 * number))
        }
    }

    func test_linkBreaksUnderWay_theyAreSentAgain_andTakeEffectOnce() throws {
        let (primary, other) = try pair()
        _ = nodes.ask(primary, .set(value: [1], ttlMilliseconds: nil), key)
        // It has carried them out, and nobody hears of it.
        nodes.turn(other) { _ in other.take([(key, [2]), (key, nil), (key, [3]), (key, nil)], token: 100) }
        nodes.isSilenced = { $0 === primary }
        nodes.run(for: .milliseconds(50))
        XCTAssertTrue(other.answers.isEmpty)
        nodes.closeLinks(of: primary)
        nodes.isSilenced = { _ in false }
        XCTAssertTrue(nodes.run(until: { other.answers.count == 4 }, within: .seconds(2)))
        // Reads are read again.
        XCTAssertEqual([101, 103].map { value(other.answers[$0]) }, [[3], [3]])
        let versions = [UInt64(100), 102].compactMap { token -> Version? in
            if case .written(let version, _, _)? = other.answers[token] { version } else { nil }
        }
        XCTAssertEqual(versions.count, 2)
        XCTAssertEqual(versions[0].next(in: versions[0].epoch), versions[1])
    }

    /// What a member sends on says as much as its answer to a question would.
    func test_getThatAMemberSendsOn_needsNoQuestion_thatOfAnotherNodeDoes() throws {
        for isMember in [true, false] {
            nodes = TestNodes()
            _ = nodes.makeRing(4)
            nodes.run(for: .seconds(5))
            let primary = try XCTUnwrap(nodes.hosts.first(where: leads))
            let members = try XCTUnwrap(primary.node?.replicator.configuration(of: Slot(key: key))?.members.map(\.node))
            let other = try XCTUnwrap(nodes.hosts.first { $0 !== primary && members.contains($0.id) == isMember })
            _ = nodes.ask(primary, .set(value: [1], ttlMilliseconds: nil), key)
            nodes.run(for: .milliseconds(200))
            var questions = 0
            primary.onSend = { if case .confirmRequest = $0 { questions += 1 } }
            nodes.turn(other) { _ in other.take([(key, nil), (key, nil)], token: 100) }
            XCTAssertTrue(nodes.run(until: { other.answers.count == 2 }, within: .milliseconds(200)))
            XCTAssertEqual([100, 101].map { value(other.answers[$0]) }, [[1], [1]])
            XCTAssertEqual(questions == 0, isMember)
        }
    }
}

import TorcBase
import TorcModel
import TorcTestShards
import TorcTestSupport
import TorcWire
import XCTest

@testable import TorcConsensus

/// `Proposer` and `Acceptor` by themselves: whatever is lost, late or doubled, one successor is decided.
final class PaxosTests: XCTestCase {
    private enum Word {
        case prepare(Prepare)
        case promise(Promise, of: Member)
        case accept(Accept)
        case accepted(Accepted, by: Member)
        case rejection(Rejection)
    }

    private struct Voter {
        let member: Member
        let position: Version
        var acceptor = Acceptor()
        var proposer = Proposer()
    }

    /// The members of one slot, and what is on its way between them.
    private struct Council {
        let slot: Slot
        let configuration: Configuration
        var random: Random
        var voters: [Voter]
        var words: [(to: Int, word: Word)] = []
        var decided: [Configuration] = []

        init(of count: Int, slot: Slot, seed: UInt64) {
            self.slot = slot
            random = Random(seed: seed)
            let members = (1...count).map { Member.sample("n\($0)", disk: UInt64($0)) }
            configuration = Configuration(epoch: 1, members: members, base: .zero)
            var source = random
            voters = members.map { Voter(member: $0, position: Version(rawValue: .random(in: 0..<4, using: &source))) }
            random = source
        }

        mutating func run(steps: Int) {
            for _ in 0..<steps {
                if words.isEmpty || Int.random(in: 0..<12, using: &random) == 0 {
                    propose(Int.random(in: voters.indices, using: &random))
                } else {
                    deliver()
                }
            }
        }

        private mutating func propose(_ index: Int) {
            if voters[index].proposer.proposal != nil {
                voters[index].proposer.fail(now: .zero, patience: .milliseconds(300), using: &random)
            }
            let ballot = voters[index].proposer.begin(
                configuration.members.shuffled(using: &random), after: configuration, lost: [],
                quorum: Quorum(of: configuration, lost: []), by: voters[index].member,
                above: voters[index].acceptor.promised, now: .zero)
            for other in voters.indices { words.append((other, .prepare(Prepare(shard: slot.shard, epoch: 1, ballot: ballot)))) }
        }

        /// Any of those that are on their way, which may be lost, or come once more.
        private mutating func deliver() {
            let place = Int.random(in: words.indices, using: &random)
            let (index, word) = words[place]
            if Int.random(in: 0..<4, using: &random) > 0 { words.remove(at: place) }
            if Int.random(in: 0..<10, using: &random) > 0 { take(word, at: index) }
        }

        private mutating func take(_ word: Word, at index: Int) {
            let me = voters[index].member
            switch word {
            case .prepare(let prepare):
                guard !hasRejected(prepare.ballot, at: index) else { return }
                voters[index].acceptor.promise(prepare.ballot)
                let promise = Promise(
                    shard: slot.shard, epoch: 1, ballot: prepare.ballot, position: voters[index].position,
                    accepted: voters[index].acceptor.accepted)
                send(.promise(promise, of: me), to: prepare.ballot.proposer)
            case .promise(let promise, let member):
                guard let promises = voters[index].proposer.onPromise(promise, from: member), let furthest = promises.furthest(),
                    let proposal = voters[index].proposer.proposal
                else { return }
                let value = promises.bound ?? Configuration(epoch: 2, members: proposal.members, base: furthest.position)
                voters[index].proposer.propose(value)
                for member in configuration.members {
                    let accept = Accept(
                        shard: slot.shard, epoch: 1, ballot: promise.ballot, value: value, holder: furthest.holder)
                    send(.accept(accept), to: member)
                }
            case .accept(let accept):
                guard !hasRejected(accept.ballot, at: index) else { return }
                voters[index].acceptor.promise(accept.ballot)
                voters[index].acceptor.accept(Acceptance(ballot: accept.ballot, value: accept.value))
                let accepted = Accepted(shard: slot.shard, epoch: 1, ballot: accept.ballot)
                send(.accepted(accepted, by: me), to: accept.ballot.proposer)
            case .accepted(let accepted, let member):
                if let value = voters[index].proposer.onAccepted(accepted, from: member)?.decided { decided.append(value) }
            case .rejection(let rejection): _ = voters[index].proposer.onRejection(rejection)
            }
        }

        private mutating func hasRejected(_ ballot: Ballot, at index: Int) -> Bool {
            guard let promised = voters[index].acceptor.objection(to: ballot) else { return false }
            send(.rejection(Rejection(shard: slot.shard, epoch: 1, ballot: ballot, promised: promised)), to: ballot.proposer)
            return true
        }

        private mutating func send(_ word: Word, to member: Member) {
            if let index = configuration.members.firstIndex(of: member) { words.append((index, word)) }
        }
    }

    func test_members_decideOneSuccessor() throws {
        let slot = try XCTUnwrap(Slot(7))
        var decisions = 0
        for seed in 0..<400 {
            var council = Council(of: 2 + seed % 4, slot: slot, seed: UInt64(seed))
            council.run(steps: 400)
            XCTAssertLessThanOrEqual(Set(council.decided).count, 1, "seed \(seed)")
            decisions += council.decided.isEmpty ? 0 : 1
        }
        XCTAssertGreaterThan(decisions, 200)
    }

    func test_promises_bindToWhatWasAcceptedLast_andHoldTheLongestLog() throws {
        let slot = try XCTUnwrap(Slot(7))
        let members = Council(of: 3, slot: slot, seed: 1).configuration.members
        let values = members.map { Configuration(epoch: 2, members: [$0], base: .zero) }
        for (first, second) in [(0, 1), (1, 0)] {
            var promises = Promises(of: members)
            for (index, round) in [(first, UInt32(1)), (second, 2)] {
                let accepted = Acceptance(ballot: Ballot(round: round, proposer: members[2]), value: values[index])
                let promise = Promise(
                    shard: slot.shard, epoch: 1, ballot: Ballot(round: 3, proposer: members[2]),
                    position: Version(rawValue: UInt64(9 - round)), accepted: accepted)
                promises.add(promise, of: members[index])
            }
            XCTAssertEqual(promises.bound, values[second])
            XCTAssertEqual(promises.furthest()?.holder, members[first])
            XCTAssertEqual(promises.promisers, Array(members[..<2]))
        }
    }

    func test_primarysOwnBallot_needsNoPromises() throws {
        let slot = try XCTUnwrap(Slot(7))
        let council = Council(of: 3, slot: slot, seed: 1)
        let (members, quorum) = (council.configuration.members, Quorum(of: council.configuration, lost: []))
        let value = Configuration(epoch: 2, members: members, base: .zero)
        var proposer = Proposer()
        let ballot = proposer.begin(value, quorum: quorum, byLeader: members[0], now: .zero)
        XCTAssertNil(Acceptor().objection(to: ballot))
        let accepted = Accepted(shard: slot.shard, epoch: 1, ballot: ballot)
        XCTAssertNil(proposer.onAccepted(accepted, from: members[0])?.decided)
        XCTAssertNil(proposer.onAccepted(accepted, from: members[0]), "it has said so before")
        XCTAssertEqual(proposer.onAccepted(accepted, from: members[1])?.decided, value)
    }

    func test_repair_needsAllThatAreLeft() throws {
        let slot = try XCTUnwrap(Slot(7))
        let configuration = Council(of: 5, slot: slot, seed: 1).configuration
        let members = configuration.members
        let quorum = Quorum(of: configuration, lost: Array(members[..<3]))
        XCTAssertFalse(quorum.isReached(by: Array(members[..<4])))
        XCTAssertTrue(quorum.isReached(by: Array(members[3...])))
    }
}

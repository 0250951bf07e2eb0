import TorcBase
import TorcModel
import TorcProcedures
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// Parallel commits across two wide shards, step by step, on five whole nodes in virtual time.
final class ParallelCommitTests: XCTestCase {
    private var ring = ParallelCommitTests.makeRing { _ in }
    private let attempt = RequestID(origin: 9, number: 1)
    private let keys = ["{db1}a", "{db2}b"]

    private static func makeRing(_ change: (inout NodeSettings) -> Void) -> DatabaseRing {
        DatabaseRing(count: 5) {
            $0.layout = .auto
            change(&$0)
        }
    }

    private func replica(of key: String) -> Replica { ring.followers[0].node!.replicator.replica(Slot(key: Array(key.utf8))) }
    private var anchors: [Slot] { keys.map { replica(of: $0).firstSlot } }

    private func procedure(_ text: String, isWrite: Bool = true) -> Procedure {
        guard case .procedure(var procedure) = ring.commands(text, in: .zero, isWrite: isWrite) else { preconditionFailure() }
        procedure.spansSlots = true
        return procedure
    }

    private func run(_ text: String, isWrite: Bool = true) -> String {
        DatabaseRing.text(of: ring.ask(.procedure(procedure(text, isWrite: isWrite)), to: ring.followers[0]))
    }

    private func ask(_ step: BundleStep, of key: String) -> Outcome? {
        var outcome: Outcome?
        let anchor = replica(of: key).firstSlot
        ring.nodes.turn(ring.followers[0]) { $0.coordinator.ask(.crossSlot(.bundle(step)), of: [], in: anchor) { outcome = $0 } }
        return ring.wait { outcome }
    }

    private func part(_ text: String, on key: String, epoch: Epoch? = nil, number: UInt64 = 1) -> BundleStep.Part {
        let id = TransactionID(startedAt: Timestamp(milliseconds: number), request: RequestID(origin: 9, number: number))
        var part = BundleStep.Part(of: id, in: epoch ?? replica(of: key).epoch)
        part.commands = CommandBundle(procedure(text))!.commands
        return part
    }

    @discardableResult
    private func prepare(_ key: String, epoch: Epoch? = nil, number: UInt64 = 1) -> Outcome? {
        let cut = ring.nodes.hosts.compactMap { $0.node?.service.latestCut }.max()!
        return ask(.prepare(part("incr \(key)", on: key, epoch: epoch, number: number), participants: anchors, cut: cut), of: key)
    }

    private var values: String { run("mget {db1}a {db2}b", isWrite: false) }
    private var areVotesGone: Bool {
        ring.nodes.run(until: { self.ring.nodes.hosts.allSatisfy { $0.node?.service.votes.isEmpty != false } })
    }

    override func setUp() { XCTAssertNotEqual(anchors[0], anchors[1]) }

    func test_run_thatIsSentTwice_doesNotWaitForItself() {
        let (key, anchor) = (keys[0], anchors[0])
        XCTAssertNotNil(RunAnswer(ask(.run(part("incr \(key)", on: key), isShared: false), of: key) ?? .notFound))
        let step = BundleStep.run(part("incr \(key)", on: key, number: 2), isShared: false)
        var answerCount = 0
        ring.nodes.turn(ring.followers[0]) { node in
            for _ in 0..<2 { node.coordinator.ask(.crossSlot(.bundle(step)), of: [], in: anchor) { _ in answerCount += 1 } }
        }
        ring.nodes.run(for: .milliseconds(100))
        XCTAssertEqual(answerCount, 0)
        _ = ask(.release(attempt), of: key)
        XCTAssertTrue(ring.nodes.run(until: { answerCount == 2 }, within: .milliseconds(200)))
    }

    func test_transaction_isAnsweredWhileItsVotesAreStillPrepared() {
        XCTAssertEqual(run("mset {db1}a 0 {db2}b 0"), "+OK")
        XCTAssertTrue(areVotesGone)
        let before = ring.replica(at: ring.leader)!.log.position
        let outcome = ring.ask(
            .procedure(procedure("mset {db1}a 1 {db2}b 2; incr {db1}a; mget {db2}b {db1}a")), to: ring.followers[0])
        XCTAssertEqual(DatabaseRing.text(of: outcome), "+OK :2 *2 2 2")
        guard case .written(let version, _, _) = outcome else { return XCTFail("not written") }
        XCTAssertEqual(version.sequence, before.sequence + 1, "the answer names the vote, not the commit")
        XCTAssertTrue(areVotesGone)
        XCTAssertEqual(values, "*2 2 2")
    }

    func test_votesOfAllParticipants_commitWithoutTheirCoordinator_andSurviveTheirLeader() {
        for key in keys { XCTAssertEqual(DatabaseRing.text(of: prepare(key)), ":1") }
        ring.nodes.kill(ring.leader)
        XCTAssertEqual(values, "*2 1 1")
        XCTAssertTrue(areVotesGone)
    }

    func test_flush_hidesTheKeysOfAllShards_andKeepsLaterOnes() {
        let pairs = (0..<2_000).map { "{db\($0 % 2 + 1)}k\($0) 1" }.joined(separator: " ")
        XCTAssertEqual([run("mset {db1}a 1 {db2}b 1 " + pairs), ring.run("set other 1")], ["+OK", "+OK"])
        XCTAssertEqual([run("flushdb"), run("incr {db1}a; incr {db2}k7")], ["+OK", ":1 :1"])
        XCTAssertEqual([values, run("dbsize", isWrite: false), ring.run("get other")], ["*2 1 $-1", ":2", "1"])
        XCTAssertEqual([run("flushall"), run("dbsize", isWrite: false), ring.run("dbsize")], ["+OK", ":0", ":0"])
        XCTAssertTrue(
            ring.nodes.run(until: { self.ring.nodes.hosts.allSatisfy { $0.node?.service.keyspace.flushing.isEmpty == true } }))
    }

    func test_votesForAFlush_commitWithoutTheirCoordinator_andSurviveTheirLeader() {
        XCTAssertEqual(run("mset {db1}a 1 {db2}b 1"), "+OK")
        for key in keys {
            var flush = part("get \(key)", on: key)
            (flush.commands, flush.flush) = (CommandList(), .databaseZero)
            XCTAssertNotNil(ask(.run(flush, isShared: false), of: key).flatMap(RunAnswer.init))
            let cut = ring.nodes.hosts.compactMap { $0.node?.service.latestCut }.max()!
            guard case .written? = ask(.prepare(flush, participants: anchors, cut: cut), of: key) else { return XCTFail(key) }
        }
        ring.nodes.kill(ring.leader)
        XCTAssertEqual(run("incr {db1}a; incr {db2}b"), ":1 :1")
        XCTAssertTrue(areVotesGone)
        XCTAssertEqual(values, "*2 1 1")
    }

    /// Its own node refuses each vote within the turn.
    func test_transaction_atALeaderThatCannotCommit_pausesBetweenItsAttempts() throws {
        let (leader, followers) = (ring.leader, ring.followers)
        ring.nodes.isSilenced = { host in followers.contains { $0 === host } }
        ring.send(ring.commands("set {db1}x 1", in: .zero))
        ring.nodes.run(for: .milliseconds(150))
        let outcome = ring.send(.procedure(procedure("incr {db1}a")))[0]
        ring.nodes.run(for: .milliseconds(150))
        XCTAssertTrue((4...25).contains(try XCTUnwrap(leader.node).coordinator.crossSlot.counts.retries))
        XCTAssertEqual(ring.wait(for: outcome), .busy("other transactions kept taking the slots of this one"))
    }

    /// Every attempt of a transaction is answered as if an older one held its keys, for so many request timeouts.
    private func outcome(afterLosingFor timeouts: Int) throws -> Outcome? {
        let host = try XCTUnwrap(
            ring.nodes.hosts.first { host in anchors.allSatisfy { host.node?.replicator.replica($0).leadership == nil } })
        var numbers: [UInt64] = []
        ring.nodes.intercept = { message in
            guard case .request(let request) = message, case .crossSlot(.bundle(let step)) = request.operation else {
                return false
            }
            switch step {
            case .prepare, .run: numbers.append(request.number)
            default: return false
            }
            return true
        }
        let outcome = ring.send(.procedure(procedure("incr {db1}a; incr {db2}b")), to: host)[0]
        let end = try ring.nodes.now + XCTUnwrap(host.node).replicator.settings.requestTimeout * timeouts
        while ring.nodes.now < end {
            ring.nodes.run(for: .milliseconds(10))
            ring.nodes.turn(host) { node in
                while let number = numbers.popLast() {
                    node.coordinator.onResponse(.init(number: number, result: .outcome(.refused(.interrupted))), from: host.id)
                }
            }
        }
        ring.nodes.intercept = { _ in false }
        return ring.wait(for: outcome)
    }

    func test_transaction_thatKeepsLosingConflicts_isTriedAgainForSixteenTimeouts() throws {
        XCTAssertEqual(DatabaseRing.text(of: try outcome(afterLosingFor: 15)), ":1 :1")
        XCTAssertEqual(try outcome(afterLosingFor: 17), .busy("other transactions kept taking the keys of this one"))
        XCTAssertEqual(values, "*2 1 1")
    }

    private func voteAfterTheAbort() -> Outcome? {
        prepare(keys[0])
        XCTAssertEqual(values, "*2 $-1 $-1")
        return prepare(keys[1])
    }

    func test_missingVote_abortsTheOthers_andIsRefusedWhenItComes() {
        XCTAssertEqual(voteAfterTheAbort(), .refused(.interrupted))
        #if DEFECTS
            ring = Self.makeRing { $0.replication.defect = .prepareWhenRevoked }
            XCTAssertEqual(DatabaseRing.text(of: voteAfterTheAbort()), ":1")
        #endif
    }

    func test_committedVote_staysUntilTheOthersHaveCommitted() {
        for key in keys { prepare(key) }
        _ = ask(.commit(attempt, forgetting: []), of: keys[0])
        XCTAssertEqual(ask(.inquire(attempt), of: keys[0]), .answer(.count(BundleStep.Standing.committed.rawValue)))
        XCTAssertEqual(values, "*2 1 1")
    }

    private func voteAtTheNextLeader() -> Outcome? {
        let epoch = replica(of: keys[0]).epoch
        XCTAssertEqual(ask(.inquire(attempt), of: keys[0]), .answer(.count(BundleStep.Standing.absent.rawValue)))
        ring.nodes.kill(ring.leader)
        XCTAssertEqual(values, "*2 $-1 $-1")
        return prepare(keys[0], epoch: epoch)
    }

    func test_vote_thatWasReportedAbsent_isRefusedByTheNextLeader() {
        XCTAssertEqual(voteAtTheNextLeader(), .refused(.interrupted))
        #if DEFECTS
            ring = Self.makeRing { $0.replication.defect = .prepareInAnyEpoch }
            XCTAssertEqual(DatabaseRing.text(of: voteAtTheNextLeader()), ":1")
        #endif
    }

    func test_revocation_ofOneAttempt_sparesTheEarlierOnes() {
        _ = ask(.abort(RequestID(origin: 9, number: 2)), of: keys[0])
        XCTAssertEqual(DatabaseRing.text(of: prepare(keys[0])), ":1")
    }

    func test_prepare_waitsForNoKey_andStaysRefused() {
        prepare(keys[0])
        XCTAssertEqual(prepare(keys[0], number: 2), .refused(.interrupted))
        _ = ask(.abort(attempt), of: keys[0])
        XCTAssertEqual(prepare(keys[0], number: 2), .refused(.interrupted))
        XCTAssertEqual(DatabaseRing.text(of: prepare(keys[0], number: 3)), ":1")
    }

    func test_read_thatAnOlderWriteHasWounded_isNotValidated() {
        XCTAssertNotNil(
            ask(.run(part("get {db1}a", on: keys[0], number: 5), isShared: true), of: keys[0]).flatMap(RunAnswer.init))
        XCTAssertEqual(DatabaseRing.text(of: prepare(keys[0])), ":1")
        XCTAssertEqual(ask(.validate(RequestID(origin: 9, number: 5)), of: keys[0]), .refused(.interrupted))
    }

    func test_shard_withAPreparedVote_keepsItsShape() {
        let (service, replica) = (ring.leader.node!.service, ring.replica(at: ring.leader)!)
        prepare(keys[0])
        XCTAssertFalse(service.mayReshape(replica))
        _ = ask(.commit(attempt, forgetting: []), of: keys[0])
        XCTAssertTrue(service.mayReshape(replica))
        #if DEFECTS
            ring = Self.makeRing { $0.replication.defect = .reshapePastVotes }
            prepare(keys[0])
            XCTAssertEqual(ring.leader.node?.service.mayReshape(ring.replica(at: ring.leader)!), true)
        #endif
    }

    func test_commandThatNeedsAnotherSlot_fetchesItsKeys_andVotes() {
        XCTAssertEqual(run("set {db1}a 1; rename {db1}a {db2}b; incr {db2}b"), "+OK +OK :2")
        XCTAssertEqual(ring.leader.node?.service.votes.isEmpty, false)
        XCTAssertTrue(areVotesGone)
        XCTAssertEqual(values, "*2 $-1 2")
    }
}

import TorcInterface
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// Where the commands of a transaction run on a split ring, and how it is committed.
final class CommitRouteTests: XCTestCase {
    private static let keys = (0..<40).map { "k\($0)" }
    private var ring = SplitRing(keys: keys)
    private var apart: [String] { ring.choose(from: Self.keys, areTogether: false) }
    private var together: [String] { ring.choose(from: Self.keys, areTogether: true) }

    func test_commandOnSeveralSlotsOfOneShard_fetchesNothingAndLogsOneEntry() {
        let (a, b) = (together[0], together[1])
        ring.run("rpush \(a) x y")
        ring.ring.nodes.run(for: .seconds(1))
        let (runs, position) = (ring.counts.runs, ring.replica(of: a).log.position)
        XCTAssertEqual(ring.run("lmove \(a) \(b) left right; rename \(a) \(together[2])"), "x +OK")
        XCTAssertEqual(ring.run("exists \(a); sintercard 2 \(a) \(together[3]); llen \(b)", isWrite: false), ":0 :0 :1")
        XCTAssertEqual([ring.counts.runs, ring.replica(of: a).log.position.sequence], [runs, position.sequence + 1])
    }

    private func outcomeOfABrokenWatch() -> Outcome? {
        let (a, b, watched) = (together[0], together[1], together[2])
        var transaction = ring.transaction("incr \(a); incr \(b)")
        transaction.expectations = [KeyedWrite(key: Array(watched.utf8), write: Write(.read, if: .absent, for: .kept))]
        transaction.watchedAt = [ring.replica(of: watched).log.position]
        XCTAssertEqual(DatabaseRing.text(of: ring.run(transaction, from: a)), ":1 :1")
        XCTAssertEqual(ring.counts.runs, 0, "its commands ran at their leader")
        ring.run("set \(watched) 1")
        return ring.run(transaction, from: a)
    }

    func test_watch_withinOneShard_isCheckedAtItsLeader() {
        guard case .aborted = outcomeOfABrokenWatch() else { return XCTFail("it was carried out") }
        #if DEFECTS
            ring = SplitRing(keys: Self.keys) { $0.replication.defect = .ignoreWatchesOfParts }
            XCTAssertEqual(DatabaseRing.text(of: outcomeOfABrokenWatch()), ":2 :2")
        #endif
    }

    func test_smallOperand_isLookedUpAtTheLeaderOfALargeOne() {
        let (few, set, sorted) = (apart[0], apart[1], apart[2])
        let members = (0..<40_000).map { "member-of-a-large-set-\($0)" }
        let wanted = stride(from: 0, to: members.count, by: 50).map { members[$0] }
        ring.fill("sadd \(few) none " + wanted.joined(separator: " "))
        ring.fill("sadd \(set) " + members.joined(separator: " "))
        ring.fill("zadd \(sorted) " + members.enumerated().map { "\($0) \($1)" }.joined(separator: " "))
        let cases = [
            ("sintercard 2 \(few) \(set)", ":800"), ("sdiff \(few) \(set)", "*1 none"),
            ("zinterstore \(together[1]) 3 \(few) \(set) \(sorted); zscore \(together[1]) \(wanted[799])", ":800 39952"),
        ]
        for (text, reply) in cases {
            XCTAssertLessThan(ring.bytes { XCTAssertEqual(ring.run(text, from: few), reply) }, 400_000, text)
        }
        // The leader does not have the transaction's own changes.
        XCTAssertEqual(ring.run("srem \(set) \(wanted[3]); sdiff \(few) \(set); sadd \(set) none").count { $0 == " " }, 4)
        let rescored = "zadd \(sorted) 151 \(wanted[3]); zinterstore \(few) 2 \(few) \(sorted); zscore \(few) \(wanted[3])"
        XCTAssertEqual(ring.run(rescored), ":0 :800 152")
    }

    func test_bundleWithinOneShard_needsNoSecondMessageToItsLeader() throws {
        let me = ring.host.id
        let groups = Dictionary(grouping: Self.keys) { ring.replica(of: $0).shard }.sorted { $0.key < $1.key }.map(\.value)
        let keys = try XCTUnwrap(
            groups.first {
                $0.count > 1 && ring.replica(of: $0[0]).configuration?.members.dropFirst().contains { $0.node == me } == true
            })
        let replica = ring.replica(of: keys[0])
        let transaction = ring.transaction("incr \(keys[0]); incr \(keys[1])")
        let answer = ring.ring.send(.procedure(transaction), in: SplitRing.slot(keys[0]), to: ring.host)[0]
        XCTAssertTrue(ring.ring.nodes.run(until: { replica.log.pendingCount == 1 }))
        ring.ring.nodes.isSilenced = { $0.id != replica.primary?.node }
        ring.ring.nodes.run(for: .milliseconds(200))
        XCTAssertEqual(DatabaseRing.text(of: answer()), ":1 :1")
        XCTAssertEqual(replica.log.pendingCount, 1)
    }

    func test_localBundles_ofOneTurn_takeOneEntryInEachShard_andWaitForNoOther() {
        let groups = Dictionary(grouping: Self.keys) { ring.replica(of: $0).shard }.values.filter { $0.count > 1 }
        let positions = groups.map { ring.replica(of: $0[0]).log.position.sequence }
        let texts = groups.flatMap { Array(repeating: "incr \($0[0]); incr \($0[1])", count: 3) }
        ring.ring.nodes.turn(ring.host) { node in
            for (token, text) in zip(UInt64(1)..., texts) {
                let slot = SplitRing.slot(String(text.dropFirst(5).prefix { $0 != ";" }))
                node.coordinator.submit(
                    .procedure(ring.transaction(text)), key: [], slot: slot, consistency: .quorum, token: token)
            }
        }
        ring.ring.nodes.run(for: .seconds(1))
        XCTAssertGreaterThan(groups.count, 1)
        XCTAssertEqual(groups.map { ring.replica(of: $0[0]).log.position.sequence }, positions.map { $0 + 1 })
        XCTAssertEqual(DatabaseRing.text(of: ring.host.answers[3]), ":3 :3")
    }

    func test_largeTransaction_takesSeveralVotesInAShard() {
        ring = SplitRing(keys: Self.keys) { $0.serving.voteChangesMax = 2 }
        let pairs = Self.keys.map { "\($0) \($0)" }.joined(separator: " ")
        for (command, reply) in [("msetnx", ":1"), ("mset", "+OK")] {
            let position = ring.replica(of: together[0]).log.position
            XCTAssertEqual(ring.run("\(command) \(pairs)"), reply)
            XCTAssertEqual(
                ring.run("mget " + Self.keys.joined(separator: " "), isWrite: false), (["*40"] + Self.keys).joined(separator: " ")
            )
            XCTAssertGreaterThanOrEqual(
                Int(ring.replica(of: together[0]).log.position.sequence - position.sequence), together.count / 2)
        }
        XCTAssertEqual(ring.run("del " + Self.keys.joined(separator: " ")), ":40")
    }

    func test_transaction_atAll_isAnsweredOnlyOnceEveryMemberHasItsEffects() throws {
        let (a, b) = (apart[0], apart[1])
        let members = try XCTUnwrap(ring.replica(of: b).configuration).members.map(\.node)
        let leaders = [a, b].map { ring.replica(of: $0).primary?.node } + [ring.host.id]
        let silent = try XCTUnwrap(members.first { !leaders.contains($0) })
        for (text, reply) in [("mset \(a) 1 \(b) 1", "+OK"), ("copy \(a) \(b) replace; incr \(a)", ":1 :2")] {
            XCTAssertEqual(DatabaseRing.text(of: ring.run(ring.transaction(text), from: a, at: .all)), reply)
        }
        ring.ring.nodes.isSilenced = { $0.id == silent }
        guard case .unknown = ring.run(ring.transaction("mset \(a) 5 \(b) 5"), from: a, at: .all) else {
            return XCTFail("no doubt")
        }
        XCTAssertEqual(ring.run("mget \(a) \(b)", isWrite: false), "*2 5 5")
        for isRetry in [false, true] {
            let (host, token) = (ring.host, UInt64(isRetry ? 2 : 1))
            let name = ClientRequest(id: RequestID(origin: RequestID.originOfClient(7), number: 1), isRetry: isRetry)
            let operation = TorcRequests.Operation.procedure(ring.transaction("incr \(a); incr \(b)"))
            ring.ring.nodes.turn(host) {
                $0.coordinator.submit(operation, key: [], slot: SplitRing.slot(a), consistency: .all, token: token, request: name)
            }
            guard case .unknown = ring.ring.wait(for: { host.answers[token] }) else {
                return XCTFail("no doubt, retry: \(isRetry)")
            }
        }
        XCTAssertEqual(ring.run("mget \(a) \(b)", isWrite: false), "*2 6 6")
    }

    func test_batch_thatIsSentAgain_hasItsFirstAnswer_andTheVersionOfItsFirstKey() {
        let keys = apart.prefix(3).map { Array($0.utf8) }
        let batch = TorcRequests.Operation.batch(keys.map { KeyedWrite(key: $0, write: Write(.add(1), for: .kept)) })
        func submit(at index: Int, number: UInt64?, isRetry: Bool = false) -> Outcome? {
            let (host, token) = (ring.ring.nodes.hosts[index], UInt64(index + 1))
            let name = number.map {
                ClientRequest(id: RequestID(origin: RequestID.originOfClient(7), number: $0), isRetry: isRetry)
            }
            ring.ring.nodes.turn(host) {
                $0.coordinator.submit(batch, key: keys[0], consistency: .quorum, token: token, request: name)
            }
            return ring.ring.wait { host.answers[token] }
        }
        func checkVersion(of outcome: Outcome?) {
            guard case .batch(let version, _, _) = outcome,
                case .found(let entry) = ring.ring.ask(.get, key: keys[0], in: Slot(key: keys[0]))
            else { return XCTFail(String(describing: outcome)) }
            XCTAssertEqual(version, entry.version)
        }
        let first = submit(at: 0, number: 1)
        checkVersion(of: first)
        XCTAssertEqual(submit(at: 1, number: 1, isRetry: true), first)
        checkVersion(of: submit(at: 2, number: nil))
        XCTAssertEqual(ring.run("mget " + apart.prefix(3).joined(separator: " "), isWrite: false), "*3 2 2 2")
    }
}

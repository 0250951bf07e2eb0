import TorcBase
import TorcProtocol
import TorcRequests
import TorcWire
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// The writes that one coordinator gathers in a turn share a log entry.
final class SharedWriteTests: XCTestCase {
    private var token: UInt64 = 5_000

    /// Submits the commands in one turn, as a Redis pipeline comes. SET and GET in capitals take their short routes.
    private func send(
        _ text: String, to host: TestHost, in ring: DatabaseRing, showsVersions: Bool = false, isOneConnection: Bool = true
    ) -> () -> String? {
        var tokens: [UInt64] = []
        ring.nodes.turn(host) { node in
            for line in text.split(separator: ";") {
                tokens.append(token)
                submit(line.split(separator: " ").map(String.init), at: node, host, in: ring, showsVersions)
                token += isOneConnection ? 1 : 1 << 48
            }
        }
        return {
            let outcomes = tokens.compactMap { host.answers[$0] }
            return outcomes.count == tokens.count ? outcomes.map(Self.text).joined(separator: " ") : nil
        }
    }

    /// `&` separates the commands of a transaction.
    private func submit(_ words: [String], at node: RingNode, _ host: TestHost, in ring: DatabaseRing, _ showsVersion: Bool) {
        var resp = RESPWriter(.two)
        for command in words.split(separator: "&") { resp.bulks(command.map { Array($0.utf8) }) }
        let bytes = words[0] == "SET" ? Array(words[2].utf8) : resp.output.bytes
        ring.name(words.count > 1 ? words[1] : "").withUnsafeBytes { key in
            bytes.withUnsafeBytes { bytes in
                let command = CommandView(
                    bytes, script: nil, in: DatabaseRing.one, words.contains("&") ? [.writes, .transaction] : .writes)
                let kind: RequestView.Kind = words[0] == "SET" ? .set(bytes) : words[0] == "GET" ? .get : .command(command)
                let view = RequestView(kind, slot: DatabaseRing.slot, key: key, consistency: .quorum, showsVersion: showsVersion)
                _ = [view].withUnsafeBufferPointer {
                    node.coordinator.submitInPlace($0, token: token) { _, reception in
                        if case .unconfirmed(let answer) = reception {
                            host.complete(token, with: Outcome(answer), servedBy: host.id)
                        }
                        return true
                    }
                }
            }
        }
    }

    private static func text(of outcome: Outcome) -> String {
        switch outcome {
        case .found(let entry): String(decoding: entry.value, as: UTF8.self)
        case .notFound: "nil"
        case .written(_, _, .none): "+OK"
        default: DatabaseRing.text(of: outcome)
        }
    }

    /// The replies, and how many entries the log has gained.
    private func run(
        _ text: String, at host: TestHost, in ring: DatabaseRing, showsVersions: Bool = false
    ) -> (replies: String?, entries: UInt64) {
        let position = { ring.replica(at: ring.leader)?.log.position.sequence ?? 0 }
        let before = position()
        let replies = send(text, to: host, in: ring, showsVersions: showsVersions)
        ring.nodes.run(until: { replies() != nil })
        ring.nodes.run(for: .milliseconds(50))
        return (replies(), position() - before)
    }

    func test_pipeline_atAnyMember_isOneEntry() {
        let ring = DatabaseRing()
        for host in [ring.leader, ring.followers[0]] {
            ring.run("del n k list")
            let result = run("incr n; SET k 5; incr k; lpush k x; rpush list a b; lpop list; incr n", at: host, in: ring)
            XCTAssertEqual(
                result.replies, ":1 +OK :6 -WRONGTYPE Operation against a key holding the wrong kind of value :2 a :2")
            XCTAssertEqual(result.entries, 1)
            XCTAssertEqual(ring.run("mget n k; lrange list 0 -1"), "*2 2 6 *1 b")
        }
    }

    func test_transactions_shareAnEntry_andAFailedCommandUndoesOnlyItself() {
        let ring = DatabaseRing()
        for host in [ring.leader, ring.followers[0]] {
            ring.run("del n list")
            let result = run(
                "incr n & rpush list a; incr n; rpush list b & lpush n x & incr n & lrange list 0 -1", at: host, in: ring)
            XCTAssertEqual(
                result.replies, ":1 :1 :2 :2 -WRONGTYPE Operation against a key holding the wrong kind of value :3 *2 a b")
            XCTAssertEqual(result.entries, 1)
        }
    }

    func test_transaction_thatIsGivenUpHalfway_runsOnceAsAProcedure() {
        let ring = DatabaseRing()
        ring.run("setrange long 100000 x")
        let result = run("incr n; incr n & rpush list a & get long & incr n; incr n & llen list", at: ring.followers[0], in: ring)
        XCTAssertEqual(result.replies?.split(separator: " ").filter { $0.count < 9 }, [":1", ":2", ":1", ":3", ":4", ":1"])
    }

    func test_longPipeline_takesSeveralEntries() {
        let ring = DatabaseRing()
        let result = run(Array(repeating: "incr n", count: 150).joined(separator: ";"), at: ring.followers[0], in: ring)
        XCTAssertEqual(result.replies, (1...150).map { ":\($0)" }.joined(separator: " "))
        XCTAssertEqual(result.entries, 3)
    }

    func test_withAMemberDown_writesStillShare() {
        let ring = DatabaseRing()
        ring.nodes.kill(ring.followers[1])
        ring.nodes.run(for: .seconds(1))
        XCTAssertEqual(run("incr n; incr n; SET k 1", at: ring.followers[0], in: ring).entries, 1)
    }

    func test_setsThatShowTheirVersions_shareOnlyWithSetsOfOtherKeys() {
        let ring = DatabaseRing()
        for host in [ring.leader, ring.followers[0]] {
            XCTAssertEqual(run("SET k 1; SET k 2; SET k 3", at: host, in: ring, showsVersions: true).entries, 3)
            XCTAssertEqual(run("SET a 1; SET b 2; SET c 3", at: host, in: ring, showsVersions: true).entries, 1)
            XCTAssertEqual(run("SET a 1; SET b 2; incr a; SET a 3", at: host, in: ring, showsVersions: true).entries, 3)
            XCTAssertEqual(run("SET k 1; SET k 2; SET k 3", at: host, in: ring).entries, 1)
        }
        #if DEFECTS
            let broken = DatabaseRing { $0.replication.defect = .shareVersionsOfOneKey }
            XCTAssertEqual(run("SET k 1; SET k 2; SET k 3", at: broken.leader, in: broken, showsVersions: true).entries, 1)
        #endif
    }

    func test_keyspaceEvents_ofASharedEntry_areThoseOfItsWrites_inTheirOrder() {
        let ring = DatabaseRing()
        var events: [String] = []
        ring.leader.node?.service.keyEvents.onKeyEvent = {
            events.append("\($0.kind) \(String(decoding: $0.key, as: UTF8.self))")
        }
        let text = "SET k 1; SET k 2; lpush k x; del k; SET k 3; set n 1 & del n; del k"
        XCTAssertEqual(run(text, at: ring.followers[0], in: ring).entries, 1)
        let shared = exchange(&events, with: [])
        for line in text.split(separator: ";") { _ = run(String(line), at: ring.followers[0], in: ring) }
        XCTAssertEqual(shared, events)
        XCTAssertEqual(events.prefix(3), ["new k", "set k", "set k"])
    }

    func test_asyncDatabase_sharesEntries_andOnlyItsWritesAreAnsweredEarly() {
        for (database, reply) in [(DatabaseRing.two, nil), (DatabaseRing.one, ":3 :4 +OK")] {
            let ring = DatabaseRing { $0.serving.alwaysAsync = database }
            XCTAssertEqual(run("incr n; incr n; SET k 1", at: ring.followers[0], in: ring).entries, 1)
            let leader = ring.leader
            ring.nodes.isSilenced = { $0 !== leader }
            let replies = send("incr n; incr n; SET k 1", to: leader, in: ring)
            ring.nodes.run(for: .milliseconds(20))
            XCTAssertEqual(replies(), reply)
        }
    }

    func test_asyncDatabase_answersNoMoreUncommittedWrites_whenTheyShareEntries() throws {
        let ring = DatabaseRing { $0.serving.alwaysAsync = DatabaseRing.one }
        let (leader, earlier) = (ring.leader, ring.leader.answers.count)
        ring.nodes.isSilenced = { $0 !== leader }
        for _ in 0..<30 { _ = send(Array(repeating: "incr n", count: 50).joined(separator: ";"), to: leader, in: ring) }
        ring.nodes.run(for: .milliseconds(20))
        XCTAssertLessThan(try XCTUnwrap(ring.replica(at: leader)).log.pendingCount, 100)
        XCTAssertEqual(leader.answers.count - earlier, 1_024)
    }

    func test_read_seesTheWritesBeforeIt_andNoneBehindIt() {
        let ring = DatabaseRing()
        for host in [ring.leader, ring.followers[0]] {
            XCTAssertEqual(run("SET k 1; incr k; GET k; incr k; incr k", at: host, in: ring).replies, "+OK :2 2 :3 :4")
        }
    }

    func test_flush_runsAlone_betweenTheOthers() {
        let ring = DatabaseRing()
        let result = run("SET a 1; incr b; flushdb; incr b; incr b", at: ring.followers[0], in: ring)
        XCTAssertEqual(result.replies, "+OK :1 +OK :1 :2")
        XCTAssertEqual(ring.run("mget a b; dbsize"), "*2 $-1 2 :1")
    }

    func test_keyThatComesAndGoesInOneEntry_countsForWatch() throws {
        let ring = DatabaseRing()
        let watchedAt = try XCTUnwrap(ring.replica(at: ring.leader)).log.position
        XCTAssertEqual(run("SET brief 1; del brief; del never", at: ring.leader, in: ring).entries, 1)
        let history = try XCTUnwrap(ring.leader.node).service.watchHistory
        XCTAssertTrue(history.wasThere(ring.name("brief"), since: watchedAt, in: DatabaseRing.slot))
        XCTAssertFalse(history.wasThere(ring.name("never"), since: watchedAt, in: DatabaseRing.slot))
    }

    func test_keyThatCameAndWent_countsForWatchAtEveryMember_alsoAfterARestart() throws {
        let ring = DatabaseRing()
        let watchedAt = try XCTUnwrap(ring.replica(at: ring.leader)).log.position
        XCTAssertEqual(run("SET brief 1; del brief", at: ring.leader, in: ring).entries, 1)
        ring.nodes.run(for: .seconds(5))
        let (member, stopped) = (ring.followers[0], ring.followers[1])
        ring.nodes.kill(stopped)
        for host in [member, try ring.nodes.restart(stopped)] {
            let history = try XCTUnwrap(host.node).service.watchHistory
            XCTAssertTrue(history.wasThere(ring.name("brief"), since: watchedAt, in: DatabaseRing.slot))
        }
    }

    func test_leaderThatRestartsJustAfterAWatch_knowsWhichKeysCameAndWent() throws {
        let ring = DatabaseRing()
        let (leader, watchedAt) = (ring.leader, try XCTUnwrap(ring.replica(at: ring.leader)).log.position)
        ring.nodes.turn(leader) { $0.service.watchHistory.noteWatch(of: ring.name("never"), in: DatabaseRing.slot) }
        for text in ["SET brief 1", "del brief", "SET within 1; del within", "SET other 1"] {
            _ = send(text, to: leader, in: ring)
            ring.nodes.run(for: .milliseconds(40))
        }
        ring.nodes.kill(leader)
        let history = try XCTUnwrap(ring.nodes.restart(leader).node).service.watchHistory
        let found = ["never", "brief", "within"].map { history.wasThere(ring.name($0), since: watchedAt, in: DatabaseRing.slot) }
        XCTAssertEqual(found, [false, true, true])
    }

    /// The members get the entry, and its leader dies before it answers.
    private func repliesAcrossAFailover(isOneConnection: Bool, _ change: (inout NodeSettings) -> Void = { _ in }) -> String? {
        let ring = DatabaseRing(change)
        let (leader, member) = (ring.leader, ring.followers[0])
        ring.nodes.intercept = { if case .provisional = $0 { true } else if case .responses = $0 { true } else { false } }
        let replies = send("incr n; SET k 1; getset k 2; incr n", to: member, in: ring, isOneConnection: isOneConnection)
        ring.nodes.run(for: .milliseconds(100))
        XCTAssertNil(replies())
        ring.nodes.kill(leader)
        ring.nodes.intercept = { _ in false }
        ring.nodes.run(until: { replies() != nil })
        return replies().map { $0 + " " + ring.run("get n") }
    }

    func test_resentWrites_getTheirFirstAnswers() {
        for isOneConnection in [true, false] {
            XCTAssertEqual(repliesAcrossAFailover(isOneConnection: isOneConnection), ":1 +OK 1 :2 2")
        }
    }

    #if DEFECTS
        /// Within one connection they would be refused as overtaken by the last, whose id is kept.
        func test_resentWrites_withTheMutant_runTwice() {
            let replies = repliesAcrossAFailover(isOneConnection: false) { $0.replication.defect = .forgetSharedRequestIDs }
            XCTAssertEqual(replies, ":3 +OK 1 :2 3")
        }

        func test_read_withTheMutant_overtakesOwnWrites() {
            let ring = DatabaseRing { $0.replication.defect = .readPastOwnWrites }
            XCTAssertEqual(run("SET k 1; GET k", at: ring.leader, in: ring).replies, "+OK nil")
        }
    #endif
}

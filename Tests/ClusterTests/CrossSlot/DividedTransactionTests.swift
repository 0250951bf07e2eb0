import TorcBase
import TorcInterface
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcKeyspace
@testable import TorcReplication
@testable import TorcServing

/// A command on a long list stays at its leader, whatever else its transaction has. The list takes over 500 KB.
final class DividedTransactionTests: XCTestCase {
    private static let keys = (0..<40).map { "k\($0)" }
    private var ring = SplitRing(keys: keys)
    private var apart: [String] { ring.choose(from: Self.keys, areTogether: false) }

    private func makeLongList(_ key: String) {
        ring.fill("rpush \(key) " + (0..<20_000).map { "element-of-a-long-list-\($0)" }.joined(separator: " "))
    }

    func test_editOfALongList_besideARenameAcrossShards_runsAtItsLeader() {
        let (list, a, b) = (apart[0], apart[1], apart[2])
        makeLongList(list)
        ring.run("set \(a) 7")
        let bytes = ring.bytes {
            XCTAssertEqual(
                ring.run("lrem \(list) 0 element-of-a-long-list-9000; rename \(a) \(b); llen \(list); incr \(b)"),
                ":1 +OK :19999 :8")
        }
        XCTAssertLessThan(bytes, 100_000)
        XCTAssertEqual(ring.run("llen \(list); get \(a); get \(b)", isWrite: false), ":19999 $-1 8")
    }

    func test_editOfAWatchedLongList_runsAtItsLeader() throws {
        let (list, other) = (apart[0], apart[1])
        makeLongList(list)
        guard case .found(let head) = ring.ring.ask(.get, key: Array(list.utf8), in: SplitRing.slot(list)) else {
            return XCTFail()
        }
        var transaction = ring.transaction("lrem \(list) 0 element-of-a-long-list-9000; incr \(other)")
        transaction.expectations = [
            KeyedWrite(key: Array(list.utf8), write: Write(.read, if: .version(head.version), for: .kept))
        ]
        transaction.watchedAt = [head.version]
        XCTAssertLessThan(
            ring.bytes { XCTAssertEqual(DatabaseRing.text(of: ring.run(transaction, from: list)), ":1 :1") }, 100_000)
        guard case .aborted = ring.run(transaction, from: list) else { return XCTFail("it was carried out again") }
    }

    func test_dividedTransaction_whoseRestReachesIntoTheBundle_isMadeWholeAgain() {
        let (list, weights) = (apart[0], apart[1])
        makeLongList(list)
        ring.run("rpush \(weights) \(list)")
        // SORT reads the key that its element names.
        let text = "lrem \(list) 0 element-of-a-long-list-9000; set \(list) short; sort \(weights) by nosort get *"
        XCTAssertEqual(ring.run(text), ":1 +OK *1 short")
    }

    private func assertStays(_ procedure: Procedure, from key: String, _ reply: String, line: UInt = #line) {
        let bytes = ring.bytes { XCTAssertEqual(DatabaseRing.text(of: ring.run(procedure, from: key)), reply, line: line) }
        XCTAssertLessThan(bytes, 100_000, line: line)
    }

    private func edit(_ list: String, _ number: Int = 9_000) -> String { "lrem \(list) 0 element-of-a-long-list-\(number)" }

    func test_transactionThatOnlyReads_isDivided_andLogsNothing() {
        let (list, a, b) = (apart[0], apart[1], apart[2])
        makeLongList(list)
        ring.run("sadd \(a) x y; sadd \(b) y")
        ring.ring.nodes.run(for: .seconds(2))
        let positions = [list, a, b].map { ring.replica(of: $0).log.position }
        let text = "sinter \(a) \(b); lpos \(list) element-of-a-long-list-19000; scard \(a)"
        assertStays(ring.transaction(text, isWrite: false), from: a, "*1 y :19000 :2")
        XCTAssertEqual([list, a, b].map { ring.replica(of: $0).log.position }, positions)
    }

    func test_keyInTheSlotOfARenamedOne_stays() {
        let (list, other) = (apart[0], apart[1])
        makeLongList(list)
        ring.run("set {\(list)}a 7")
        assertStays(ring.transaction("rename {\(list)}a \(other); \(edit(list)); incr {\(list)}b"), from: list, "+OK :1 :1")
        XCTAssertEqual(ring.run("llen \(list); mget {\(list)}a {\(list)}b \(other)", isWrite: false), ":19999 *3 $-1 1 7")
    }

    func test_commandsOfOneShardOrOneKey_stayWithTheList() {
        let together = ring.choose(from: Self.keys, areTogether: true)
        let (list, near) = (together[0], together[1])
        let far = apart.filter { !together.contains($0) }
        makeLongList(list)
        let commands = [
            ("lmove \(list) \(near) left left", "element-of-a-long-list-0"),
            ("blpop \(list) 0", "*2 \(list) element-of-a-long-list-1"),
            ("sort \(list) alpha limit 0 1", "*1 element-of-a-long-list-10"), ("exists \(list) \(far[0])", ":1"),
            ("eval return(redis.call('lpos',KEYS[1],'none')) 1 \(list)", "$-1"),
        ]
        for (index, (command, reply)) in commands.enumerated() {
            let text = "\(edit(list, 9_000 + index)); copy {\(far[0])}a \(far[1]); \(command)"
            assertStays(ring.transaction(text), from: list, ":1 :0 \(reply)")
        }
    }

    func test_scriptThatLeavesItsShard_isLeftToTheRest() {
        let (list, a, b) = (apart[0], apart[1], apart[2])
        makeLongList(list)
        let script = "eval return(redis.call('incr','\(b)')) 1 \(a)"
        assertStays(ring.transaction("\(edit(list)); \(script)"), from: list, ":1 :1")
        assertStays(ring.transaction("\(edit(list, 1)); \(script); copy {\(a)}x {\(b)}x"), from: list, ":1 :2 :0")
    }

    func test_readWithALongReply_isLeftToTheRest() {
        let (list, other) = (apart[0], apart[1])
        makeLongList(list)
        ring.fill("rpush \(other) " + (0..<3_000).map { "element-of-another-list-\($0)" }.joined(separator: " "))
        var reply = ""
        XCTAssertLessThan(ring.bytes { reply = ring.run("\(edit(list)); lrange \(other) 0 -1") }, 300_000)
        XCTAssertTrue(reply.hasPrefix(":1 *3000 element-of-another-list-0 "), String(reply.prefix(100)))
    }

    func test_bundledScript_thatUsesAKeyOfTheRest_seesTheRestsWrite() {
        let (list, other) = (apart[0], apart[1])
        makeLongList(list)
        ring.run("set \(other) 7")
        let script = "eval return(redis.call('incr','{\(list)}n')) 1 \(list)"
        XCTAssertEqual(ring.run("\(edit(list)); rename \(other) {\(list)}n; \(script)"), ":1 +OK :8")
    }

    private func makeLongListInDatabaseOne() {
        let push = "rpush list " + (0..<20_000).map { "element-of-a-long-list-\($0)" }.joined(separator: " ")
        XCTAssertEqual(ring.ring.run(push), ":20000")
        ring.ring.nodes.run(for: .milliseconds(200))
    }

    func test_listOfAnotherDatabase_stays() {
        let a = apart[0]
        makeLongListInDatabaseOne()
        assertStays(ring.transaction("incr \(a); select 1; \(edit("list")); select 0; incr \(a)"), from: a, ":1 +OK :1 +OK :2")
        XCTAssertEqual(ring.ring.run("llen list; exists \(a)"), ":19999 :0")
        XCTAssertEqual(ring.run("get \(a)", isWrite: false), "2")
    }

    func test_watchedListOfAnotherDatabase_stays() {
        makeLongListInDatabaseOne()
        let name = ring.ring.name("list")
        guard case .found(let head) = ring.ring.ask(.get, key: name) else { return XCTFail() }
        var transaction = ring.transaction("\(edit("list")); select 0; incr \(apart[0])", in: DatabaseRing.one)
        transaction.expectations = [KeyedWrite(key: name, write: Write(.read, if: .version(head.version), for: .kept))]
        transaction.watchedAt = [head.version]
        func run() -> Outcome? { ring.ring.ask(.procedure(transaction), to: ring.host) }
        XCTAssertLessThan(ring.bytes { XCTAssertEqual(DatabaseRing.text(of: run()), ":1 +OK :1") }, 100_000)
        guard case .aborted = run() else { return XCTFail("it was carried out again") }
    }

    func test_requestWithAnID_isDivided_andKeepsTheRepliesOfBothHalves() {
        let (list, a, b) = (apart[0], apart[1], apart[2])
        makeLongList(list)
        ring.run("set \(a) 7")
        let transaction = ring.transaction("\(edit(list)); copy \(a) \(b); lpop \(list); incr \(a)")
        for index in 0..<2 {
            let host = ring.ring.nodes.hosts[index]
            let name = ClientRequest(id: RequestID(origin: RequestID.originOfClient(7), number: 1), isRetry: index > 0)
            let bytes = ring.bytes {
                ring.ring.nodes.turn(host) {
                    $0.coordinator.submit(
                        .procedure(transaction), key: [], slot: SplitRing.slot(list), consistency: .quorum, token: 1,
                        request: name)
                }
                XCTAssertEqual(DatabaseRing.text(of: ring.ring.wait { host.answers[1] }), ":1 :1 element-of-a-long-list-0 :8")
            }
            XCTAssertLessThan(bytes, 100_000)
        }
        XCTAssertEqual(ring.run("llen \(list); mget \(a) \(b)", isWrite: false), ":19998 *2 8 7")
    }

    func test_keyspaceEvents_ofBothHalves_comeInTheOrderOfTheirCommands() {
        let (list, a, b) = (apart[0], apart[1], apart[2])
        makeLongList(list)
        ring.run("mset \(a) 7 {\(a)}x 1 {\(b)}y 1")
        ring.ring.nodes.run(for: .seconds(1))
        var events: [String] = []
        for host in ring.ring.nodes.hosts {
            host.node?.service.keyEvents.onKeyEvent = {
                if $0.kind != .new { events.append(String(decoding: $0.key, as: UTF8.self)) }
            }
        }
        let text = "incr \(a); \(edit(list)); get \(a); del {\(a)}x {\(b)}y; rename \(a) \(b); lpop \(list); incr \(b)"
        assertStays(ring.transaction(text), from: a, ":8 :1 8 :2 +OK element-of-a-long-list-0 :9")
        XCTAssertEqual(events, [a, list, "{\(a)}x", "{\(b)}y", a, b, list, b])
    }

    func test_transactionThatCommitsAlone_isDivided() {
        let (list, a, b) = (apart[0], apart[1], apart[2])
        makeLongList(list)
        var transaction = ring.transaction("\(edit(list)); copy \(a) \(b)")
        transaction.commitsAlone = true
        assertStays(transaction, from: list, ":1 :0")
    }

    func test_restWithStagedEffectsInTheBundlesSlot_isMadeWholeAgain() {
        ring = SplitRing(keys: Self.keys) { $0.serving.stagedChangesMax = 2 }
        let (list, other) = (apart[0], apart[1])
        makeLongList(list)
        ring.fill("rpush \(other) " + (0..<1_000).map { "element-of-another-list-\($0)" }.joined(separator: " "))
        XCTAssertEqual(ring.run("lpop \(list); rename \(other) {\(list)}b"), "element-of-a-long-list-0 +OK")
        XCTAssertEqual(ring.run("llen \(list); llen {\(list)}b; exists \(other)", isWrite: false), ":19999 :1000 :0")
    }

    func test_newTTLOfALongString_keepsTheValue_evenIfTheOldOnePassesBeforeTheCommit() throws {
        let other = apart[0]
        let key = try XCTUnwrap(apart.dropFirst().first { ring.replica(of: $0).primary?.node != ring.host.id })
        ring.fill("set \(key) \(String(repeating: "w", count: 6 << 20))z")
        assertStays(ring.transaction("pexpire \(key) 500; incr \(other)"), from: key, ":1 :1")
        let intercept = ring.ring.nodes.intercept
        ring.ring.nodes.intercept = {
            guard case .request(let request) = $0, case .crossSlot(.bundle(.commit)) = request.operation else { return false }
            return true
        }
        XCTAssertEqual(ring.run("persist \(key); incr \(other)"), ":1 :2")
        ring.ring.nodes.run(for: .milliseconds(600))
        XCTAssertTrue(ring.ring.nodes.hosts.contains { $0.node?.service.votes.hasPrepared(in: ring.replica(of: key)) == true })
        ring.ring.nodes.intercept = intercept
        ring.ring.nodes.run(for: .seconds(3))
        XCTAssertEqual(
            ring.run("ttl \(key); strlen \(key); getrange \(key) -2 -1; get \(other)", isWrite: false), ":-1 :6291457 wz 2")
    }
}

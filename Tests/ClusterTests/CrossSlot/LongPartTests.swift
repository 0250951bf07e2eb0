import TorcModel
import TorcProcedures
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// A command that exceeds its share of a turn in a transaction across shards.
final class LongPartTests: XCTestCase {
    private static let keys = (0..<40).map { "k\($0)" }
    private var ring: SplitRing!
    private var (list, a, b) = ("", "", "")
    private var edit: String { "lrem \(list) 0 element-of-a-long-list-9000" }

    override func setUp() { found { _ in } }

    private func found(_ change: (inout NodeSettings) -> Void) {
        ring = SplitRing(keys: Self.keys) {
            ($0.serving.slice, $0.serving.slicePause) = (.passes(20), .milliseconds(5))
            change(&$0)
        }
        let apart = ring.choose(from: Self.keys, areTogether: false)
        (list, a, b) = (apart[0], apart[1], apart[2])
        ring.fill("rpush \(list) " + (0..<20_000).map { "element-of-a-long-list-\($0)" }.joined(separator: " "))
        ring.run("set \(a) 7")
        for host in ring.ring.nodes.hosts {
            var time: UInt64 = 0
            let runner = CommandRunner()
            runner.clock = {
                time += 2_000
                return time
            }
            host.node?.service.runState.runner = runner
        }
    }

    private var leader: TestHost? { ring.ring.nodes.hosts.first { $0.node?.service.longParts.nextStepAt != nil } }

    /// Returns once the list's leader has run a few slices.
    private func begin(_ text: String) -> () -> Outcome? {
        let answer = ring.ring.send(.procedure(ring.transaction(text)), in: SplitRing.slot(list), to: ring.host)[0]
        XCTAssertTrue(ring.ring.nodes.run(until: { leader != nil }))
        ring.ring.nodes.run(for: .milliseconds(10))
        XCTAssertNotNil(leader)
        return answer
    }

    func test_longCommand_runsAtItsLeader_inEveryKindOfTransaction() {
        let cases = [
            ("lpos \(list) none; get \(a)", false, "$-1 7"), ("\(edit); incr \(a)", true, ":1 :8"),
            ("\(edit); rename \(a) \(b); llen \(list)", true, ":0 +OK :19999"),
            ("lpos \(list) none; sintercard 2 {\(a)}s {\(b)}s", false, "$-1 :0"),
            ("\(edit); object encoding {\(list)}none; incr \(b)", true, ":0 $-1 :9"),
            ("eval return(redis.call('lpos',KEYS[1],'none')) 1 \(list); incr \(b)", true, "$-1 :10"),
        ]
        for (text, isWrite, reply) in cases {
            XCTAssertLessThan(ring.bytes { XCTAssertEqual(ring.run(text, from: list, isWrite: isWrite), reply) }, 100_000, text)
        }
    }

    private func lengthAfterAPushMeanwhile() -> String {
        let answer = begin("\(edit); incr \(a)")
        var push = ring.transaction("lpush \(list) first")
        push.spansSlots = false
        _ = ring.run(push, from: list)
        XCTAssertEqual(DatabaseRing.text(of: ring.ring.wait(for: answer)), ":1 :8")
        return ring.run("llen \(list); get \(a)", isWrite: false)
    }

    func test_writeToItsKey_waits() {
        XCTAssertEqual(lengthAfterAPushMeanwhile(), ":20000 8")
        #if DEFECTS
            found { $0.replication.defect = .runLongPartsUnlocked }
            XCTAssertNotEqual(lengthAfterAPushMeanwhile(), ":20000 8")
        #endif
    }

    func test_leaderThatDiesMeanwhile_leavesItToTheNext() throws {
        let coordinator = ring.host
        let key = try XCTUnwrap(Self.keys.first { ring.replica(of: $0).primary?.node != coordinator.id && $0 != a })
        if key != list { ring.run("rename \(list) \(key)") }
        list = key
        let answer = begin("\(edit); incr \(a)")
        ring.ring.nodes.kill(try XCTUnwrap(leader))
        XCTAssertEqual(DatabaseRing.text(of: ring.ring.wait(for: answer)), ":1 :8")
        XCTAssertEqual(ring.run("llen \(list); get \(a)", isWrite: false), ":19999 8")
    }

    func test_otherTransactionsOfItsGroup_doNotWaitForIt() {
        let answers = ring.ring.send(
            .procedure(ring.transaction("\(edit); incr \(b)")), .procedure(ring.transaction("incr {\(list)}n; incr \(a)")),
            in: SplitRing.slot(list), to: ring.host)
        XCTAssertEqual(DatabaseRing.text(of: ring.ring.wait(for: answers[1])), ":1 :8")
        XCTAssertNil(answers[0]())
        XCTAssertEqual(DatabaseRing.text(of: ring.ring.wait(for: answers[0])), ":1 :1")
    }

    func test_commandThatOutlastsReservationsAndTimeouts_staysAtItsLeader_andKeepsOthersWaiting() {
        found { $0.serving.slicePause = .milliseconds(500) }
        let (began, answer) = (ring.ring.nodes.now, begin("\(edit); incr \(a)"))
        let before = ring.counts
        var write = ring.transaction("incr \(a)")
        write.spansSlots = false
        XCTAssertEqual(DatabaseRing.text(of: ring.run(write, from: a)), ":9")
        XCTAssertEqual(DatabaseRing.text(of: answer()), ":1 :8")
        XCTAssertGreaterThan(ring.ring.nodes.now.since(began), .seconds(3))
        XCTAssertEqual([ring.counts.runs, ring.counts.retries], [before.runs, before.retries])
    }

    /// It adds 1 to a key that it does not declare, and scans the list in between.
    private func slowIncrement(of key: String) -> String {
        "eval return(redis.call('set','\(key)',redis.call('get','\(key)')+(redis.call('lpos',KEYS[1],'none')or(1)))) 1 \(list)"
    }

    func test_undeclaredKeyOfAScript_isLockedWhenItIsRead() {
        let key = "{\(list)}n"
        ring.run("set \(key) 1")
        let runs = ring.counts.runs
        let answer = begin("\(slowIncrement(of: key)); incr \(a)")
        var write = ring.transaction("incrby \(key) 10")
        write.spansSlots = false
        XCTAssertEqual(DatabaseRing.text(of: ring.run(write, from: key)), ":12")
        XCTAssertEqual(DatabaseRing.text(of: ring.ring.wait(for: answer)), "+OK :8")
        XCTAssertEqual(ring.counts.runs, runs)
    }

    func test_undeclaredKeyInAnotherSlot_sendsTheScriptDownTheGeneralRoute() throws {
        let together = ring.choose(from: Self.keys, areTogether: true).filter { $0 != a && $0 != b }
        if together[0] != list { ring.run("rename \(list) \(together[0])") }
        list = together[0]
        ring.run("set \(together[1]) 1")
        XCTAssertEqual(ring.run("\(slowIncrement(of: together[1])); incr \(a)", from: list), "+OK :8")
        XCTAssertEqual(ring.run("get \(together[1])", isWrite: false), "2")
    }

    private var endlessScript: String {
        "eval while(not(redis.call('get','{\(list)}'..math.random())))do(type)(KEYS)end 1 \(list)"
    }

    func test_script_canBeKilled() throws {
        let answer = begin("incr {\(list)}n; \(endlessScript); incr \(a)")
        ring.ring.nodes.run(for: .milliseconds(100))
        XCTAssertEqual(try XCTUnwrap(leader?.node).service.longParts.killScripts(), 1)
        XCTAssertEqual(ring.ring.wait(for: answer), .refused(.killed))
        XCTAssertEqual(ring.run("mget {\(list)}n \(a)", isWrite: false), "*2 $-1 7")
    }
}

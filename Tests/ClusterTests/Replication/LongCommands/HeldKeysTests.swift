import TorcProcedures
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcServing

/// A RENAME that copies the pages of a list to another slot of one shard, and what other clients can do meanwhile.
final class HeldKeysTests: XCTestCase {
    private var ring: DatabaseRing!
    private let (source, target) = (DatabaseRing.one.slot(of: []), DatabaseRing.two.slot(of: []))
    private var areCommandsLong = false

    override func setUp() {
        ring = DatabaseRing {
            $0.layout = .oneShard
            ($0.serving.slice, $0.serving.slicePause, $0.serving.stagedChangesMax) = (.passes(1), .milliseconds(20), 6)
        }
        zero("rpush {db1}list " + Array(repeating: String(repeating: "e", count: 600), count: 40).joined(separator: " "))
        let runner = CommandRunner()
        var time: UInt64 = 0
        runner.stepsPerLook = 1
        runner.clock = { [unowned self] in
            if areCommandsLong { time += 2_000 }
            return time
        }
        ring.leader.node?.service.runState.runner = runner
    }

    @discardableResult
    private func zero(_ text: String) -> String { ring.run(text, in: .zero) }

    private var replica: Replica { ring.leader.node!.replicator.replica(source) }
    private var command: LongCommand? { ring.leader.node?.service.lockTable.longCommands.first }

    /// Sends from a follower, so that the leader's own clients do not queue behind it.
    private func begin(_ text: String = "rename {db1}list {db2}list", until isReached: (LongCommand) -> Bool) -> () -> Outcome? {
        areCommandsLong = true
        defer { areCommandsLong = false }
        let answer = ring.send(ring.commands(text, in: .zero), to: ring.followers[0])[0]
        XCTAssertTrue(ring.nodes.run(until: { command.map(isReached) == true }))
        return answer
    }

    private func beginWritingPages() -> () -> Outcome? { begin { $0.pagesWrittenAt != nil } }
    private func reply(_ answer: () -> Outcome?) -> String { DatabaseRing.text(of: ring.wait(for: answer)) }

    func test_otherKeys_areServed_andReadersSeeTheOldState() {
        let rename = beginWritingPages()
        XCTAssertEqual(zero("set {db1}other 1; llen {db1}list; exists {db2}list; dbsize"), "+OK :40 :0 :2")
        XCTAssertNil(rename())
        XCTAssertEqual(reply(rename), "+OK")
        XCTAssertEqual(zero("exists {db1}list; llen {db2}list"), ":0 :40")
        ring.nodes.run(for: .seconds(3))
        let spaces = [source, target].map { replica.tally(of: $0).spaces }
        XCTAssertEqual(spaces.map { $0.pages > 0 }, [false, true])
        XCTAssertEqual(spaces.map(\.garbage), [0, 0])
    }

    func test_writeToTheSource_waits() {
        _ = beginWritingPages()
        XCTAssertEqual(zero("rpushx {db1}list late; llen {db2}list"), ":0 :40")
    }

    func test_plainWriteToTheTarget_waits() {
        _ = beginWritingPages()
        _ = ring.ask(.write(Write(.set([0x31]), for: .forever)), key: Array("{db2}list".utf8), in: target)
        XCTAssertEqual(zero("exists {db1}list; get {db2}list"), ":0 1")
    }

    func test_flush_waits() {
        let rename = beginWritingPages()
        XCTAssertEqual(zero("flushdb"), "+OK")
        XCTAssertEqual(reply(rename) + " " + zero("dbsize"), "+OK :0")
    }

    func test_sourceThatExpiresMeanwhile_isNotRenamed() {
        zero("set {db2}list old; pexpire {db1}list 400")
        let rename = begin { $0.heldKeys?.containAny(in: source) == true }
        XCTAssertEqual(reply(rename) + " " + zero("get {db2}list"), "-ERR no such key old")
    }

    func test_transactionThatCountsKeys_holdsItsDatabase() {
        let both = begin("rename {db1}list {db2}list; dbsize") { $0.heldKeys == nil }
        XCTAssertEqual(zero("set {db1}other 1; exists {db2}list"), "+OK :1")
        XCTAssertEqual(reply(both), "+OK :1")
    }

    func test_commandThatReadsOver256Keys_holdsItsDatabase() {
        zero("rpush {db1}ids " + (0..<300).map(String.init).joined(separator: " "))
        _ = begin("rename {db1}list {db2}list; sort {db1}ids by {db1}weight* store {db1}sorted") { $0.heldKeys != nil }
        XCTAssertTrue(ring.nodes.run(until: { command != nil && command?.heldKeys == nil }))
    }

    func test_keyThatIsWrittenLongAfterTheStart_isReadWithANewClock() {
        let both = begin("rename {db1}list {db2}list; pttl {db1}late") { $0.heldKeys?.containAny(in: target) == true }
        ring.nodes.run(for: .milliseconds(200))
        zero("set {db1}late 1 px 9000")
        XCTAssertLessThanOrEqual(Int(reply(both).dropFirst("+OK :".count)) ?? .max, 9_000)
    }

    func test_failover_leavesNoPagesOfTheFirstAttempt() {
        let pages = replica.tally(of: source).spaces.pages
        let rename = beginWritingPages()
        XCTAssertTrue(ring.nodes.run(until: { replica.tally(of: target).spaces.pages > 0 }))
        ring.nodes.kill(ring.leader)
        XCTAssertEqual(reply(rename), "+OK")
        ring.nodes.run(for: .seconds(3))
        XCTAssertEqual([source, target].map { replica.tally(of: $0).spaces.pages }, [0, pages])
    }
}

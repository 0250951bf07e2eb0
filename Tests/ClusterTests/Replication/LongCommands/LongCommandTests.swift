import TorcAdmin
import TorcBase
import TorcEngine
import TorcModel
import TorcProcedures
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// Long commands in database 1, on three whole nodes in virtual time. A slice reads one entry, and takes a step of the nodes.
final class LongCommandTests: XCTestCase {
    private static let endless = "redis.call('set', 'half', 1) for i = 1, 1e9 do redis.call('get', 'k' .. i) end"

    private let database = Database(number: 1)
    private var slot: Slot { database.slot(of: []) }
    private var nodes = TestNodes()
    private var token: UInt64 = 1_000
    /// The primary first.
    private var hosts: [TestHost] = []

    override func setUp() {
        func settings(_ number: Int) -> NodeSettings {
            var settings = TestNodes.settings(number)
            (settings.serving.slice, settings.serving.slicePause) = (.passes(1), .milliseconds(1))
            settings.serving.stagedChangesMax = 4
            return settings
        }
        nodes = TestNodes()
        let first = nodes.found(settings(1), slots: [slot, TestNodes.slots[0]])
        for number in 2...3 { _ = nodes.join(settings(number), through: first) }
        nodes.run(for: .seconds(8))
        for host in nodes.hosts {
            let runner = CommandRunner()
            var time: UInt64 = 0
            runner.stepsPerLook = 200
            runner.clock = {
                time += 2_000
                return time
            }
            host.node?.service.runState.runner = runner
        }
        hosts = nodes.hosts.sorted { replica($0)?.leadership != nil && replica($1)?.leadership == nil }
    }

    private func replica(_ host: TestHost) -> Replica? { host.node?.replicator.replica(slot) }
    private var phase: LongCommand.Phase? { hosts[0].node?.service.lockTable.longCommand(at: slot)?.phase }

    private func fill(_ count: Int) -> String {
        "for i = 1, \(count) do redis.call('incr', 'k' .. i) end return ('x'):rep(300) .. redis.call('get', 'k1')"
    }

    @discardableResult
    private func submit(_ lines: [[String]], isWrite: Bool = true, at host: TestHost? = nil, connection: UInt64 = 0) -> UInt64 {
        var procedure = Procedure(lines.map { RESPCommand($0.map { Array($0.utf8) }) }, in: database, .two, isWrite: isWrite)
        if lines[0][0].hasPrefix("eval") { procedure.scripts = [nil] }
        self.token += 1
        let token = connection << 48 | self.token
        nodes.turn(host ?? hosts[1]) {
            $0.coordinator.submit(.procedure(procedure), key: [], slot: slot, consistency: .quorum, token: token)
        }
        return token
    }

    private func script(_ text: String, at host: TestHost? = nil) -> UInt64 { submit([["eval", text, "0"]], at: host) }

    private func answer(_ token: UInt64) -> Outcome? { hosts.compactMap { $0.answers[token] }.first }

    private func outcome(_ token: UInt64) -> Outcome? {
        nodes.run(until: { answer(token) != nil }, within: .seconds(30))
        return answer(token)
    }

    /// Its last line, without the padding of `fill`.
    private func reply(_ token: UInt64) -> String {
        guard var reply = outcome(token)?.procedureReply else { return "\(String(describing: answer(token)))" }
        let lines = String(decoding: reply.next { _ in } ?? [], as: UTF8.self).split(whereSeparator: \.isNewline)
        return String(lines.last?.drop { $0 == "x" } ?? "")
    }

    private func keyCount() -> String { reply(submit([["dbsize"]], isWrite: false)) }

    func test_script_thatOutlastsTheTimeout_isAnswered_andSoIsWhoWaitsBehindIt() {
        for host in hosts {
            let (start, long) = (nodes.now, script(fill(300), at: host))
            nodes.run(for: .milliseconds(100))
            let behind = submit([["incr", "k1"]], at: hosts[2])
            let count = Int(reply(long))
            XCTAssertGreaterThan(nodes.now.since(start), .seconds(3))
            XCTAssertEqual(reply(behind), count.map { ":\($0 + 1)" })
        }
        nodes.run(for: .seconds(1))
        XCTAssertEqual(hosts.map { replica($0)?.tally.spaces.keys }, [300, 300, 300])
        XCTAssertEqual(hosts.map { replica($0)?.tally.spaces.locks }, [0, 0, 0])
    }

    func test_seriesWithoutAGap_letsExpiredKeysGo() {
        XCTAssertEqual(reply(submit([["set", "brief", "1", "px", "500"]])), "+OK")
        let text = "for i = 1, 150 do redis.call('get', 'k' .. i) end return 7"
        let series = (0..<4).map { _ in submit([["eval_ro", text, "0"]], isWrite: false) }
        XCTAssertEqual(reply(series[2]), ":7")
        XCTAssertNotNil(phase)
        XCTAssertEqual(hosts.map { replica($0)?.tally.spaces.keys }, [0, 0, 0])
        XCTAssertEqual(reply(series[3]), ":7")
    }

    func test_read_thatTakesLong_isAnswered_andLogsNothing() {
        let position = replica(hosts[0])?.log.position
        let read = submit([["eval_ro", "for i = 1, 300 do redis.call('get', 'k' .. i) end return 7", "0"]], isWrite: false)
        nodes.run(for: .seconds(1))
        XCTAssertNotNil(phase)
        XCTAssertEqual(reply(read), ":7")
        XCTAssertEqual(replica(hosts[0])?.log.position, position)
    }

    /// The members acknowledge nothing for 14 s after the script has begun.
    private func outcomeBehindSlowDisks(_ text: String) -> Outcome? {
        let end = nodes.now + .seconds(14)
        for store in hosts.dropFirst().map(\.store) {
            store.syncTime = { [unowned store] in store.now < end ? end.since(store.now) : .milliseconds(1) }
        }
        return outcome(script(text, at: hosts[0]))
    }

    func test_stagedLargeValues_behindSlowDisks_areWaitedFor() {
        let text = "for i = 1, 2 do redis.call('set', 'large' .. i, ('x'):rep(20000000)) end"
        XCTAssertNotNil(outcomeBehindSlowDisks(text)?.procedureReply)
    }

    func test_stagedSmallValues_behindSlowDisks_timeOut() throws {
        XCTAssertNil(try XCTUnwrap(outcomeBehindSlowDisks(fill(100))).procedureReply)
    }

    func test_scriptKill_endsTheScript_afterOtherConnectionsGotBusy() {
        let long = script(Self.endless)
        nodes.run(for: .milliseconds(100))
        let pipelined = submit([["dbsize"]], isWrite: false)
        XCTAssertEqual(outcome(submit([["incr", "n"]], connection: 1)), .busy(Outcome.busyScript))
        XCTAssertEqual(outcome(submit([["incr", "n"]], at: hosts[2])), .busy(Outcome.busyScript))
        nodes.turn(hosts[0]) { XCTAssertEqual($0.service.longCommands.killScripts(), 1) }
        XCTAssertEqual(outcome(long), .refused(.killed))
        XCTAssertEqual(reply(pipelined), ":0")
        XCTAssertEqual(keyCount(), ":0")
    }

    func test_transaction_pastTheTimeLimit_leavesNothing() {
        hosts[0].node?.service.parameters.set(Parameter(.init(.scriptTimeLimit), 3_000))
        XCTAssertEqual(outcome(submit((0..<1_000).map { ["incr", "k\($0)"] })), .refused(.procedureTooSlow))
        XCTAssertEqual(keyCount(), ":0")
    }

    func test_leaderKilled_whileItStages_leavesNothing_andTheScriptRunsOnceAtTheNext() {
        let long = script(fill(100))
        XCTAssertTrue(nodes.run(until: { replica(hosts[1])?.tally.spaces.locks == 1 }))
        guard case .staging? = phase else { return XCTFail() }
        nodes.kill(hosts[0])
        XCTAssertEqual(reply(long), "1")
        XCTAssertEqual(keyCount(), ":100")
    }

    func test_leaderKilled_whileItApplies_isFinishedByTheNext_whichGivesTheReply() {
        let long = script(fill(100))
        XCTAssertTrue(nodes.run(until: { replica(hosts[1])?.tally.spaces.keys ?? 0 > 0 }))
        XCTAssertLessThan(replica(hosts[1])?.tally.spaces.keys ?? 100, 100)
        XCTAssertEqual(hosts[1].node?.service.clearance.mayShow(slot), false)
        nodes.kill(hosts[0])
        XCTAssertEqual(reply(long), "1")
        XCTAssertEqual(keyCount(), ":100")
    }

    private func fillMemberWhileStaging(_ text: String) -> UInt64 {
        let long = script(text)
        XCTAssertTrue(nodes.run(until: { if case .staging? = phase { true } else { false } }))
        guard let member = hosts[2].node?.replicator.me.node else { return long }
        nodes.turn(hosts[0]) { $0.replicator.capacity.note(.disk, of: member) }
        return long
    }

    func test_memberFills_whileDataIsStaged_refusesTheScript_andLeavesNothing() {
        guard case .full? = outcome(fillMemberWhileStaging(fill(100))) else { return XCTFail() }
        XCTAssertEqual(keyCount(), ":0")
    }

    func test_memberFills_whileRemovalsAreStaged_goesOn() {
        XCTAssertEqual(reply(script(fill(100))), "1")
        XCTAssertEqual(reply(fillMemberWhileStaging("for i = 1, 100 do redis.call('del', 'k' .. i) end return 7")), ":7")
        XCTAssertEqual(keyCount(), ":0")
    }

    func test_keyCount_inALongScript_countsWhatItAddedAndRemoved() {
        XCTAssertEqual(reply(script(fill(20))), "1")
        let text = "for i = 11, 290 do redis.call('set', 'k' .. i, 1) end redis.call('del', 'k1') return redis.call('dbsize')"
        XCTAssertEqual(reply(script(text)), ":289")
    }

    func test_keyEvents_ofOneLargeWrite_takeSeveralTurns_andStayInOrder() {
        var keys: [[UInt8]] = []
        var mostAtOnce = 0
        guard let service = hosts[0].node?.service, let replica = replica(hosts[0]) else { return XCTFail() }
        service.keyEvents.onKeyEvent = { keys.append($0.key) }
        let expected = (0..<5_001).map { Array("k\($0)".utf8) }
        for part in [expected.dropLast(), expected.suffix(1)] {
            service.keyEvents.note(
                part.map { NameEvent(kind: .set, name: database.name(of: $0), slot: slot) }, replica.log.commit, in: replica)
        }
        repeat {
            let before = keys.count
            service.keyEvents.publish()
            mostAtOnce = max(mostAtOnce, keys.count - before)
        } while service.keyEvents.hasUnpublishedEvents
        XCTAssertEqual(keys, expected)
        XCTAssertEqual(mostAtOnce, 1_024)
    }

    func test_keyEvents_ofStagedEffects_areAllTold() {
        var events = 0
        hosts[0].node?.service.keyEvents.onKeyEvent = { if $0.kind == .new { events += 1 } }
        XCTAssertEqual(reply(script(fill(50))), "1")
        XCTAssertEqual(events, 50)
    }
}

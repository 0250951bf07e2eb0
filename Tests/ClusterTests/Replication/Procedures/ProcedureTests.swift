import TorcBase
import TorcInterface
import TorcModel
import TorcProcedures
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcReplication
@testable import TorcServing

/// Procedures in database 1, on three whole nodes in virtual time.
final class ProcedureTests: XCTestCase {
    private typealias Operation = TorcRequests.Operation

    private let database = Database(number: 1)
    private var slot: Slot { database.slot(of: []) }
    private var nodes = TestNodes()
    private var token: UInt64 = 1_000
    /// The primary first.
    private var hosts: [TestHost] = []

    override func setUp() { found() }

    private func found(_ change: (inout NodeSettings) -> Void = { _ in }) {
        func settings(_ number: Int) -> NodeSettings {
            var settings = TestNodes.settings(number)
            settings.serving.keptReplyBytesMax = 64 << 20
            change(&settings)
            return settings
        }
        nodes = TestNodes()
        let first = nodes.found(settings(1), slots: [slot])
        for number in 2...3 { _ = nodes.join(settings(number), through: first) }
        nodes.run(for: .seconds(8))
        hosts = nodes.hosts.sorted { replica($0)?.leadership != nil && replica($1)?.leadership == nil }
    }

    private func replica(_ host: TestHost) -> Replica? { host.node?.replicator.replica(slot) }

    private func script(_ text: String, lossesMax: UInt8 = 2) -> Operation {
        var procedure = Procedure([RESPCommand(["eval", text, "0"].map { Array($0.utf8) })], in: database, .two, isWrite: true)
        procedure.lossesMax = lossesMax
        return .procedure(procedure)
    }

    /// All in one turn.
    private func submit(_ operations: Operation..., key: [UInt8] = [], at host: TestHost, as request: ClientRequest? = nil) {
        nodes.turn(host) { node in
            for operation in operations {
                token += 1
                node.coordinator.submit(operation, key: key, slot: slot, consistency: .quorum, token: token, request: request)
            }
        }
    }

    /// Of the latest.
    private func outcome() -> Outcome? {
        nodes.run(until: { hosts.contains { $0.answers[token] != nil } }, within: .seconds(4))
        return hosts.compactMap { $0.answers[token] }.first
    }

    private func reply() -> String {
        guard case .written(_, _, .reply(let bytes?))? = outcome() else { return "\(String(describing: outcome()))" }
        var reply = ProcedureReply(bytes)
        return String(decoding: reply.next { _ in } ?? [], as: UTF8.self).split(whereSeparator: \.isNewline).joined(
            separator: " ")
    }

    private func run(_ text: String, as request: ClientRequest? = nil) -> String {
        submit(script(text), at: hosts[1], as: request)
        return reply()
    }

    // MARK: Collections

    private func commands(_ lines: String..., isWrite: Bool = true) -> Operation {
        var procedure = Procedure(
            lines.map { RESPCommand($0.utf8.split(separator: 0x20).map(Array.init)) }, in: database, .two, isWrite: isWrite)
        procedure.manner = .alone
        return .procedure(procedure)
    }

    /// As far as they have come after half a second.
    private func replies(to token: UInt64) -> [String]? {
        nodes.run(for: .milliseconds(500))
        guard var reply = hosts.compactMap({ $0.answers[token] }).first?.procedureReply else { return nil }
        return AnyIterator { reply.next { _ in } }.map {
            String(decoding: $0, as: UTF8.self).split(whereSeparator: \.isNewline).joined(separator: " ")
        }
    }

    private func fillList(_ count: Int) {
        _ = run("for i = 1, \(count) do redis.call('rpush', 'list', string.rep('x', 200)) end")
    }

    func test_waiters_atAllNodes_areServedInTheirOrderAndBeforeANewcomer() {
        let tokens = [2, 0, 1].map { place in
            submit(commands("blpop q 0"), at: hosts[place])
            XCTAssertNil(replies(to: token))
            return token
        }
        submit(commands("rpush q a b c"), commands("blpop q 0.1"), at: hosts[0])
        XCTAssertEqual(tokens.map { replies(to: $0) }, ["a", "b", "c"].map { ["*2 $1 q $1 \($0)"] })
        XCTAssertEqual(replies(to: token), ["*-1"])
        XCTAssertEqual(hosts[0].node?.service.blockedClients.waiterCount, 0)
    }

    /// The reply of a waiter at a member, when a push is followed by a deletion in the same turn.
    private func popAheadOfDeletion() -> [String]? {
        submit(commands("blpop q 0"), at: hosts[1])
        XCTAssertNil(replies(to: token))
        let waiter = token
        submit(commands("rpush q a"), commands("del q"), at: hosts[0])
        return replies(to: waiter)
    }

    func test_waiter_isServedBeforeThePushersNextCommand() {
        XCTAssertEqual(popAheadOfDeletion(), ["*2 $1 q $1 a"])
        XCTAssertEqual(replies(to: token), [":0"])
        #if DEFECTS
            found { $0.replication.defect = .overtakeWaiters }
            XCTAssertNil(popAheadOfDeletion())
        #endif
    }

    /// The replies to pipelines that push one job for each of 100 waiters.
    private func lengthsAfterPushes(inPipelinesOf depth: UInt64) -> [[String]?] {
        let waiters = (0..<100).map { _ in
            submit(commands("blpop q 0"), at: hosts[1])
            nodes.run(for: .milliseconds(20))
            return token
        }
        let pushes = token + 1...token + 100
        for first in stride(from: pushes.lowerBound, through: pushes.upperBound, by: Int(depth)) {
            nodes.turn(hosts[0]) { node in
                for push in first..<first + depth {
                    node.coordinator.submit(commands("rpush q \(push)"), key: [], slot: slot, consistency: .quorum, token: push)
                }
            }
            nodes.run(until: { hosts[0].node?.service.blockedClients.waiterCount == Int(pushes.upperBound + 1 - first - depth) })
        }
        XCTAssertEqual(waiters.map { replies(to: $0) }, pushes.map { ["*2 $1 q $4 \($0)"] })
        return pushes.map { replies(to: $0) }
    }

    func test_pushes_waitForEachWaiter_untilTheQueueIsBusy() {
        let lengths = lengthsAfterPushes(inPipelinesOf: 10)
        XCTAssertEqual(lengths, (Array(repeating: 1, count: 64) + (1...6) + (1...10) + (1...10) + (1...10)).map { [":\($0)"] })
    }

    func test_pushes_thatHaveWaitedLong_passTheWaiters() {
        let waitedCount = lengthsAfterPushes(inPipelinesOf: 100).prefix { $0 == [":1"] }.count
        XCTAssertTrue((10..<64).contains(waitedCount), "\(waitedCount)")
    }

    func test_waiter_keepsItsPromise_whileItsAttemptIsUnderWay() {
        submit(commands("blpop q 0"), at: hosts[1])
        XCTAssertNil(replies(to: token))
        nodes.intercept = { if case .request(let request) = $0 { request.isOfWokenClient } else { false } }
        submit(commands("rpush q a"), commands("del q"), at: hosts[0])
        nodes.run(for: .milliseconds(100))
        XCTAssertNil(hosts[0].answers[token])
        XCTAssertEqual(replies(to: token), [":1"], "a silent waiter loses it")
    }

    func test_reads_beyondTheLimitOnHeldResults_wait_andAreAllAnswered() {
        let (key, size) = (database.name(of: [1]), 1 << 20)
        submit(.set(value: [UInt8](repeating: 1, count: size), ttlMilliseconds: nil), key: key, at: hosts[0])
        XCTAssertNotNil(outcome())
        let tokens = UInt64(10_000)...UInt64(10_020 + Limits.heldReadBytesMax / size)
        nodes.turn(hosts[0]) { node in
            for token in tokens { node.coordinator.submit(.get, key: key, slot: slot, consistency: .quorum, token: token) }
        }
        nodes.run(until: { tokens.allSatisfy { hosts[0].answers[$0] != nil } }, within: .seconds(4))
        XCTAssertEqual(tokens.count { if case .found? = hosts[0].answers[$0] { true } else { false } }, tokens.count)
    }

    func test_burstOfJobs_wakesAllWaitersThatItServes_atOnce() {
        let tokens = (0..<30).map { number in
            submit(commands("blpop q 0"), at: hosts[number % 3])
            nodes.run(for: .milliseconds(20))
            return token
        }
        submit(commands("rpush q" + (0..<20).map { " job\($0)" }.joined()), at: hosts[0])
        XCTAssertEqual(hosts[0].node?.service.blockedClients.wokenCount, 20, "in the turn of the push")
        let jobs = tokens.map { replies(to: $0) }
        XCTAssertEqual(Set(jobs.prefix(20).compactMap(\.self)).count, 20)
        XCTAssertEqual(jobs.suffix(10).compactMap(\.self), [])
        XCTAssertEqual(hosts[0].node?.service.blockedClients.waiterCount, 10)
    }

    // MARK: Reads of copies

    private func readCopy(_ line: String, at host: TestHost, floor: Version = .zero) -> [String]? {
        guard case .procedure(var procedure) = commands(line, isWrite: false) else { return nil }
        procedure.floor = floor
        token += 1
        nodes.turn(host) { $0.coordinator.submit(.procedure(procedure), key: [], slot: slot, consistency: .one, token: token) }
        return replies(to: token)
    }

    func test_collection_atOne_isReadFromTheCopy_unlessItIsBehindOrTheReplyIsLong() {
        fillList(6_000)
        nodes.run(for: .seconds(1))
        XCTAssertEqual(readCopy("lrange list 0 999", at: hosts[1])?.first?.prefix(5), "*1000")
        XCTAssertEqual(hosts[1].servers[token], hosts[1].id)
        XCTAssertEqual(readCopy("lrange list 0 -1", at: hosts[1])?.first?.prefix(5), "*6000")
        XCTAssertEqual(hosts[1].servers[token], hosts[0].id)
        XCTAssertEqual(readCopy("llen list", at: hosts[1], floor: SeenVersions.unknown), [":6000"])
        XCTAssertEqual(hosts[1].servers[token], hosts[0].id)
    }

    func test_waiter_whoseClientGoesDuringItsFirstTry_takesNothing() {
        submit(commands("blpop q 0"), at: hosts[1])
        hosts[1].node?.coordinator.endWaiting(token)
        XCTAssertEqual(replies(to: token), ["*-1"])
        XCTAssertEqual(hosts[0].node?.service.blockedClients.waiterCount, 0)
    }

    func test_longReply_ofAListThatIsChangedAndDeletedMeanwhile_isWhole() {
        fillList(2_000)
        submit(commands("lrange list 0 -1", isWrite: false), commands("lset list 1500 y"), commands("del list"), at: hosts[1])
        let element = " $200 " + String(repeating: "x", count: 200)
        XCTAssertTrue(replies(to: token - 2) == ["*2000" + String(repeating: element, count: 2_000)])
        nodes.run(for: .seconds(3))
        XCTAssertEqual(hosts.map { replica($0)?.tally.spaces.isEmpty }, [true, true, true], "no page and no garbage stays")
    }

    func test_longReply_whoseLeaderDies_beginsAgain_unlessALaterCommandMayHaveRun() {
        for hasLaterCommands in [false, true] {
            setUp()
            fillList(2_000)
            hosts[1].hasLaterCommands = hasLaterCommands
            nodes.intercept = { [leader = hosts[0]] message in
                guard case .request = message else { return false }
                return leader.node?.service.snapshots.isEmpty == false
            }
            submit(commands("lrange list 0 -1", isWrite: false), at: hosts[1])
            nodes.run(for: .milliseconds(20))
            XCTAssertNil(hosts[1].answers[token])
            nodes.intercept = { _ in false }
            nodes.kill(hosts[0])
            let isBusy = if case .busy = outcome() { true } else { false }
            XCTAssertEqual(isBusy, hasLaterCommands)
            let element = " $200 " + String(repeating: "x", count: 200)
            XCTAssertTrue(hasLaterCommands || replies(to: token) == ["*2000" + String(repeating: element, count: 2_000)])
        }
    }

    /// Behind a pending write, a lone node runs such a read as the leader.
    func test_longReply_atOne_thatTheLeaderBegins_isWhole() {
        nodes = TestNodes()
        let host = nodes.found(slots: [slot])
        nodes.run(for: .seconds(1))
        hosts = [host, host]
        fillList(2_000)
        let read = commands("lrange list 0 -1", isWrite: false)
        nodes.turn(host) { node in
            for operation in [commands("set a 1"), read, commands("lset list 1500 y")] {
                token += 1
                node.submit(operation, key: [], slot: slot, consistency: operation == read ? .one : .quorum, token: token)
            }
        }
        let element = " $200 " + String(repeating: "x", count: 200)
        XCTAssertTrue(replies(to: token - 1) == ["*2000" + String(repeating: element, count: 2_000)])
    }

    func test_copy_ofAListWithPages_outlivesItsSource() {
        fillList(50)
        XCTAssertEqual(
            run("redis.call('copy', 'list', 'b') redis.call('rename', 'b', 'c') return redis.call('del', 'list')"), ":1")
        nodes.run(for: .seconds(2))
        XCTAssertEqual(run("return #redis.call('lrange', 'c', 0, -1)"), ":50")
    }

    func test_transaction_thatOutgrowsItsWriteSet_doesNothing() {
        _ = run("redis.call('set', 'kept', 1)")
        let end = Limits.valueBytesMax - 1
        let writes = commands(
            "del kept", "setrange a \(end) x", "setrange b \(end) x", "setrange c \(end) x", "setrange d \(end) x",
            "setrange e \(end) x")
        guard case .procedure(var procedure) = writes else { return XCTFail() }
        procedure.manner = .whole
        submit(.procedure(procedure), at: hosts[0])
        XCTAssertEqual(outcome(), .refused(.procedureTooLarge))
        XCTAssertEqual(run("return redis.call('keys', '*')"), "*1 $4 kept")
    }

    // MARK: Scripts

    func test_script_thatRaisesAnError_keepsItsWrites() {
        XCTAssertTrue(run("for i = 1, 20 do redis.call('set', i, 'v') end error('no')").hasPrefix("-ERR"))
        XCTAssertEqual(run("return redis.call('dbsize')"), ":20")
    }

    func test_script_thatMeetsALimit_leavesNothing() {
        let reply = run("for i = 1, 20 do redis.call('set', i, 'v') end redis.call('get', string.rep('k', 70000))")
        XCTAssertTrue(reply.contains("key is over the limit"), reply)
        XCTAssertEqual(run("return redis.call('dbsize')"), ":0")
    }

    func test_script_seesCommittedPendingAndOwnKeys() {
        XCTAssertEqual(run("return redis.call('mset', 'a', 1, 'a1', 1, 'a2', 1, 'b', 1)"), "+OK")
        submit(
            script("redis.call('del', 'a1') redis.call('set', 'a3', 1)"),
            script("redis.call('set', 'a4', 1) return {table.concat(redis.call('keys', 'a*'), ','), redis.call('dbsize')}"),
            at: hosts[0])
        XCTAssertEqual(reply(), "*2 $10 a,a2,a3,a4 :5")
    }

    func test_script_behindOneOfThousandsOfKeys_findsEach() {
        submit(
            script(
                "for i = 0, 4 do local t = {} for j = 1, 1000 do t[2*j-1], t[2*j] = i * 1000 + j, j end redis.call('mset', unpack(t)) end"
            ),
            .procedure(Procedure([RESPCommand([Array("dbsize".utf8)])], in: database, .two, isWrite: false)),
            script("return redis.call('mget', 1, 999, 2500, 5000, 5001)"), at: hosts[0])
        XCTAssertEqual(reply(), "*5 $1 1 $3 999 $3 500 $4 1000 $-1")
    }

    func test_longReply_afterATakeover_isGivenAgainWhole_andExpires() {
        let text = "return string.rep('x', 5000) .. redis.call('incr', 'n')"
        let id = RequestID(origin: RequestID.originOfClient(7), number: 1)
        let first = run(text, as: ClientRequest(id: id, isRetry: false))
        XCTAssertTrue(first.hasSuffix("x1"))
        nodes.kill(hosts[0])
        XCTAssertEqual(run(text, as: ClientRequest(id: id, isRetry: true)), first)
        XCTAssertEqual(replica(hosts[1])?.keys, 1)
        XCTAssertTrue(nodes.run(until: { replica(hosts[1])?.tally.spaces.replyBytes == 0 }, within: .seconds(40)))
    }

    func test_longReply_thatItsCoordinatorHas_isDeleted() {
        _ = run("return string.rep('x', 5000)")
        XCTAssertEqual(replica(hosts[0])?.tally.spaces.replies, 1)
        nodes.run(for: .seconds(1))
        XCTAssertEqual(hosts.map { replica($0)?.tally.spaces.replies }, [0, 0, 0])
    }

    func test_longReplies_beyondTheBound_makeTheSlotBusy() {
        let replies = (1...UInt64(6)).map { number in
            let request = ClientRequest(id: RequestID(origin: RequestID.originOfClient(7), number: number), isRetry: false)
            submit(script("return string.rep(string.rep('x', 1024), 15 * 1024)"), at: hosts[0], as: request)
            return if case .busy? = outcome() { "busy" } else { "kept" }
        }
        XCTAssertEqual(replies, ["kept", "kept", "kept", "kept", "kept", "busy"])
    }

    func test_script_whosePrimaryVanishes_isRunByTheNextOnlyIfItMay() {
        submit(
            script("return redis.call('incrby', 'n', 10)", lossesMax: 1), script("return redis.call('incr', 'n')"), at: hosts[1])
        nodes.kill(hosts[0])
        XCTAssertEqual(reply(), ":1")
        XCTAssertEqual(hosts[1].answers[token - 1], .refused(.interrupted))
    }

    func test_script_behindAWriteWithoutMajority_isNotEntered() {
        // The links stay open: without them the primary would find itself cut off and end the requests.
        let primary = hosts[0]
        nodes.isSilenced = { $0 !== primary }
        submit(script("return redis.call('incr', 'n')"), at: hosts[0])
        nodes.run(for: .milliseconds(200))
        submit(script("return redis.call('incr', 'n')"), at: hosts[0])
        nodes.run(for: .seconds(3))
        XCTAssertEqual(replica(hosts[0])?.log.pendingCount, 1)
        XCTAssertEqual(outcome(), .busy("writes of slot 3217 wait for their majority"))
    }

    func test_script_inALongTurn_waitsForAnother() {
        hosts[0].node?.service.runState.isTurnLong = { true }
        submit(script("return redis.call('incr', 'n')"), at: hosts[1])
        nodes.run(for: .milliseconds(300))
        XCTAssertNil(hosts[1].answers[token])
        hosts[0].node?.service.runState.isTurnLong = { false }
        XCTAssertEqual(reply(), ":1")
    }

    func test_script_heldWhileItsOwnNodeStalls_isRunAfterwards() {
        hosts[0].node?.service.runState.isTurnLong = { true }
        submit(script("return redis.call('incr', 'n')"), at: hosts[0])
        hosts[0].node?.service.runState.isTurnLong = { false }
        nodes.stall(for: .seconds(2), thenTick: hosts[0])
        XCTAssertNil(hosts[0].answers[token])
        XCTAssertEqual(replica(hosts[0])?.log.pendingCount, 1)
    }

    func test_answer_thatIsReadRightAfterAStall_reachesTheClient() {
        submit(script("return redis.call('incr', 'n')"), at: hosts[1])
        nodes.stall(for: .seconds(2), thenTick: hosts[1])
        XCTAssertNil(hosts[1].answers[token])
        XCTAssertEqual(reply(), ":1")
    }

    func test_request_afterAVeryLongStall_endsAtOnce() {
        submit(script("return redis.call('incr', 'n')"), at: hosts[1])
        nodes.stall(for: .seconds(6), thenTick: hosts[1])
        XCTAssertEqual(hosts[1].answers[token]?.mayHaveWritten, true)
    }

    func test_events_areToldAfterTheCommit_andNotOfWhatWasTakenBack() {
        var events: [String] = []
        hosts[0].node?.service.keyEvents.onKeyEvent = {
            events.append("\($0.kind.rawValue) \(String(decoding: $0.key, as: UTF8.self))")
        }
        submit(
            script("redis.call('set', 'z', 1) redis.call('get', string.rep('k', 70000))"),
            script("redis.call('set', 'a', 1, 'ex', 99) redis.call('rename', 'a', 'b')"), at: hosts[0])
        XCTAssertEqual(events, [])
        _ = outcome()
        XCTAssertEqual(events, ["new a", "set a", "expire a", "new b", "rename_from a", "rename_to b"])
    }

    func test_keysOfTwoDatabases_inOneSlot_areListedAndCountedApart() {
        let keys = ["a{db1}", "~{db1}"].map { Array($0.utf8) }
        for key in keys { submit(.set(value: [1], ttlMilliseconds: nil), key: key, at: hosts[1]) }
        _ = run("redis.call('set', '', 1) redis.call('set', 'a{db1}', 2, 'ex', 99) redis.call('set', 'c', 3)")
        submit(.query(.keys(after: nil, countMax: 10)), at: hosts[1])
        XCTAssertEqual(outcome(), .answer(.keys(keys, after: nil, total: 2)))
        submit(.query(.names(.database, after: nil, countMax: 10)), at: hosts[1])
        XCTAssertEqual(outcome(), .answer(.keys([[], keys[0], [0x63]].map(database.name), after: nil, total: 3)))
        XCTAssertEqual(hosts[0].node?.service.keyQueries.keysLed(), KeyCounts(keys: 2))
        XCTAssertEqual(hosts[0].node?.service.keyQueries.databasesLed().map(\.counts), [KeyCounts(keys: 3, expiring: 1)])
    }
}

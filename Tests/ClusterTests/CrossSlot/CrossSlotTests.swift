import TorcInterface
import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcServing
@testable import TorcCoordination
@testable import TorcReplication

/// Reservations, locks and their recovery, step by step, on whole nodes in virtual time.
final class CrossSlotTests: XCTestCase {
    private var ring = DatabaseRing.split()
    private let keys = ["{db1}a", "{db2}b"].map { Array($0.utf8) }
    private var slots: [Slot] { keys.map(Slot.init(key:)) }

    private func transaction(_ text: String) -> TorcRequests.Operation {
        guard case .procedure(var procedure) = ring.commands(text, in: .zero) else { return .get }
        procedure.spansSlots = true
        return .procedure(procedure)
    }

    private func run(_ text: String) -> String { DatabaseRing.text(of: ring.ask(transaction(text))) }
    private var values: String { run("mget {db1}a {db2}b") }
    private func ask(_ step: CrossSlotStep, _ index: Int) -> Outcome? { ring.ask(.crossSlot(step), in: slots[index]) }

    private func fetch(age: UInt64) -> CrossSlotStep {
        var fetch = SlotFetch(
            for: TransactionID(startedAt: Timestamp(milliseconds: age), request: RequestID(origin: 9, number: 1)))
        fetch.locksSlot = true
        return .fetch(fetch)
    }

    private func reserve(_ index: Int, age: UInt64 = 5) -> SlotLock.ID {
        guard case .answer(.fetched(let answer)) = ask(fetch(age: age), index) else {
            XCTFail("not reserved")
            return SlotLock.ID(slot: slots[index], version: .zero)
        }
        return SlotLock.ID(slot: slots[index], version: answer.ticket)
    }

    private func setting(_ index: Int) -> SlotEffects {
        var effects = SlotEffects()
        effects.changes = [LogEntry.KeyedChange(key: keys[index], change: .set(.plain(Array("new".utf8)), expiry: nil))]
        return effects
    }

    /// What a coordinator does up to the last vote, which is returned. The effects of the second slot are staged.
    private func prepare() -> CrossSlotStep {
        let (last, other) = (reserve(0), reserve(1))
        var effects = setting(1)
        effects.isStaged = true
        XCTAssertEqual(ask(.stage(other.version, effects), 1)?.mayHaveWritten, true)
        effects.changes = []
        XCTAssertEqual(ask(ring.vote(effects, under: other, among: slots), 1)?.mayHaveWritten, true)
        return ring.vote(setting(0), under: last, among: slots)
    }

    private var isNothingStaged: Bool {
        ring.nodes.run(until: { [self] in
            ring.nodes.hosts.filter(\.isRunning).allSatisfy { host in
                host.store.chunk(of: slots[1], after: nil, bytesMax: 1 << 20).entries.allSatisfy {
                    ![.lock, .staged].contains(Space(of: $0.key, in: slots[1]))
                }
            }
        })
    }

    func test_coordinator_thatFallsSilentBeforeTheLastVote_changesNothingAndCannotVoteLater() {
        let lastVote = prepare()
        let began = ring.nodes.now
        XCTAssertEqual(ring.ask(.get, key: keys[1], in: slots[1]), .notFound)
        XCTAssertLessThanOrEqual(ring.nodes.now.since(began), ReplicatorSettings().failoverAfter)
        XCTAssertEqual(ask(lastVote, 0), .refused(.interrupted))
        XCTAssertEqual(values, "*2 $-1 $-1")
        XCTAssertTrue(isNothingStaged)
    }

    func test_coordinator_thatFallsSilentAfterTheLastVote_hasItsWorkEnded() {
        XCTAssertEqual(ask(prepare(), 0)?.mayHaveWritten, true)
        XCTAssertEqual(values, "*2 new new")
        XCTAssertTrue(isNothingStaged)
    }

    func test_stagedEffects_whoseReservationEnds_areDiscardedAtOnce() {
        let lock = reserve(1)
        var effects = setting(1)
        effects.isStaged = true
        XCTAssertEqual(ask(.stage(lock.version, effects), 1)?.mayHaveWritten, true)
        let began = ring.nodes.now
        _ = ask(.release(lock.version), 1)
        XCTAssertTrue(isNothingStaged)
        XCTAssertLessThan(ring.nodes.now.since(began), .milliseconds(200))
        XCTAssertEqual(ask(.stage(lock.version, effects), 1), .refused(.interrupted))
        XCTAssertEqual(values, "*2 $-1 $-1")
    }

    func test_stagedEffects_thatArePendingWhenTheirReservationEnds_areDiscardedToo() throws {
        let lock = reserve(1)
        let leader = try XCTUnwrap(ring.nodes.hosts.first { $0.node?.replicator.replica(slots[1]).leadership != nil })
        var effects = setting(1)
        effects.isStaged = true
        XCTAssertEqual(ask(.stage(lock.version, effects), 1)?.mayHaveWritten, true)
        ring.nodes.isSilenced = { $0 !== leader }
        ring.nodes.turn(leader) { node in
            for step in [CrossSlotStep.stage(lock.version, effects), .release(lock.version)] {
                node.coordinator.ask(.crossSlot(step), of: [], in: slots[1]) { _ in }
            }
        }
        ring.nodes.run(for: .milliseconds(20))
        ring.nodes.isSilenced = { _ in false }
        XCTAssertEqual(ring.ask(.add(1), key: keys[1], in: slots[1])?.mayHaveWritten, true)
        XCTAssertTrue(isNothingStaged)
    }

    private func valuesAfterAFailoverBehindTheLastVote() throws -> String {
        XCTAssertEqual(ask(prepare(), 0)?.mayHaveWritten, true)
        ring.nodes.kill(try XCTUnwrap(ring.nodes.hosts.first { $0.node?.replicator.replica(slots[1]).leadership != nil }))
        ring.nodes.run(for: .seconds(4))
        return values
    }

    func test_stagedEffects_ofAVote_surviveTheirLeader() throws {
        XCTAssertEqual(try valuesAfterAFailoverBehindTheLastVote(), "*2 new new")
        #if DEFECTS
            ring = DatabaseRing.split { $0.replication.defect = .discardVotedPieces }
            XCTAssertEqual(try valuesAfterAFailoverBehindTheLastVote(), "*2 new $-1")
        #endif
    }

    private func valuesAfterTheStagedLockHasRotted() throws -> String {
        let lastVote = prepare()
        let leader = try XCTUnwrap(ring.nodes.hosts.first { $0.node?.replicator.replica(slots[1]).leadership != nil })
        XCTAssertEqual(ask(lastVote, 0)?.mayHaveWritten, true)
        leader.store.rot(SlotLock.name(in: slots[1]), in: slots[1], to: [0xFF])
        _ = values
        ring.nodes.run(for: .seconds(4))
        return values
    }

    func test_stagedLock_thatRots_isRepairedAndCommitted() throws {
        XCTAssertEqual(try valuesAfterTheStagedLockHasRotted(), "*2 new new")
        #if DEFECTS
            ring = DatabaseRing.split { $0.replication.defect = .abortCorruptLocks }
            XCTAssertEqual(try valuesAfterTheStagedLockHasRotted(), "*2 new $-1")
        #endif
    }

    func test_reservation_isTakenByAnOlderTransactionAndAwaitedByAYoungerOne() {
        let (robbed, older) = (reserve(0, age: 5), reserve(0, age: 4))
        XCTAssertEqual(ask(.validate(robbed.version), 0), .refused(.interrupted))
        let younger = ring.send(.crossSlot(fetch(age: 6)), in: slots[0], to: ring.followers[0])[0]
        ring.nodes.run(for: .milliseconds(200))
        XCTAssertNil(younger())
        XCTAssertEqual(ask(.validate(older.version), 0), .answer(.count(0)))
        guard case .answer(.fetched) = ring.wait(for: younger) else { return XCTFail("the younger one did not get the slot") }
    }

    private func validationWithoutAMajority() -> Outcome? {
        let held = reserve(0)
        ring.nodes.intercept = { _ in true }
        let answer = ring.send(.crossSlot(.validate(held.version)), in: slots[0], to: ring.leader)[0]
        ring.nodes.run(for: .milliseconds(100))
        return answer()
    }

    func test_validation_waitsUntilAMajorityConfirmsTheLeader() {
        XCTAssertNil(validationWithoutAMajority())
        #if DEFECTS
            ring = DatabaseRing.split { $0.replication.defect = .validateUnconfirmed }
            XCTAssertEqual(validationWithoutAMajority(), .answer(.count(0)))
        #endif
    }

    func test_heldRequest_goesBeforeTheNextReservation() {
        let held = reserve(0)
        let read = ring.send(.get, key: keys[0], in: slots[0], to: ring.followers[0])[0]
        ring.nodes.run(for: .milliseconds(100))
        ring.send(.crossSlot(.release(held.version)), .crossSlot(fetch(age: 6)), in: slots[0])
        ring.nodes.run(for: .milliseconds(200))
        XCTAssertEqual(read(), .notFound)
    }

    func test_blockedCommand_isWokenInASlotThatIsReservedAgainAtOnce() {
        var pop = Procedure([RESPCommand(["blpop", "{db1}list", "0"].map { Array($0.utf8) })], in: .zero, .two, isWrite: true)
        pop.manner = .alone
        ring.send(.procedure(pop), in: slots[0], to: ring.followers[0])
        ring.nodes.run(for: .milliseconds(200))
        ring.send(ring.commands("rpush {db1}list job", in: .zero), .crossSlot(fetch(age: 6)), in: slots[0])
        ring.nodes.run(for: .milliseconds(200))
        XCTAssertEqual(
            ring.replica(at: ring.leader).flatMap { ring.leader.node?.service.waitingRequests.waiting(in: $0).count }, 1,
            "its try waits for the reservation")
    }

    func test_transactions_ofOneNodeOnTheSameSlots_shareTheirLogEntries() throws {
        XCTAssertEqual(run("mset {db1}a 0 {db2}b 0"), "+OK")
        ring.nodes.run(for: .milliseconds(200))
        let before = try XCTUnwrap(ring.replica(at: ring.leader)).log.position.sequence
        let add = transaction("incr {db1}a;incr {db2}b")
        let answers = ring.send(add, add, add, add, add, add, add, add).map { DatabaseRing.text(of: ring.wait(for: $0)) }
        XCTAssertEqual(answers, (1...8).map { ":\($0) :\($0)" })
        XCTAssertLessThanOrEqual(try XCTUnwrap(ring.replica(at: ring.leader)).log.position.sequence - before, 4)
    }

    func test_calls_ofALongScript_shareATransactionToo() {
        let sha = String(repeating: "c", count: Script.shaBytes)
        guard case .procedure(var procedure) = transaction("evalsha \(sha) 2 {db1}a {db2}b") else {
            return XCTFail("no procedure")
        }
        let text = "redis.call('incr', KEYS[1]) return redis.call('incr', KEYS[2])" + String(repeating: " ", count: 40_000)
        procedure.scripts = [Script(sha: Array(sha.utf8), text: Array(text.utf8), isReadOnly: false)]
        let call = TorcRequests.Operation.procedure(procedure)
        let answers = ring.send(call, call, call, call, call).map { DatabaseRing.text(of: ring.wait(for: $0)) }
        XCTAssertEqual(answers, (1...5).map { ":\($0)" })
        XCTAssertEqual(ring.leader.node?.coordinator.crossSlot.counts.runs, 2)
    }

    func test_transaction_thatChangesNothing_isInNoLog() {
        let before = ring.replica(at: ring.leader)?.log.position
        XCTAssertEqual(run("smove {db1}a {db2}b x"), ":0")
        XCTAssertEqual(ring.replica(at: ring.leader)?.log.position, before)
    }

    func test_inquiry_thatFindsTheRefusalOfItsScript_isNotTakenForAnEmptyTransaction() {
        let (host, name) = (
            ring.leader, ClientRequest(id: RequestID(origin: RequestID.originOfClient(7), number: 1), isRetry: false)
        )
        func submit(_ operation: TorcRequests.Operation, token: UInt64) -> Outcome? {
            ring.nodes.turn(host) {
                $0.coordinator.submit(operation, key: [], slot: slots[0], consistency: .quorum, token: token, request: name)
            }
            return ring.wait { host.answers[token] }
        }
        XCTAssertEqual(DatabaseRing.text(of: submit(ring.commands("incr {db1}a;incr {db2}b", in: .zero), token: 1)), ":1 :1")
        XCTAssertNotNil(submit(.procedure(.inquiry()), token: 2)?.unavailability)
    }

    /// Renews what `reserve` has reserved for so many steps of 0.3 s.
    private func hold(_ index: Int, steps: Int, isLong: Bool) {
        let owner = TransactionID(startedAt: Timestamp(milliseconds: 5), request: RequestID(origin: 9, number: 1))
        for _ in 0..<steps {
            _ = ask(.renew(owner, isLong: isLong), index)
            ring.nodes.run(for: .milliseconds(300))
        }
    }

    func test_request_behindAShortTransactionThatIsStuck_isRefusedByItsDeadline() {
        _ = reserve(0)
        let read = ring.send(.get, key: keys[0], in: slots[0], to: ring.followers[0])[0]
        hold(0, steps: 6, isLong: false)
        guard case .busy = read() else { return XCTFail("\(String(describing: read()))") }
    }

    func test_request_behindALineOfShortTransactions_waitsPastItsDeadline() {
        var ticket = reserve(0).version
        let line = (6...12).map { ring.send(.crossSlot(fetch(age: $0)), in: slots[0])[0] }
        let read = ring.send(.get, key: keys[0], in: slots[0], to: ring.followers[0])[0]
        for next in line {
            ring.nodes.run(for: .milliseconds(400))
            _ = ask(.release(ticket), 0)
            guard case .answer(.fetched(let answer)) = ring.wait(for: next) else {
                return XCTFail("\(String(describing: next()))")
            }
            ticket = answer.ticket
        }
        _ = ask(.release(ticket), 0)
        XCTAssertEqual(ring.wait(for: read), .notFound)
    }

    func test_request_behindATransactionThatWaitsForALongOne_waitsToo() {
        _ = reserve(1)
        let write = ring.send(transaction("msetnx {db1}a 1 {db2}b 2"))[0]
        hold(1, steps: 1, isLong: true)
        let read = ring.send(ring.commands("get {db1}a", in: .zero, isWrite: false), in: slots[0], to: ring.followers[0])[0]
        hold(1, steps: 12, isLong: true)
        XCTAssertNil(read())
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: write)), ":1")
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: read)), "1")
    }

    func test_status_namesWhoWaitsForASlotThatIsHeldLong() {
        _ = reserve(0)
        let read = ring.send(.get, key: keys[0], in: slots[0], to: ring.followers[0])[0]
        hold(0, steps: 10, isLong: true)
        XCTAssertNil(read())
        let warning = ring.leader.node?.service.admission.lockWarnings.first ?? ""
        XCTAssertTrue(warning.contains("from \(ring.followers[0].id) wait in slot \(slots[0])"), warning)
        XCTAssertEqual(ring.wait(for: read), .notFound)
    }
}

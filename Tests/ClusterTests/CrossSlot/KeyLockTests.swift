import TorcModel
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcServing

/// Transactions across two wide shards, step by step, on five whole nodes in virtual time.
final class KeyLockTests: XCTestCase {
    private var ring = KeyLockTests.makeRing { _ in }
    private let slots = [DatabaseRing.one, DatabaseRing.two].map { $0.slot(of: []) }

    private static func makeRing(_ change: (inout NodeSettings) -> Void) -> DatabaseRing {
        DatabaseRing(count: 5) {
            $0.layout = .auto
            change(&$0)
        }
    }

    private func slot(_ key: String) -> Slot { Slot(key: Array(key.utf8)) }

    private func fetch(_ key: String, age: UInt64, isShared: Bool = false, ticket: Version? = nil) -> () -> Outcome? {
        var fetch = SlotFetch(
            for: TransactionID(startedAt: Timestamp(milliseconds: age), request: RequestID(origin: 9, number: age)))
        (fetch.names, fetch.isShared, fetch.ticket) = ([Array(key.utf8)], isShared, ticket)
        return ring.send(.crossSlot(.fetch(fetch)), in: slot(key))[0]
    }

    private func lock(_ key: String, age: UInt64 = 5, isShared: Bool = false) -> SlotLock.ID {
        let outcome = soon(fetch(key, age: age, isShared: isShared))
        guard case .answer(.fetched(let answer)) = outcome else {
            XCTFail("\(key) is not locked: \(String(describing: outcome))")
            return SlotLock.ID(slot: slot(key), version: .zero)
        }
        return SlotLock.ID(slot: slot(key), version: answer.ticket)
    }

    /// The outcome after a time in which no reservation expires.
    private func soon(_ answer: () -> Outcome?) -> Outcome? {
        ring.nodes.run(until: { answer() != nil }, within: .milliseconds(40))
        return answer()
    }

    /// Requests of one node share a connection here, so each one that is left waiting comes from another node.
    private func command(_ text: String, isWrite: Bool = true, from index: Int = 0) -> () -> Outcome? {
        ring.send(ring.commands(text, in: .zero, isWrite: isWrite), to: ring.followers[index])[0]
    }

    private func step(_ step: CrossSlotStep, in slot: Slot) -> () -> Outcome? {
        var outcome: Outcome?
        ring.nodes.turn(ring.followers[3]) { $0.coordinator.ask(.crossSlot(step), of: [], in: slot) { outcome = $0 } }
        return { outcome }
    }

    private func setting(_ key: String) -> SlotEffects {
        var effects = SlotEffects()
        effects.changes = [LogEntry.KeyedChange(key: Array(key.utf8), change: .set(.plain(Array("new".utf8)), expiry: nil))]
        return effects
    }

    private func vote(_ key: String, under lock: SlotLock.ID, among slots: [Slot], attempt: UInt64 = 5, cut: UInt64 = 0) -> () ->
        Outcome?
    {
        step(ring.vote(setting(key), under: lock, among: slots, attempt: attempt, cut: cut), in: lock.slot)
    }

    override func setUp() {
        XCTAssertEqual(ring.replica(at: ring.leader)?.spansRing, false)
    }

    func test_lock_holdsItsKeyAndNoOtherOfTheSlot() {
        let held = lock("{db1}a")
        XCTAssertEqual(DatabaseRing.text(of: soon(command("set {db1}b 1; get {db1}b"))), "+OK 1")
        XCTAssertNotEqual(lock("{db1}c", age: 6), held)
        let (read, write) = (command("get {db1}a", isWrite: false), command("incr {db1}a", from: 1))
        XCTAssertEqual([soon(read), soon(write)], [nil, nil])
        XCTAssertEqual(
            soon(vote("{db1}a", under: held, among: [held.slot]))?.mayHaveWritten, true)
        XCTAssertEqual(DatabaseRing.text(of: soon(read)), "new")
        XCTAssertTrue(DatabaseRing.text(of: soon(write)).hasPrefix("-ERR value is not an integer"))
    }

    private func plainReadOfALockedKey() -> Outcome? {
        _ = lock("{db1}a")
        return soon(ring.send(.get, key: Array("{db1}a".utf8), to: ring.followers[0])[0])
    }

    func test_lock_holdsAPlainRead() {
        XCTAssertNil(plainReadOfALockedKey())
        #if DEFECTS
            ring = Self.makeRing { $0.replication.defect = .servePastKeyLocks }
            XCTAssertEqual(plainReadOfALockedKey(), .notFound)
        #endif
    }

    func test_lock_ofAMissingKey_holdsScansOfItsSlot() {
        _ = lock("{db1}a")
        XCTAssertNil(soon(command("keys {db1}*", isWrite: false)))
    }

    func test_waiter_holdsUpNoOtherSlotOrKeyOfOtherConnections() {
        _ = lock("{db1}a")
        XCTAssertNil(soon(command("get {db1}a", isWrite: false)))
        XCTAssertEqual(DatabaseRing.text(of: soon(command("set {db1}b 1", from: 1))), "+OK")
        XCTAssertEqual(ring.replica(at: ring.leader).map { ring.leader.node?.service.clearance.isLedSteadily($0) }, true)
    }

    func test_scan_isNotStarvedByYoungerTransactions() {
        let first = lock("{db1}a")
        let scan = command("keys {db1}*", isWrite: false)
        XCTAssertNil(soon(scan))
        let younger = fetch("{db1}b", age: 6)
        XCTAssertNil(soon(younger))
        _ = soon(step(.release(first.version), in: first.slot))
        XCTAssertEqual(DatabaseRing.text(of: soon(scan)), "*0")
        XCTAssertNotNil(soon(younger))
    }

    func test_requestBehindAStuckVote_timesOutWhileOtherTransactionsWork() {
        // The other participant's slot has no leader to ask.
        let (stuck, busy) = (lock("{db1}a"), lock("{db1}b", age: 6))
        XCTAssertEqual(soon(vote("{db1}a", under: stuck, among: [stuck.slot, Slot(key: [])]))?.mayHaveWritten, true)
        let read = command("get {db1}a", isWrite: false)
        for _ in 0..<40 where read() == nil {
            _ = fetch("{db1}b", age: 6, ticket: busy.version)
            ring.nodes.run(for: .milliseconds(100))
        }
        guard case .busy = read() else { return XCTFail(String(describing: read())) }
    }

    func test_sharedLock_admitsReadersAndNoWriter() {
        _ = (lock("{db1}a", age: 5, isShared: true), lock("{db1}a", age: 6, isShared: true))
        XCTAssertEqual(DatabaseRing.text(of: soon(command("get {db1}a", isWrite: false))), "$-1")
        XCTAssertNil(soon(command("set {db1}a 1")))
        XCTAssertNil(soon(fetch("{db1}a", age: 7)))
    }

    func test_furtherKey_isTakenFromAYoungerTransaction() {
        let (older, younger) = (lock("{db1}a", age: 5), lock("{db1}b", age: 6))
        XCTAssertNotNil(soon(fetch("{db1}b", age: 5, ticket: older.version)))
        XCTAssertEqual(soon(step(.validate(younger.version), in: younger.slot)), .refused(.interrupted))
    }

    func test_votes_ofOneSlot_surviveTheirLeader() {
        let (other, first, second) = (lock("{db2}other"), lock("{db1}a"), lock("{db1}b", age: 6))
        XCTAssertEqual(soon(vote("{db1}a", under: first, among: slots))?.mayHaveWritten, true)
        XCTAssertEqual(soon(vote("{db1}b", under: second, among: slots, attempt: 6))?.mayHaveWritten, true)
        XCTAssertEqual(soon(vote("{db2}other", under: other, among: slots))?.mayHaveWritten, true)
        ring.nodes.kill(ring.leader)
        XCTAssertEqual(DatabaseRing.text(of: ring.wait(for: command("mget {db1}a {db1}b", isWrite: false))), "*2 new $-1")
    }

    /// - Returns: what became of a transaction after a cut while one before it was prepared, and of a late one before it.
    private func transactionsAroundACut() -> (after: Outcome?, late: Outcome?) {
        // As in a ring that is being converted, where no shard is marked when a cut opens.
        ring.nodes.turn(ring.leader) { _ = $0.service.backupCuts.openCut() }
        let (before, after, late) = (lock("{db1}a"), lock("{db1}b", age: 6), lock("{db1}c", age: 7))
        XCTAssertEqual(soon(vote("{db1}a", under: before, among: slots, cut: 10))?.mayHaveWritten, true)
        let waiting = vote("{db1}b", under: after, among: slots, attempt: 6, cut: 20)
        let early = soon(waiting)
        _ = soon(step(.bundle(.commit(RequestID(origin: 9, number: 5), forgetting: [])), in: before.slot))
        XCTAssertEqual(soon(waiting)?.mayHaveWritten, true)
        return (early, soon(vote("{db1}c", under: late, among: slots, attempt: 7, cut: 10)))
    }

    func test_transactions_passTheMarkInTheOrderOfTheirCuts() {
        var outcomes = transactionsAroundACut()
        XCTAssertEqual([outcomes.after, outcomes.late], [nil, .refused(.interrupted)])
        #if DEFECTS
            ring = Self.makeRing { $0.replication.defect = .prepareAcrossCuts }
            outcomes = transactionsAroundACut()
            XCTAssertEqual([outcomes.after?.mayHaveWritten, outcomes.late?.mayHaveWritten], [true, true])
        #endif
    }
}

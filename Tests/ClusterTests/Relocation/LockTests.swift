import TorcBase
import TorcModel
import TorcTestStore
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcServing
@testable import TorcReplication

/// The ways of a relocation that chance seldom takes in the simulator, on three whole nodes in virtual time.
final class LockTests: XCTestCase {
    private let places = [1, 2].map { Relocation.Place([7], in: Database(number: $0)) }.sorted { $0.slot < $1.slot }
    private var swap: Relocation { .swap(places[0].database, places[1].database) }
    private var nodes = TestNodes()
    private var token: UInt64 = 1_000

    override func setUp() {
        nodes = TestNodes()
        let first = nodes.found(slots: places.map(\.slot))
        for number in 2...3 { _ = nodes.join(TestNodes.settings(number), through: first) }
        nodes.run(for: .seconds(8))
        for index in 0...1 { ask(.set(value: [UInt8(index)], ttlMilliseconds: nil), index) }
    }

    @discardableResult
    private func ask(_ operation: TorcModel.Operation, _ index: Int) -> Outcome? {
        let host = nodes.hosts[0]
        token += 1
        nodes.turn(host) {
            $0.coordinator.submit(
                operation, key: places[index].name, slot: places[index].slot, consistency: .quorum, token: token)
        }
        nodes.run(until: { host.answers[token] != nil }, within: .seconds(4))
        return host.answers[token]
    }

    private var values: [[UInt8]?] { (0...1).map { if case .found(let entry) = ask(.get, $0) { entry.value } else { nil } } }

    private func lock(_ index: Int, for relocation: Relocation, home: SlotLock.ID? = nil) -> SlotLock.ID {
        guard case .written(let version, _, _) = ask(.relocation(.lock(relocation, home: home)), index) else {
            XCTFail("no lock")
            return SlotLock.ID(slot: places[index].slot, version: .zero)
        }
        return SlotLock.ID(slot: places[index].slot, version: version)
    }

    /// What a driver does up to the decision.
    private func prepare() -> [SlotLock.ID] {
        let home = lock(0, for: swap)
        let locks = [home, lock(1, for: swap, home: home)]
        for index in 0...1 {
            let change = LogEntry.KeyedChange(
                key: places[index].stagedName, change: .set(.plain([UInt8(1 - index)]), expiry: nil))
            ask(.relocation(.stage(locks[index].version, [change])), index)
        }
        return locks
    }

    func test_driver_thatFallsSilentBeforeTheDecision_changesNothingAndCannotDecideLater() {
        let locks = prepare()
        XCTAssertEqual(values, [[0], [1]])
        XCTAssertEqual(ask(.relocation(.commit(locks[0].version, others: [locks[1]])), 0), .refused(.interrupted))
        XCTAssertEqual(values, [[0], [1]])
    }

    func test_driver_thatFallsSilentBehindTheDecision_hasItsWorkEnded() {
        let locks = prepare()
        ask(.relocation(.commit(locks[0].version, others: [locks[1]])), 0)
        XCTAssertEqual(values, [[1], [0]])
    }

    /// Swaps, and lets the home abort the first attempts as it does after a silence.
    private func swap(losingItsLocks losses: Int) throws -> Outcome? {
        let (host, home) = (nodes.hosts[0], places[0].slot)
        let leader = try XCTUnwrap(nodes.hosts.first { $0.node?.replicator.replica(home).leadership != nil })
        nodes.turn(host) { $0.coordinator.submit(.relocation(.whole(swap)), key: [], slot: home, consistency: .quorum, token: 1) }
        var lost: [SlotLock.ID] = []
        var lock: SlotLock.ID? { leader.node?.service.slotLocks.lock(at: home)?.id }
        while lost.count < losses {
            XCTAssertTrue(nodes.run(until: { lock.map { !lost.contains($0) } ?? false }))
            lost.append(try XCTUnwrap(lock))
            nodes.turn(leader) {
                $0.coordinator.ask(.relocation(.abort(lost[lost.count - 1].version)), of: [], in: home) { _ in }
            }
        }
        nodes.run(until: { host.answers[1] != nil })
        return host.answers[1]
    }

    func test_swap_thatLosesItsLocks_startsAgain() throws {
        guard case .written = try swap(losingItsLocks: 2) else { return XCTFail("it was given up") }
        XCTAssertEqual(values, [[1], [0]])
    }

    func test_swap_thatKeepsLosingItsLocks_isRefusedAndChangesNothing() throws {
        guard case .busy = try swap(losingItsLocks: 3) else { return XCTFail("it was not refused") }
        XCTAssertEqual(values, [[0], [1]])
    }

    private func primaryStore(_ index: Int) throws -> TestStore {
        try XCTUnwrap(nodes.hosts.first { $0.node?.replicator.replica(places[index].slot).leadership != nil }).store
    }

    func test_participantsLock_thatRotsBehindTheDecision_isRepairedAndCommitted() throws {
        let locks = prepare()
        ask(.relocation(.commit(locks[0].version, others: [locks[1]])), 0)
        try primaryStore(1).rot(SlotLock.name(in: places[1].slot), in: places[1].slot, to: [0xFF])
        XCTAssertEqual(values, [[1], [0]])
    }

    func test_decision_thatRots_isRepairedAndAnnounced() throws {
        let locks = prepare()
        ask(.relocation(.commit(locks[0].version, others: [locks[1]])), 0)
        try primaryStore(0).rot(locks[0].nameOfDecision, in: places[0].slot, to: [0, 0, 0, 0])
        XCTAssertEqual(values, [[1], [0]])
    }

    func test_swap_thatMeetsARottenKey_doesNotCarryIt() throws {
        try primaryStore(0).rot(places[0].name, in: places[0].slot, to: [9])
        guard case .unavailable = ask(.relocation(.whole(swap)), 0) else { return XCTFail("it was not refused") }
        XCTAssertEqual(values, [[0], [1]])
    }

    func test_lock_thatComesAgainBehindTheDecision_removesNothing() {
        let locks = prepare()
        ask(.relocation(.commit(locks[0].version, others: [locks[1]])), 0)
        ask(.relocation(.commit(locks[1].version)), 1)
        _ = lock(1, for: swap, home: locks[0])
        XCTAssertEqual(values, [[1], [0]])
    }

    func test_request_thatWaitsLongForALock_hearsWhy() {
        let away = SlotLock.ID(slot: Slot(key: []), version: Version(rawValue: 1))
        _ = lock(1, for: swap, home: away)
        XCTAssertEqual(
            ask(.delete, 1),
            .busy("slot \(places[1].slot) waits for the end of a SWAPDB between databases, which slot 0 has to decide"))
    }

    func test_swap_whereAMajorityIsFull_changesNothing() {
        for host in nodes.hosts.dropFirst() { host.store.shortage = .memory }
        nodes.run(for: .seconds(1))
        guard case .full = ask(.relocation(.whole(swap)), 0) else { return XCTFail("it was not refused") }
        XCTAssertEqual(values, [[0], [1]])
    }

    func test_move_ofALargeCollection_isStreamed() {
        let head = CollectionHead(.list, id: CollectionID(version: .zero, number: 1), pageBytes: 2 << 20)
        var bytes = [UInt8](repeating: 0, count: head.bytes)
        head.write(to: &bytes)
        ask(.write(Write(.set(.collection(bytes)), for: .forever)), 0)
        ask(.delete, 1)
        XCTAssertEqual(ask(.relocation(.whole(.move(places[0], to: places[1]))), 0)?.mayHaveWritten, true)
        XCTAssertEqual(values.map { $0 != nil }, [false, true])
    }

    func test_move_ofTooMuch_isRefused() {
        let head = CollectionHead(
            .list, id: CollectionID(version: .zero, number: 1), pageBytes: UInt64(Limits.relocationBytesMax) + 1)
        var bytes = [UInt8](repeating: 0, count: head.bytes)
        head.write(to: &bytes)
        ask(.write(Write(.set(.collection(bytes)), for: .forever)), 0)
        ask(.delete, 1)
        XCTAssertEqual(ask(.relocation(.whole(.move(places[0], to: places[1]))), 0), .refused(.relocationTooLarge))
        XCTAssertEqual(values, [bytes, nil])
    }
}

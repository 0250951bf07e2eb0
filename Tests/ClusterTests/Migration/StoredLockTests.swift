import TorcBase
import TorcModel
import TorcRequests
import TorcTestStore
import XCTest

@testable import TorcCluster
@testable import TorcReplication

/// What a ring with a shard for each slot had locked when it was killed.
final class StoredLockTests: XCTestCase {
    private let places = [1, 2].map { Relocation.Place([7], in: Database(number: $0)) }.sorted { $0.slot < $1.slot }
    private var swap: Relocation { .swap(places[0].database, places[1].database) }
    private var ids: [SlotLock.ID] {
        places.map { SlotLock.ID(slot: $0.slot, version: Version(epoch: OldFolders.epoch, sequence: 2)) }
    }
    private var tickets: [SlotLock.ID] { places.map { SlotLock.ID(slot: $0.slot, version: .ticket(1, in: OldFolders.epoch)) } }
    private var ring: OldFolders!

    override func setUp() {
        ring = OldFolders(slots: places.map(\.slot))
        for index in 0...1 { ring.put([UInt8(index)], places[index].name, in: places[index].slot) }
    }

    private var values: [[UInt8]?] { places.map { ring.value($0.name, in: $0.slot) } }

    /// No lock, decision or staged key is left.
    private func assertResolved(line: UInt = #line) {
        XCTAssertTrue(ring.nodes.run(until: { ring.nodes.hosts.allSatisfy(isClean) }), line: line)
    }

    private func isClean(_ host: TestHost) -> Bool {
        places.allSatisfy { place in
            host.store.chunk(of: place.slot, after: nil, bytesMax: 1 << 20).entries.allSatisfy {
                ![.lock, .staged, .decisions].contains(Space(of: $0.key, in: place.slot))
            }
        }
    }

    private func lock(_ index: Int, for relocation: Relocation, _ state: SlotLock.State, staging value: UInt8?) {
        var lock = SlotLock(ids[index], home: ids[0], relocation: relocation)
        lock.state = state
        ring.put(lock)
        if let value { ring.put([value], places[index].stagedName, in: places[index].slot) }
    }

    private func decideSwap() {
        lock(0, for: swap, .committed, staging: 1)
        lock(1, for: swap, .open, staging: 0)
        ring.putDecision(of: ids[0], others: [ids[1]])
    }

    func test_swap_thatWasUndecided_changesNothing() throws {
        lock(0, for: swap, .open, staging: 1)
        lock(1, for: swap, .open, staging: 0)
        try ring.start()
        assertResolved()
        XCTAssertEqual(values, [[0], [1]])
    }

    func test_swap_thatWasDecided_isFinishedBeforeTheFirstRead() throws {
        decideSwap()
        try ring.start()
        XCTAssertEqual(values, [[1], [0]])
        assertResolved()
    }

    func test_swap_ofManyKeys_isFinishedInPieces() throws {
        decideSwap()
        let keys = (10..<30).map { [UInt8($0)] }
        for key in keys {
            ring.put(key, places[0].database.name(of: key), in: places[0].slot)
            ring.put(key, Relocation.Place(key, in: places[1].database).stagedName, in: places[1].slot)
        }
        try ring.start { $0.serving.walkEntriesMax = 3 }
        assertResolved()
        for key in keys { XCTAssertEqual(places.map { ring.value($0.database.name(of: key), in: $0.slot) }, [nil, key]) }
    }

    func test_move_thatWasDecided_removesItsSource() throws {
        let move = Relocation.move(places[0], to: places[1])
        lock(0, for: move, .committed, staging: nil)
        lock(1, for: move, .open, staging: 0)
        ring.putDecision(of: ids[0], others: [ids[1]])
        try ring.start()
        XCTAssertEqual(values, [nil, [0]])
        assertResolved()
    }

    func test_lock_thatCameAgainBehindTheDecision_removesNothing() throws {
        lock(1, for: swap, .open, staging: nil)
        ring.putDecision(of: ids[0], others: [SlotLock.ID(slot: places[1].slot, version: Version(epoch: 1, sequence: 1))])
        try ring.start()
        assertResolved()
        XCTAssertEqual(values, [[0], [1]])
    }

    private func rot(_ name: [UInt8], in index: Int, to bytes: [UInt8]) {
        // `OldFolders` gives the slots their leaders in turn.
        ring.nodes.hosts[index].store.rot(name, in: places[index].slot, to: bytes)
        let notices = { self.ring.nodes.hosts[index].notices }
        XCTAssertTrue(ring.nodes.run(until: { notices().contains { $0.contains("is mended") } }), "\(notices())")
    }

    func test_participantsLock_thatRotsBehindTheDecision_isRepairedAndCommitted() throws {
        decideSwap()
        try ring.start()
        rot(SlotLock.name(in: places[1].slot), in: 1, to: [0xFF])
        assertResolved()
        XCTAssertEqual(values, [[1], [0]])
    }

    func test_decision_thatRots_isRepairedAndAnnounced() throws {
        decideSwap()
        try ring.start()
        rot(ids[0].nameOfDecision, in: 0, to: [0, 0, 0, 0])
        assertResolved()
        XCTAssertEqual(values, [[1], [0]])
    }

    private func prepareTransaction(home: SlotLock.ID) {
        var lock = SlotLock(tickets[1], home: home)
        lock.intent = .changes([LogEntry.KeyedChange(key: places[1].name, change: .set(value: [9], expiry: nil))])
        ring.put(lock)
    }

    func test_transaction_thatHeldAWholeSlot_followsItsDecision() throws {
        prepareTransaction(home: tickets[0])
        ring.putDecision(of: tickets[0], others: [tickets[1]])
        try ring.start()
        XCTAssertEqual(values, [[0], [9]])
        assertResolved()
    }

    func test_transaction_thatHeldAWholeSlotAndWasUndecided_isAborted() throws {
        prepareTransaction(home: tickets[0])
        try ring.start()
        XCTAssertEqual(values, [[0], [1]])
        assertResolved()
    }

    func test_request_thatWaitsLongForALock_hearsWhy() throws {
        prepareTransaction(home: SlotLock.ID(slot: Slot(key: []), version: tickets[0].version))
        try ring.start()
        XCTAssertEqual(
            ring.ask(.delete, places[1].name, in: places[1].slot),
            .busy("slot \(places[1].slot) waits for a cross-slot transaction, which slot 0 has to decide"))
    }
}

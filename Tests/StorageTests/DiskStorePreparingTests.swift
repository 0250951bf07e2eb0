import Synchronization
import TorcTestShards
import XCTest

@testable import TorcStorage

/// Threads fetch what is on disk only, and what they bring never hides something newer.
final class DiskStorePreparingTests: XCTestCase {
    /// Holds reads of the threads, as a slow disk would.
    private final class Gate: Sendable {
        let passes = Atomic(Int.max)
        let reads = Atomic(0)
        let wakes = Atomic(0)

        /// From now on only so many pass.
        func allow(_ count: Int) { passes.store(reads.load(ordering: .relaxed) + count, ordering: .relaxed) }
        func open() { passes.store(.max, ordering: .relaxed) }

        func pass() {
            let number = reads.add(1, ordering: .relaxed).newValue
            waitUntil("the gate opens", seconds: 60) { number <= passes.load(ordering: .relaxed) }
        }
    }

    private let gate = Gate()
    private let place = slot(1)

    private func key(_ number: Int) -> [UInt8] { Array("key\(1_000 + number)".utf8) }

    /// With the keys below 100, all on disk only.
    private func withStore(valueBytes: Int = 100, _ body: (DiskStore) throws -> Void) throws {
        let folder = try TemporaryFolder()
        var tuning = DiskTuning.tinyMemory
        tuning.memoryBytesMax = Table().bytes + (1 << 20)
        (tuning.stretchBytes, tuning.findingBytesMax) = (2_000, 100_000)
        tuning.onReadAhead = { [gate] in gate.pass() }
        let store = try DiskStore(path: folder.path, policy: .never, tuning: tuning) { [gate] in
            gate.wakes.add(1, ordering: .relaxed)
        }
        for number in 0..<100 { store.put(entry(1, bytes: valueBytes), key: key(number), in: place) }
        emptyTable(of: store)
        XCTAssertEqual(store.table.count, 0)
        defer {
            gate.open()
            store.close()
        }
        try body(store)
    }

    private func emptyTable(of store: DiskStore) {
        store.lend(bytes: .max)
        store.settle()
        store.lend(bytes: 0)
    }

    func test_append_ofKeysOnDiskOnly_isDurableOnceThreadsHaveFetchedThem() throws {
        try withStore { store in
            let before = store.commit(mustSync: false)
            gate.allow(0)
            for number in 60..<110 { store.append(logEntry(UInt64(number), key: key(number)), to: place.shard) }
            let ticket = store.commit(mustSync: false)
            waitUntil("several read at a time") { gate.reads.load(ordering: .relaxed) > 2 }
            XCTAssertEqual(store.durable, before)
            XCTAssertEqual([place, slot(2)].map { slot in store.isPreparing { $0 == slot } }, [true, false])
            let wakes = gate.wakes.load(ordering: .relaxed)
            gate.open()
            waitUntil("the loop hears of it") { store.durable == ticket && gate.wakes.load(ordering: .relaxed) > wakes }
            for number in 60..<110 {
                XCTAssertEqual(try store.entry(in: place, key: key(number)), number < 100 ? entry(1, bytes: 100) : nil)
            }
            XCTAssertEqual(store.loopLookUps, 0)
            XCTAssertEqual(try store.entries(of: place, bytesMax: 1_000).count, 100)
        }
    }

    func test_findings_ofKeysThatChangedAndWereWrittenBackMeanwhile_areDropped() throws {
        let numbers = [1, 2, 200, 201]
        for change in ["put", "remove", "removeAll"] {
            try withStore { store in
                // One stays behind, and the findings of the others wait for it.
                gate.allow(numbers.count - 1)
                store.prepare(numbers.map(key), in: place)
                waitUntil("the others are found") { store.writeLookUps.rounds.first?.findingCount == numbers.count - 1 }
                for number in numbers where change == "put" { store.put(entry(2), key: key(number), in: place) }
                for number in numbers where change == "remove" { store.remove(key: key(number), in: place) }
                if change == "removeAll" { store.removeAll(in: place) }
                store.put(entry(3), key: key(300), in: place)
                emptyTable(of: store)
                gate.open()
                waitUntil("all are found") { !store.isPreparing(where: { $0 == place }) }
                for number in numbers {
                    XCTAssertEqual(try store.entry(in: place, key: key(number)), change == "put" ? entry(2) : nil, change)
                }
                emptyTable(of: store)
                XCTAssertEqual(store.table.count, 0)
            }
        }
    }

    func test_findings_beyondWhatMayWait_areReadByTheLoop() throws {
        let bytes = 60_000
        try withStore(valueBytes: bytes) { store in
            store.prepare((0..<5).map(key), in: place)
            waitUntil("all are read") { !store.isPreparing(where: { $0 == place }) }
            for number in 0..<5 { XCTAssertEqual(try store.entry(in: place, key: key(number)), entry(1, bytes: bytes)) }
            XCTAssertEqual(store.loopLookUps, 3)
        }
    }

    func test_fetch_heldUpByTheDisk_delaysNoBatch_andEndsWithTheKeysInMemory() throws {
        try withStore { store in
            gate.allow(0)
            let number = try XCTUnwrap(store.fetch([key(1), key(200)], in: place))
            store.put(entry(2), key: key(2), in: slot(2))
            XCTAssertEqual(store.commit(mustSync: false), store.durable)
            XCTAssertLessThan(store.takeFetched(), number)
            gate.open()
            waitUntil("the fetch ends") { store.takeFetched() == number }
            XCTAssertEqual(try [1, 200].map { try store.entry(in: place, key: key($0)) }, [entry(1, bytes: 100), nil])
            XCTAssertEqual(store.loopLookUps, 0)
        }
    }

    func test_fetch_ofMoreThanMayWait_stopsReading() throws {
        try withStore(valueBytes: 60_000) { store in
            let before = gate.reads.load(ordering: .relaxed)
            XCTAssertNotNil(store.fetch((0..<100).map(key), in: place))
            waitUntil("the round is over") { store.readLookUps.rounds.first?.isOver == true }
            XCTAssertEqual(store.readLookUps.rounds.first?.findingCount, 2)
            XCTAssertLessThanOrEqual(gate.reads.load(ordering: .relaxed) - before, 2 + LookUps.threads)
        }
    }

    func test_fetch_ofAValueLargerThanTheMemory_endsWithItInMemory() throws {
        try withStore { store in
            let bytes = 40 << 20
            store.put(entry(2, bytes: bytes), key: key(0), in: place)
            emptyTable(of: store)
            let number = try XCTUnwrap(store.fetch([key(0)], in: place))
            waitUntil("the fetch ends") { store.takeFetched() == number }
            XCTAssertEqual(try store.entry(in: place, key: key(0))?.value.count, bytes)
            XCTAssertEqual(store.loopLookUps, 0)
        }
    }

    func test_store_isOverloaded_whileManyWritesAwaitTheirLookUps() throws {
        try withStore { store in
            gate.allow(0)
            for number in 1...300 {
                XCTAssertEqual(store.isOverloaded, number > 256)
                store.append(logEntry(UInt64(number), key: key(number)), to: place.shard)
            }
            _ = store.commit(mustSync: false)
            gate.open()
            waitUntil("the look-ups end") {
                _ = store.takeFetched()
                return !store.isOverloaded
            }
        }
    }

    func test_slotThatIsWhole_needsNoThread() throws {
        try withStore { store in
            store.append(logEntry(1), to: slot(2).shard)
            XCTAssertEqual(store.commit(mustSync: false), store.durable)
            XCTAssertTrue(store.prepareChunk(of: slot(2), after: key(0)))
            XCTAssertEqual(store.writeLookUps.count, 0)
        }
    }

    func test_prepareChunk_throughASlot_readsEachStretchOnceAndOneAhead() throws {
        try withStore { store in
            gate.allow(0)
            for _ in 0..<2 { XCTAssertFalse(store.prepareChunk(of: place, after: key(0))) }
            gate.open()
            waitUntil("the first stretch") { store.prepareChunk(of: place, after: key(0)) }
            waitUntil("the second is begun unasked") { gate.reads.load(ordering: .relaxed) == 2 }
            for number in 0..<100 { waitUntil("key \(number)") { store.prepareChunk(of: place, after: key(number)) } }
            XCTAssertEqual(gate.reads.load(ordering: .relaxed), 7)
            for _ in 0..<400 { store.onTick() }
            XCTAssertFalse(store.prepareChunk(of: place, after: key(0)), "long ago")
        }
    }
}

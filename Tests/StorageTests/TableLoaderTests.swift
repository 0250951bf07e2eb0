import TorcBase
import TorcModel
import TorcStore
import XCTest

@testable import TorcStorage

/// A store that loads its table after the start shows the same as one that has loaded it.
final class TableLoaderTests: XCTestCase {
    private static let slots = [0, 1, 700, 16_383].map(slot)
    private static let keyCount = 1_500

    private var tuning: DiskTuning = {
        var tuning = DiskTuning.tiny
        tuning.laterLoadedEntriesMin = 1
        return tuning
    }()
    private var model = StoreModel()

    private func open(_ folder: TemporaryFolder) throws -> DiskStore {
        try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
    }

    private func apply(_ step: StoreModel.Step, to store: DiskStore) {
        store.apply(step)
        model.apply(step)
    }

    private func tallies(_ tallies: [Tally]) -> TallyRun { tallies.reduce(into: TallyRun()) { $0.append($1) } }

    /// Several pieces of entries, of which every third expires.
    private func makeFolder(hasTallies: Bool = true) throws -> TemporaryFolder {
        let folder = try TemporaryFolder()
        let store = try open(folder)
        model = StoreModel()
        for slot in Self.slots {
            for number in 0..<Self.keyCount {
                let new = entry(UInt64(number + 1), bytes: 200, expiry: number % 3 == 0 ? UInt64(number + 1) : nil)
                apply(.put(new, key: Array("key\(number)".utf8), slot), to: store)
            }
            if hasTallies { store.setTallies(tallies([try store.tally(of: slot)])) }
            _ = store.commit(mustSync: false)
        }
        store.settle()
        store.close()
        return folder
    }

    private func change(_ store: DiskStore, count: Int, _ random: inout TorcBase.Random) throws {
        for _ in 0..<count {
            let slot = Self.slots[Int.random(in: 0..<Self.slots.count, using: &random)]
            let key = Array("key\(Int.random(in: 0..<Self.keyCount + 200, using: &random))".utf8)
            switch Int.random(in: 0..<2_000, using: &random) {
            case 0: apply(.removeAll(slot), to: store)
            case ..<600: apply(.remove(key: key, slot), to: store)
            case ..<1_200: apply(.put(entry(random.next() >> 40), key: key, slot), to: store)
            default: XCTAssertEqual(try store.entry(in: slot, key: key), model.tables[slot]?[key])
            }
        }
        _ = store.commit(mustSync: true)
    }

    private func finishLoading(_ store: DiskStore, between: () throws -> Void = {}) rethrows {
        while store.loadedSlotCount < Slot.count, store.failure == nil {
            try between()
            _ = store.takeFetched()
        }
    }

    private func assertLoaded(_ store: DiskStore, _ note: String) throws {
        XCTAssertFalse(store.isBeyondMemory, note)
        XCTAssertEqual(store.table.count, model.tables.values.reduce(0) { $0 + $1.count }, "no removal stays, \(note)")
        try model.check(store, slots: Self.slots, bytesMax: 1 << 20, note)
        for slot in Self.slots {
            let expiring = model.tables[slot]?.values.count { $0.expiry != nil } ?? 0
            XCTAssertEqual(store.expiryCount(in: slot, through: Timestamp(milliseconds: .max)), expiring, note)
            XCTAssertEqual(store.coldExpiryCount(in: slot), 0, note)
        }
    }

    func test_changesWhileLoading_andStartsBeforeItEnds_loseNothing() throws {
        for seed: UInt64 in 1...4 {
            var random = TorcBase.Random(seed: seed)
            let folder = try makeFolder()
            // These changes are in the log only at the next start.
            tuning.stopSeconds = 0
            var store = try open(folder)
            try change(store, count: 100, &random)
            try model.check(store, slots: Self.slots, bytesMax: 1 << 20, "seed \(seed), before the load")
            store.close()
            store = try open(folder)
            XCTAssertTrue(store.isBeyondMemory)
            XCTAssertEqual(store.loadedSlotCount, 0)
            try change(store, count: 200, &random)
            try finishLoading(store) { try change(store, count: 30, &random) }
            try assertLoaded(store, "seed \(seed)")
            store.close()
            tuning.stopSeconds = 60
        }
    }

    func test_withoutStoredTallies_orWithFewEntries_theStartLoadsAll() throws {
        for hasTallies in [false, true] {
            tuning.laterLoadedEntriesMin = hasTallies ? 1_000_000 : 1
            let folder = try makeFolder(hasTallies: hasTallies)
            let store = try open(folder)
            try assertLoaded(store, "tallies: \(hasTallies)")
            store.close()
        }
    }

    func test_tableThatFillsWhileLoading_isLoadedBeforeAnythingLeaves() throws {
        let folder = try makeFolder()
        tuning.memoryBytesMax = 16 << 20
        let store = try open(folder)
        defer { store.close() }
        XCTAssertEqual(store.loadedSlotCount, 0)
        for number in 0..<Self.keyCount {
            apply(.put(entry(9_999, bytes: 12_000), key: Array("key\(number)".utf8), Self.slots[3]), to: store)
        }
        store.settle()
        _ = store.takeFetched()
        XCTAssertEqual(store.loadedSlotCount, Slot.count)
        store.settle()
        XCTAssertLessThanOrEqual(store.table.bytes, tuning.memoryBytesMax)
        try model.check(store, slots: Self.slots, bytesMax: 1 << 20, "beyond memory")
    }

    func test_tallies_comeBack_fromTheLogAndFromTheDatabase() throws {
        var withSpaces = Tally(of: Database(number: 1).slot(of: []))
        withSpaces.add(entry(1, expiry: 5), key: Database(number: 1).name(of: [1]))
        withSpaces.add(entry(2), key: FieldTimer.name(for: Database(number: 1).name(of: [1]), in: withSpaces.slot))
        var plain = Tally(of: slot(3))
        for number in 0..<200 { plain.add(entry(1, bytes: 300), key: [UInt8(number), 1]) }
        var gone = Tally(of: slot(4))
        gone.add(entry(1), key: [1])
        for stopSeconds in [0, 60] {
            tuning.stopSeconds = stopSeconds
            let folder = try TemporaryFolder()
            var store = try open(folder)
            for run in [[gone, Tally(of: plain.slot)], [plain, withSpaces, Tally(of: gone.slot)]] {
                store.setTallies(tallies(run))
                _ = store.commit(mustSync: true)
            }
            store.close()
            store = try open(folder)
            let values = try store.metaValues()
            XCTAssertEqual(values.count, 2)
            for tally in [plain, withSpaces] {
                XCTAssertEqual(values[.tally(tally.slot)].flatMap { TallyRun.tally(of: tally.slot, from: $0) }, tally)
            }
            store.close()
        }
    }
}

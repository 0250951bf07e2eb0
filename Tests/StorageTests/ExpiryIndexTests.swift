import Foundation
import TorcBase
import TorcModel
import TorcStore
import XCTest

@testable import TorcStorage

/// Entries with an expiry leave the table like others, and are found when their time comes.
final class ExpiryIndexTests: XCTestCase {
    private static let never = Timestamp(milliseconds: .max)

    private func key(_ number: Int) -> [UInt8] { Array("key\(number)".utf8) }

    private func open(_ folder: TemporaryFolder, _ tuning: DiskTuning = .tinyMemory) throws -> DiskStore {
        try DiskStore(path: folder.path, policy: .never, tuning: tuning, wake: {})
    }

    /// Key n expires at 1,000 − n.
    private func fill(_ store: DiskStore, _ numbers: Range<Int> = 0..<500) {
        for number in numbers {
            store.put(entry(1, bytes: 100, expiry: UInt64(1_000 - number)), key: key(number), in: slot(1))
            if number % 20 == 0 { _ = store.commit(mustSync: false) }
        }
    }

    /// Removes what expires by `time` as the `Expirer` does.
    private func expire(_ store: DiskStore, in place: Slot = slot(1), through time: UInt64) throws -> Set<Expiry> {
        let end = Timestamp(milliseconds: time)
        var removed: Set<Expiry> = []
        try waitUntil("all that has expired is removed", seconds: 30) {
            store.onTick()
            for expiry in try store.expiries(in: place, from: Timestamp(milliseconds: 0), countMax: 1_000) where expiry.at <= end
            {
                XCTAssertTrue(removed.insert(expiry).inserted)
                store.remove(key: expiry.key, in: place)
            }
            _ = store.commit(mustSync: false)
            store.fetchExpired(in: place, through: end, countMax: 16)
            return store.soonestColdExpiry(in: place) ?? Self.never > end
        }
        return removed
    }

    private func expiries(_ numbers: Range<Int>) -> Set<Expiry> {
        Set(numbers.map { Expiry(at: Timestamp(milliseconds: UInt64(1_000 - $0)), key: key($0)) })
    }

    private func count(_ store: DiskStore, in place: Slot = slot(1)) -> Int {
        store.expiryCount(in: place, through: Self.never) + store.coldExpiryCount(in: place)
    }

    func test_expiring_leaveMemory_andAreFoundOnTime_withoutAReadOnTheLoop() throws {
        let folder = try TemporaryFolder()
        let store = try open(folder)
        defer { store.close() }
        fill(store)
        store.settle()
        XCTAssertLessThanOrEqual(store.table.bytes, DiskTuning.tinyMemory.memoryBytesMax)
        XCTAssertEqual(count(store), 500)
        let reads = store.loopLookUps
        XCTAssertEqual(try expire(store, through: 500), [])
        XCTAssertEqual(try expire(store, through: 700), expiries(300..<500))
        XCTAssertEqual(count(store), 300)
        XCTAssertEqual(try expire(store, through: 1_000), expiries(0..<300))
        XCTAssertNil(store.soonestColdExpiry(in: slot(1)))
        XCTAssertEqual(store.loopLookUps, reads)
    }

    func test_entriesThatFit_makeNoIndex() throws {
        let folder = try TemporaryFolder()
        let store = try open(folder, .tiny)
        defer { store.close() }
        fill(store)
        store.settle()
        store.onTick()
        XCTAssertEqual(store.coldExpiryCount(in: slot(1)), 0)
        XCTAssertFalse(FileManager.default.fileExists(atPath: folder.file("db/expiries")))
    }

    /// The folder is as a kill leaves it: the log has what RocksDB lacks, and the index is of an earlier moment.
    func test_start_withMoreLogThanMemory_keepsToItsMemory_andBuildsTheIndexAnew() throws {
        let (folder, copy) = (try TemporaryFolder(), try TemporaryFolder())
        var tuning = DiskTuning.tiny
        (tuning.writeBackBytes, tuning.writeBackSeconds) = (.max, 1_000)
        let first = try open(folder, tuning)
        fill(first)
        for number in 400..<500 { first.remove(key: key(number), in: slot(1)) }
        _ = first.commit(mustSync: false)
        XCTAssertEqual(first.stored, 0)
        try copy.copy(["db", "log"], ofOpenStoreAt: folder.path)
        first.close()
        try FileManager.default.createDirectory(atPath: copy.file("db/expiries"), withIntermediateDirectories: false)
        try Data("torn".utf8).write(to: URL(fileURLWithPath: copy.file("db/expiries/CURRENT")))

        let store = try open(copy)
        defer { store.close() }
        XCTAssertLessThanOrEqual(store.table.bytes, DiskTuning.tinyMemory.memoryBytesMax)
        XCTAssertEqual(count(store), 400)
        XCTAssertEqual(try expire(store, through: 1_000), expiries(0..<400))
        XCTAssertNil(store.failure)
    }

    func test_staleRecord_removesNothing() throws {
        let folder = try TemporaryFolder()
        let store = try open(folder)
        defer { store.close() }
        fill(store)
        store.settle()
        let keys = (0..<500).map(key).sorted { $0.lexicographicallyPrecedes($1) }
        store.putAll(EntryRun(keys.map { KeyedEntry(key: $0, entry: entry(2)) }), in: slot(1))
        store.settle()
        XCTAssertEqual(try expire(store, through: 1_000), [])
        XCTAssertEqual(count(store), 0)
    }

    func test_randomHistory_findsAndCountsWhatAModelHas() throws {
        let folder = try TemporaryFolder()
        var store = try open(folder)
        defer { store.close() }
        var random = TorcBase.Random(seed: 7)
        var model: [[UInt8]: UInt64] = [:]
        var now: UInt64 = 0
        for step in 1...3_000 {
            let name = key(Int.random(in: 0..<300, using: &random))
            switch Int.random(in: 0..<1_000, using: &random) {
            case 0..<550:
                model[name] = step % 5 == 0 ? nil : now + .random(in: 1...400, using: &random)
                store.put(entry(1, bytes: 100, expiry: model[name]), key: name, in: slot(1))
            case 550..<650:
                model[name] = nil
                store.remove(key: name, in: slot(1))
            case 650..<800: XCTAssertEqual(try store.entry(in: slot(1), key: name)?.expiry?.milliseconds, model[name])
            case 800..<900: _ = store.fetch([name], in: slot(1))
            case 900..<950: store.fetchExpired(in: slot(1), through: Self.never, countMax: 5)
            case 950..<975: store.settle()
            case 975..<977:
                model = [:]
                store.removeAll(in: slot(1))
            case 977..<980:
                _ = store.commit(mustSync: false)
                store.close()
                store = try open(folder)
            default:
                now += 20
                let due = model.filter { $1 <= now }
                let wanted = due.map { Expiry(at: Timestamp(milliseconds: $1), key: $0) }
                XCTAssertEqual(try expire(store, through: now), Set(wanted), "step \(step)")
                model = model.filter { $1 > now }
            }
            if step % 7 == 0 { store.onTick() }
            XCTAssertEqual(count(store), model.count, "step \(step)")
        }
    }
}

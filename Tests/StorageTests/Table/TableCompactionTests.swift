import Glibc
import TorcBase
import TorcModel
import TorcStore
import XCTest

@testable import TorcStorage

/// Entries of every form, in a table whose blocks move. `TORC_TABLE_SEEDS=100` runs more histories.
final class TableCompactionTests: XCTestCase {
    private var random = TorcBase.Random(seed: 1)

    private func draw(_ count: Int) -> Int { Int(random.next() % UInt64(count)) }

    private func key(_ number: Int) -> [UInt8] {
        Array("\(number)".utf8) + [UInt8](repeating: 0, count: number % 50 == 0 ? 250 + number % 7 : number % 27)
    }

    /// At the edges of the short form, of shelves and of sharing.
    private func someEntry() -> Entry {
        let edge = draw(200) == 0 ? Limits.largeValueBytes - 4 : draw(30) == 0 ? 4_050 : [0, 0, 100, 252, 1_000][draw(5)]
        let value = [UInt8](repeating: UInt8(draw(256)), count: edge + draw(8))
        let content = draw(5) == 0 ? .collection(value) : Content(value, digest: draw(30) == 0 ? ContentDigest(of: value) : nil)
        return Entry(
            content, version: Version(rawValue: 1 << draw(64)), timestamp: Timestamp(milliseconds: .max >> draw(64)),
            expiry: draw(4) == 0 ? Timestamp(milliseconds: 1 << draw(64)) : nil)
    }

    func test_randomHistory_withEvictionOrdersAndDrops_equalsADictionary() {
        let count = getenv("TORC_TABLE_SEEDS").flatMap { UInt64(String(cString: $0)) } ?? 2
        for seed in 0..<count { run(seed) }
    }

    private func run(_ seed: UInt64) {
        random = TorcBase.Random(seed: seed)
        let table = Table(seed: seed, slackBytes: seed % 2 == 0 ? 0 : 3_000)
        let slots = [slot(0), slot(1), slot(Slot.count - 1)]
        var models = [[[UInt8]: (entry: Entry?, batch: UInt64)]](repeating: [:], count: slots.count)
        // Over the point at which the bits of a batch that an entry keeps begin anew.
        let first: UInt64 = 1 << 40 - 15_000
        var stored = first
        let releases = seed % 2 == 0
        func isRight(_ key: [UInt8], _ index: Int) -> Bool {
            let (wanted, batch) = models[index][key] ?? (nil, 0)
            switch key.withUnsafeBytes({ table.find($0, in: slots[index]) }) {
            case .entry(let view): return view.entry == wanted
            case .removed: return wanted == nil
            case .absent:
                return table.isWhole(slots[index]) ? wanted == nil : batch <= stored && (releases || wanted?.expiry == nil)
            }
        }
        for step in 1...30_000 {
            let (index, batch) = (max(draw(8) - 5, 0), first + UInt64(step))
            let key = key(draw([4_000, 500, 30][index]))
            let entry = draw(100) < [5, 97, 30][step / 7_000 % 3] ? nil : someEntry()
            if let entry {
                table.put(entry, key: key, in: slots[index], batch: batch)
            } else {
                table.remove(key: key, in: slots[index], batch: batch)
            }
            models[index][key] = (entry, batch)
            if draw(50) == 0 { table.tidy() }
            if step > 14_000, draw(1_000) == 0 {
                stored = max(stored, batch - UInt64(draw(2_000)))
                table.evict(bytesMax: 0, stored: stored, bucketsMax: 70_000) { _, _, _ in releases }
            }
            if draw(index == 0 ? 20_000 : 1_500) == 0 {
                table.removeAll(in: slots[index], batch: batch)
                models[index] = [:]
            }
            guard isRight(key, index) else { return XCTFail("seed \(seed), step \(step)") }
            guard step % 3_000 == 0 else { continue }
            for (index, model) in models.enumerated() {
                XCTAssertTrue(model.keys.allSatisfy { isRight($0, index) }, "seed \(seed), step \(step)")
                checkOrders(table, slots[index], model.compactMapValues(\.entry))
            }
        }
        for slot in slots { table.removeAll(in: slot) }
        for _ in 0..<50 { table.tidy() }
        XCTAssertEqual(table.bytes, Table().bytes)
        if seed % 2 == 0 { XCTAssertEqual(table.slabs.bytes, 4 * Slabs.slabBytes, "only spare ones") }
    }

    private func checkOrders(_ table: Table, _ slot: Slot, _ model: [[UInt8]: Entry]) {
        let model = model.filter { table.entry(in: slot, key: $0.key) != nil }
        let keys = model.keys.sorted { $0.lexicographicallyPrecedes($1) }
        XCTAssertTrue(table.chunk(of: slot, after: nil, bytesMax: 1 << 30).entries.map(\.key) == keys)
        let start = Timestamp(milliseconds: 0)
        XCTAssertTrue(
            table.expiries(in: slot, from: start, countMax: 9_999) == Expiry.all(of: model, from: start, countMax: 9_999))
    }

    /// With as many in a slot as of a million keys.
    func test_plainKeys_takeWhatIsCounted_andGiveItBackWithoutATick() {
        let table = Table(seed: 1, slackBytes: 10_000)
        let empty = table.bytes
        let checksumBytes = 4
        let keys = (0..<61_000).map { (Array("key:\(100_000_000_000 + $0)".utf8), slot(draw(1_000))) }
        for (key, slot) in keys { table.put(entry(1, bytes: 100), key: key, in: slot) }
        XCTAssertLessThanOrEqual(table.bytes - empty, (145 + checksumBytes) * keys.count)
        XCTAssertEqual(table.slabs.bytes, table.bytes - empty, accuracy: 16 * Slabs.slabBytes)
        for (key, slot) in keys where draw(10) > 0 { table.remove(key: key, in: slot) }
        XCTAssertLessThanOrEqual(table.bytes - empty, (160 + checksumBytes) * table.count)
        XCTAssertEqual(table.slabs.bytes, table.bytes - empty, accuracy: 16 * Slabs.slabBytes)
    }

    func test_tidy_afterALargeSlotIsDropped_closesHolesInSteps() {
        let table = Table(seed: 1, slackBytes: 0)
        for number in 0..<6_000 { table.put(entry(1), key: key(number), in: slot(number % 2)) }
        table.removeAll(in: slot(0))
        var ticks = 0
        while table.holeBytes > 0, ticks < 100 {
            table.tidy()
            ticks += 1
        }
        XCTAssertTrue((3...20).contains(ticks), "\(ticks)")
    }

    func test_hasKey_ofOneThatDiffersInOneByte_isFalse() {
        for count in 1...40 {
            let table = Table()
            let key = [UInt8](repeating: 7, count: count)
            table.put(entry(1), key: key, in: slot(0))
            table.forEachWithRemovals(in: slot(0), after: nil) { entry in
                for place in key.indices {
                    var other = key
                    other[place] = 8
                    XCTAssertFalse(other.withUnsafeBytes(entry.hasKey))
                }
                return true
            }
        }
    }
}

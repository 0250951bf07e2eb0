import TorcBase
import TorcModel
import XCTest

@testable import TorcRedis

final class OpenReadsTests: XCTestCase {
    private func command(_ line: String) -> RESPCommand { RESPCommand(line.split(separator: " ").map { Array($0.utf8) }) }

    private func holds(_ write: String, behind read: String, comparesSlots: Bool = false, in database: Database = .zero) -> Bool {
        let reads = OpenReads()
        reads.comparesSlots = comparesSlots
        let procedure = Procedure([command(read)], in: database, .two, isWrite: false)
        reads.note(.procedure(procedure), key: [], in: database.slot(of: command(read)[1]), behind: 5..<5)
        XCTAssertFalse(reads.holds(command(write), in: database, behind: 6..<7), "the read is answered")
        return reads.holds(command(write), in: database, behind: 5..<6)
    }

    func test_write_waitsOnlyForReadsOfItsKeys() {
        for (read, write) in [
            ("get k", "del k"), ("mget a k", "del b k"), ("hgetall k", "mset a 1 k 2"), ("sinter a k", "rename b k"),
            ("get k", "move k 1"), ("get k", "copy a k db 1"),
        ] {
            XCTAssertTrue(holds(write, behind: read), "\(read); \(write)")
        }
        for (read, write) in [("get k", "del a"), ("mget a k", "mset b k c a"), ("hget a k", "hset k a 1"), ("get k", "get k")] {
            XCTAssertFalse(holds(write, behind: read), "\(read); \(write)")
        }
    }

    func test_requestWithUnknownKeys_mayTouchAnyKey() {
        for read in ["eval_ro text 1 a", "sort_ro a by *", "keys a*", "xread streams a 0", "object encoding a"] {
            XCTAssertTrue(holds("del k", behind: read), read)
        }
        for write in ["eval text 1 a", "flushdb", "swapdb 0 1", "sort a store k", "zunionstore k 1 a"] {
            XCTAssertTrue(holds(write, behind: "get k"), write)
        }
        XCTAssertFalse(holds("eval_ro text 1 k", behind: "get k"))
    }

    func test_orderBySlot_holdsTheWholeSlot_inDatabaseZeroOnly() {
        XCTAssertTrue(holds("del {k}lock", behind: "get {k}data", comparesSlots: true))
        XCTAssertTrue(holds("del a k", behind: "get k", comparesSlots: true))
        XCTAssertFalse(holds("del a b", behind: "get k", comparesSlots: true))
        XCTAssertFalse(holds("eval text 1 a", behind: "get k", comparesSlots: true))
        XCTAssertFalse(holds("del a", behind: "get k", comparesSlots: true, in: Database(number: 1)))
        XCTAssertTrue(holds("del k", behind: "get k", comparesSlots: true, in: Database(number: 1)))
    }

    func test_readsFromBeforeAChangeOfTheOrder_holdEveryWrite() {
        let reads = OpenReads()
        reads.note(.get, key: [1], in: Slot(key: [1]), behind: 0..<0)
        reads.comparesSlots = true
        XCTAssertTrue(reads.holds(.delete, key: [1], in: Slot(key: [1]), behind: 0..<1))
    }

    func test_anyPipeline_holdsExactlyTheWritesOfKeysWithOpenReads() {
        var random = Random(seed: 1)
        for depth: UInt64 in [1, 5, 300] {
            let reads = OpenReads()
            var (oldest, latestRead): (UInt64, [[UInt8]: UInt64]) = (0, [:])
            for sequence: UInt64 in 0..<5_000 {
                if sequence - oldest > depth { oldest = .random(in: oldest + 1...sequence, using: &random) }
                let key = Array("\(UInt64.random(in: 0...depth, using: &random))".utf8)
                let isHeld = reads.holds(.delete, key: key, in: Slot(key: key), behind: oldest..<sequence)
                XCTAssertEqual(isHeld, latestRead[key].map { $0 >= oldest } ?? false)
                guard Bool.random(using: &random) else { continue }
                reads.note(.get, key: key, in: Slot(key: key), behind: oldest..<sequence)
                latestRead[key] = sequence
            }
        }
    }

    func test_readBeyondTheLimit_stillHoldsItsWrite() {
        let (reads, count) = (OpenReads(), UInt64(ReadHashes.countMax + 1))
        let keys = (0..<count).map { Array("\($0)".utf8) }
        for (sequence, key) in zip(UInt64(0)..., keys) { reads.note(.get, key: key, in: Slot(key: key), behind: 0..<sequence) }
        XCTAssertTrue(keys.allSatisfy { reads.holds(.delete, key: $0, in: Slot(key: $0), behind: 0..<count) })
    }
}

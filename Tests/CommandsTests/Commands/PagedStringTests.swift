import TorcEngine
import TorcModel
import XCTest

@testable import TorcCommands

final class PagedStringTests: XCTestCase {
    private func makeSlot(plainBytesMax: Int = 10_000) -> OneSlot {
        let slot = OneSlot()
        slot.plainStringBytesMax = plainBytesMax
        return slot
    }

    private func head(of key: String, in slot: OneSlot) -> CollectionHead? {
        slot.entries[slot.database.name(of: Array(key.utf8))]?.content.head
    }

    /// Mostly near the end of a page.
    private func offset(in slot: OneSlot) -> Int {
        slot.draw(3) == 0 ? slot.draw(40_000) : (1 + slot.draw(4)) * PagedString.pageBytes - 4 + slot.draw(8)
    }

    private func line(for slot: OneSlot) -> String {
        let (key, other) = slot.draw(2) == 0 ? ("a", "b") : ("b", "a")
        let (first, last) = (offset(in: slot) * (slot.draw(5) == 0 ? -1 : 1), offset(in: slot) * (slot.draw(5) == 0 ? -1 : 1))
        let bit = 8 * offset(in: slot) + slot.draw(8)
        let text = String(repeating: "xyz\(slot.draw(10))", count: slot.draw(8) == 0 ? slot.draw(5_000) + 1 : 2)
        let frequent = [
            "setbit \(key) \(bit) \(slot.draw(2))", "getbit \(key) \(bit)", "setrange \(key) \(abs(first)) \(text)",
            "getrange \(key) \(first) \(last)", "bitcount \(key) \(first) \(last)", "bitcount \(key) \(bit) \(last * 8 + 3) bit",
            "bitpos \(key) \(slot.draw(2)) \(first)", "bitpos \(key) \(slot.draw(2)) \(bit) \(last * 8 + 5) bit",
            "bitfield \(key) incrby i37 \(bit) \(first) get u63 \(bit + 9) set u9 \(bit + 30) 0", "append \(key) \(text)",
        ]
        let rare = [
            "get \(key)", "mget a none b", "strlen \(key)", "type \(key)", "digest \(key)", "dump \(key)", "incr \(key)",
            "incrbyfloat \(key) 1", "pfadd \(key) x", "lpush \(key) x", "hget \(key) f", "expire \(key) 100", "ttl \(key)",
            "getex \(key) persist", "set \(key) \(text) get keepttl", "getdel \(key)", "bitop xor \(key) a b",
            "bitop and \(key) a b",
            "bitop not \(key) \(other)", "lcs \(key) short len", "sort names by nosort get *", "delex \(key) ifeq \(text)",
            "bitcount \(key)", "del \(key)",
        ]
        return slot.draw(3) == 0 ? rare[slot.draw(rare.count)] : frequent[slot.draw(frequent.count)]
    }

    func test_anyCommands_haveTheRepliesAndEventsOfAPlainString() {
        let (paged, plain) = (makeSlot(), makeSlot(plainBytesMax: .max))
        for slot in [paged, plain] { ["set short xyz1", "rpush names a b"].forEach { slot.run($0) } }
        var pagedCount = 0
        for _ in 0..<1_000 {
            let line = line(for: paged)
            // On a missing key these would make another type.
            if ["pfadd", "lpush"].contains(where: line.hasPrefix), paged.run("exists a b") != ":2" { continue }
            let words = line.utf8.split(separator: 0x20).map(Array.init)
            XCTAssertTrue(paged.run(words) == plain.run(words), String(line.prefix(80)))
            XCTAssertEqual(paged.context.draft.events, plain.context.draft.events, String(line.prefix(80)))
            let length = ["a", "b"].reduce(0) { $0 + Int(head(of: $1, in: paged)?.pageBytes ?? 0) }
            XCTAssertEqual(paged.livePages.reduce(0) { $0 + (paged.entries[$1]?.value.count ?? 0) }, length)
            if length > 0 { pagedCount += 1 }
        }
        XCTAssertGreaterThan(pagedCount, 500)
    }

    func test_onlyAPartialWriteOfALongString_givesItPages() {
        let slot = makeSlot()
        let long = String(repeating: "x", count: 10_001)
        for line in ["set k \(long)", "expire k 9", "setrange k 0 \(long)", "getrange k 1 2", "del k", "append k \(long)"] {
            slot.run(line)
            XCTAssertNil(head(of: "k", in: slot), String(line.prefix(9)))
        }
        slot.run("append k y")
        XCTAssertEqual(head(of: "k", in: slot)?.kind, .string)
        XCTAssertEqual([slot.run("type k"), slot.run("object encoding k")], ["+string", "$3 raw"])
    }

    func test_missingPage_isAnError_andNotZeros() throws {
        let slot = makeSlot()
        slot.run("setrange k 30000 x")
        slot.entries[try XCTUnwrap(slot.livePages.dropFirst().first)] = nil
        for line in [
            "get k", "getrange k 9000 9000", "bitcount k", "setbit k 72000 1",
            "setrange k 8000 \(String(repeating: "x", count: 300))",
        ] {
            XCTAssertTrue(slot.run(line).contains("damaged"), String(line.prefix(20)))
        }
        XCTAssertEqual(slot.run("getrange k 30000 30000"), "$1 x")
    }

    func test_headWithAnImpossibleLength_isAnError() throws {
        let slot = makeSlot()
        slot.run("setrange k 30000 x")
        let name = slot.database.name(of: Array("k".utf8))
        let old = try XCTUnwrap(slot.entries[name])
        let bytes = Array(old.value.prefix(13)) + [UInt8](repeating: 0x7F, count: 8)
        slot.entries[name] = Entry(.collection(bytes), version: old.version, timestamp: old.timestamp, expiry: nil)
        for line in ["get k", "getrange k 0 -1", "digest k", "bitcount k", "append k x"] {
            XCTAssertTrue(slot.run(line).hasPrefix("-"), line)
        }
    }
}

import TorcEngine
import TorcModel
import XCTest

@testable import TorcRedis

/// What a transaction across shards fetches and locks follows the complexity that Redis documents for its commands.
final class CrossSlotCostTests: XCTestCase {
    private static let elementCount = 20_000

    /// Each type has a large key and a small one, whose elements are among those of the large one.
    private func makeOperands() -> FetchedRing {
        let ring = FetchedRing()
        let large = (0..<Self.elementCount).map { String(repeating: "e", count: 40) + String(100_000 + $0) }
        for (size, elements) in [("large", large), ("small", stride(from: 7, to: large.count, by: 4_000).map { large[$0] })] {
            ring.run([["sadd", size + ":set"] + elements, ["rpush", size + ":list"] + elements])
            ring.run([["zadd", size + ":zset"] + elements.enumerated().flatMap { [String($0), $1] }])
            ring.run([["hset", size + ":hash"] + elements.flatMap { [$0, "1"] }, ["set", size + ":string", elements.joined()]])
            ring.run(elements.map { ["xadd", size + ":stream", "*", "field", $0] })
            let places = elements.enumerated().flatMap { [String($0 % 200 - 100), String($0 / 200 - 50), $1] }
            ring.run([["geoadd", size + ":geo"] + places, ["pfadd", size + ":hll"] + elements])
        }
        return ring
    }

    private static let member = String(repeating: "e", count: 40) + "110000"

    /// Their work is independent of the large operand, or logarithmic in it.
    private static let cheap = [
        "del large:set large:string small:set", "unlink large:list large:string", "exists large:zset large:string",
        "touch large:hash large:string", "mset large:string 1 large:set 2", "msetnx large:string 1 new 2",
        "msetex 2 large:string 1 new 2 nx",
        "mget small:string large:list", "rename small:list large:list", "rename small:string large:string",
        "renamenx large:set small:set", "renamenx small:string large:string", "copy small:set large:set replace",
        "copy large:set small:set", "sinter small:set large:set", "sinter large:set small:set",
        "sinterstore large:list large:set small:set", "sinterstore large:string large:set small:set",
        "sintercard 2 large:set small:set", "sintercard 2 large:set large:set limit 3", "sdiff small:set large:set",
        "sdiffstore large:zset small:set large:set", "sunion small:set missing", "sunionstore large:set small:set missing",
        "smove large:set small:set \(member)", "zinter 2 large:zset small:zset", "zinter 2 small:zset large:set",
        "zinterstore large:list 2 large:zset small:zset", "zintercard 2 large:zset small:zset",
        "zintercard 2 large:zset large:set limit 3", "zdiff 2 small:zset large:zset", "zdiffstore new 2 small:zset large:zset",
        "zunion 2 small:zset small:set", "zunionstore large:zset 2 small:zset small:set",
        "zrangestore small:zset large:zset 9000 9005", "zmpop 2 missing large:zset min count 3",
        "bzmpop 0 2 missing large:zset max", "bzpopmin missing large:zset 0", "bzpopmax missing large:zset 0",
        "lmove large:list small:list left right", "blmove small:list large:list left right 0", "rpoplpush large:list small:list",
        "brpoplpush small:list large:list 0", "lmpop 2 missing large:list left count 3", "blmpop 0 2 missing large:list right",
        "blpop missing large:list 0", "brpop missing large:list 0", "sort small:list alpha store large:list",
        "sort_ro small:list by weight:* get other:*", "sort large:list by nosort limit 9000 3",
        "xread count 2 streams large:stream small:stream 0 0",
        "xgroup create large:stream g 0; xgroup create small:stream g 0; xreadgroup group g c count 2 streams large:stream small:stream > >",
        "geosearchstore new large:geo fromlonlat 0 0 byradius 120 km", "georadius large:geo 0 0 120 km store new",
        "georadiusbymember large:geo \(member) 120 km store new", "pfcount large:hll small:hll",
        "pfmerge new large:hll small:hll",
        "bitop not large:string small:string", "lcs small:string missing", "move small:set 1; set large:string 1",
    ]

    func test_commands_withALargeAndASmallOperand_fetchLittleOfTheLargeOne() {
        let ring = makeOperands()
        let whole = ring.run("sunion large:set small:set", keeps: false)
        XCTAssertGreaterThan(whole.bytes, 40 * Self.elementCount)
        XCTAssertLessThanOrEqual(whole.rounds, 16)
        for text in Self.cheap {
            let cost = ring.run(text, keeps: false)
            XCTAssertFalse(cost.reply.hasPrefix("-"), "\(text): \(cost.reply)")
            XCTAssertLessThan(cost.bytes, whole.bytes / 10, text)
            XCTAssertLessThanOrEqual(cost.rounds, 16, text)
            XCTAssertLessThan(cost.slots.count, 16, text)
        }
    }

    func test_lookupsOfOneTransaction_areBounded_andTheOtherMembersAreFoundInPages() {
        let ring = FetchedRing()
        let members = (0..<Self.elementCount).map { "member\($0)" }
        ring.run([["sadd", "large"] + members])
        for index in 0..<40 { ring.run([["sadd", "small\(index)"] + members[(index * 500)...].prefix(500)]) }
        let cost = ring.run((0..<40).map { ["sintercard", "2", "small\($0)", "large"] })
        XCTAssertEqual(cost.reply.components(separatedBy: ":500").count - 1, 40, cost.reply)
        XCTAssertTrue((1...CrossSlotView.lookupsMax).contains(cost.lookups), "\(cost.lookups) lookups")
    }

    func test_everyCommandOnSeveralKeys_isMeasured() {
        let measured = Set(Self.cheap.flatMap { $0.split(separator: ";") }.map { String($0.split(separator: " ")[0]) })
        let names = CommandTable.pages.filter { page in
            CommandTable.find(ArraySlice(page.name.utf8))?.kind.isData == true
                && (page.keys.count > 1 || page.keys.contains { $0.last != 0 || $0.search != .fixed })
        }.map(\.name)
        XCTAssertEqual(Set(names).subtracting(measured), [])
    }

    private func makeKeys(_ count: Int) -> FetchedRing {
        let ring = FetchedRing()
        ring.run([["mset"] + (0..<count).flatMap { ["key:\($0)", "v"] }, ["select", "1"], ["mset", "a", "1", "b", "2"]])
        return ring
    }

    func test_countsDrawsAndPages_listFewOfManyKeys() {
        let ring = makeKeys(50_000)
        let count = ring.run("set new 1; del key:1 key:2 missing; set key:3 w; dbsize; select 1; dbsize", keeps: false)
        XCTAssertEqual(count.reply, "+OK :2 +OK :49999 +OK :2")
        XCTAssertLessThan(count.bytes, 100)
        for text in ["randomkey", "scan 0 count 10", "keys {key:7}*"] {
            let cost = ring.run(text, keeps: false)
            XCTAssertLessThan(cost.slots.count, 300, text)
            XCTAssertLessThanOrEqual(cost.rounds, 4, text)
        }
    }

    func test_keysAndFlushes_takeAFewRounds_whateverTheirKeys() {
        let ring = makeKeys(5_000)
        let listing = ring.run("del key:4999; set key:4999x 1; keys key:4999*", keeps: false)
        XCTAssertEqual([listing.reply, String(listing.rounds)], [":1 +OK *1 key:4999x", "2"])
        let swap = ring.run("swapdb 0 1; dbsize; get a; select 1; dbsize; get key:7")
        XCTAssertEqual(swap.reply, "+OK :2 1 +OK :5000 v")
        XCTAssertLessThanOrEqual(swap.rounds, 6)
        let flush = ring.run("flushall; dbsize; randomkey; select 1; set a 3; keys *")
        XCTAssertEqual(flush.reply, "+OK :0 $-1 +OK +OK *1 a")
        XCTAssertLessThanOrEqual(flush.rounds, 4)
    }

    func test_swap_ofManyCollections_fetchesTheirPagesInOneRound() {
        let ring = FetchedRing()
        let elements = (0..<200).map { String(repeating: "e", count: 40) + String($0) }
        ring.run([["select", "1"]] + (0..<100).map { ["rpush", "list:\($0)"] + elements })
        XCTAssertLessThanOrEqual(ring.run("swapdb 1 2").rounds, 5)
        XCTAssertEqual(ring.run("select 2; llen list:7; lindex list:99 150").reply, "+OK :200 " + elements[150])
    }
}

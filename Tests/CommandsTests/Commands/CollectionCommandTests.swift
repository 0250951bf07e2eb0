import Glibc
import Testing
import TorcModel

@testable import TorcCommands

/// What a comparison with Redis (Tests/Clients/test_collections.py) can't see.
struct CollectionCommandTests {
    private let slot = OneSlot()

    @Test(
        arguments: [
            ("hset k f v", [4, 1, 0, 3, 0, 1, 0x66, 0x76]), ("rpush k a", [1, 0, 0, 0, 0, 1, 0, 2, 0, 0, 0x61]),
            ("sadd k 256 -2", [2, 0, 2, 0, 3, 0, 7, 0, 2, 0x7E, 0xFE, 3, 0x82, 1, 0]),
            ("zadd k 1 m", [3, 1, 0, 10, 0, 9, 0xBF, 0xF0, 0, 0, 0, 0, 0, 0, 0x6D, 0, 0]),
        ] as [(String, [UInt8])])
    func smallCollection_isOneEntryOfTheDocumentedBytes(line: String, bytes: [UInt8]) {
        slot.run(line)
        #expect(slot.entries.values.map(\.content.bytes) == [bytes])
    }

    @Test(arguments: [
        ("hset k", "f# v", "hset k f7 w", ["hdel k x", "hsetnx k f7 x"]),
        ("sadd k", "m#", "srem k m7", ["sadd k m8", "srem k x", "spop k 0", "smove k k m8"]),
        ("zadd k", "# m#", "zadd k 8 m7", ["zadd k 9 m9", "zadd k xx 1 x", "zincrby k 0 m9", "zremrangebyscore k -2 -1"]),
        ("rpush k", "m#", "lset k 300 m301", ["lrem k 0 x", "lpop k 0", "linsert k after x y"]),
    ])
    func head_changesWithEveryChangeAndWithNothingElse(command: String, pattern: String, change: String, idle: [String]) {
        slot.fill(command, pattern, 0..<600)
        func version() -> Version? { slot.entries.values.first(where: \.content.isCollection)?.version }
        let before = version()
        for line in idle { #expect(slot.run(line).first != "-" && slot.changedLengths.isEmpty, "\(line)") }
        slot.run(change)
        #expect(version() != before)
    }

    @Test(arguments: [
        ("hset k", "f# v#", "hgetall k"), ("sadd k", "#", "smembers k"),
        ("lpush k", String(repeating: "#", count: 40), "lrange k 3 -4"),
        ("zadd k", "# m#", "zrange k 500 (3 byscore rev limit 5 400 withscores"), ("zadd k", "0 m#", "zrangebylex k [m2 +"),
    ])
    func pieces_makeUpTheWholeReply(command: String, pattern: String, line: String) {
        slot.fill(command, pattern, 0..<600)
        let words = line.utf8.split(separator: 0x20).map(Array.init)
        let whole = slot.run(words, .three)
        var (pieces, done): ([ArraySlice<UInt8>], Int?) = ([], 0)
        while let first = done {
            slot.context.pieces = Pieces()
            (slot.context.pieces.bytesMax, slot.context.pieces.done) = (300, first)
            pieces.append(slot.run(words, .three).dropFirst(first == 0 ? 0 : slot.context.pieces.start))
            done = slot.context.pieces.rest?.done
        }
        #expect(pieces.count > 10 && Array(pieces.joined()) == whole)
    }

    @Test(arguments: [
        ("hset k", "m# 1", "hscan", "hdel"), ("sadd k", "m#", "sscan", "srem"), ("zadd k", "1 m#", "zscan", "zrem"),
    ])
    func scan_amidChanges_givesWhatStaysOnce(command: String, pattern: String, scan: String, remove: String) throws {
        slot.fill(command, pattern, 0..<900)
        var (cursor, seen, step) = (0, [Int](), 0)
        repeat {
            let reply = slot.strings("\(scan) k \(cursor)")
            cursor = try #require(Int(reply[0]))
            try #require(cursor < 1 << 53 && step < 200)
            seen += reply.filter { $0.first == "m" }.compactMap { Int($0.dropFirst()) }
            slot.fill("\(remove) k", "m#", 300 + 9 * step..<309 + 9 * step)
            slot.fill(command, pattern, 5_000 + 3 * step..<5_003 + 3 * step)
            step += 1
        } while cursor != 0
        #expect(step > 30 && seen.filter { $0 < 300 }.sorted() == Array(0..<300))
        try slot.checkStructure()
    }

    @Test func draws_areMembers_distinctWhereAsked_andReachAll() {
        slot.fill("sadd k", "m#", 0..<200)
        let all = Set(slot.strings("smembers k"))
        #expect(Set(slot.strings("srandmember k -3000")) == all)
        #expect(Set(slot.strings("srandmember k 190")).intersection(all).count == 190)
        #expect(slot.strings("srandmember k 9") != slot.strings("srandmember k 9"))
        #expect((slot.strings("spop k 150") + slot.strings("spop k") + slot.strings("spop k 99")).sorted() == all.sorted())
        #expect(slot.livePages.isEmpty)
    }

    @Test func endlessDraw_endsWhenTimeIsUp() {
        slot.run("sadd k a")
        slot.context.isLate = { true }
        #expect(slot.run("srandmember k -9223372036854775807").hasPrefix("-ERR"))
    }

    @Test func longMember_isWrittenOnce_whateverHappensToItsScoreAndNeighbours() throws {
        let long = String(repeating: "x", count: 70_000)
        slot.run("zadd k 1 \(long)")
        #expect(slot.livePages.count == 1)
        for line in ["zadd k 1 a", "zincrby k 2 \(long)", "zrem k \(long)"] {
            #expect(slot.run(line).first != "-" && slot.changedLengths.reduce(0, +) < 300)
            try slot.checkStructure()
        }
        #expect(slot.entries.count == 1)
    }

    @Test(arguments: [("rpush k", "m#", "ltrim k -2 -1", "lrange"), ("zadd k", "# m#", "zremrangebyrank k 0 -3", "zrange")])
    func removalOfNearlyAll_leavesThePagesAsGarbage(command: String, pattern: String, line: String, range: String) throws {
        slot.fill(command, pattern, 0..<5_000)
        slot.run(line)
        #expect(slot.changedLengths.count == 2)
        #expect(slot.strings("\(range) k 0 -1") == ["m4998", "m4999"])
        try slot.checkStructure()
    }

    @Test func rareScores_dependOnTheEncodingAsInRedis() {
        slot.run("zadd k 1 \(String(repeating: "x", count: 65)) -0 a")
        slot.run("zrangestore up k 0 -1")
        slot.run("zrangestore down k 0 -1 rev")
        #expect(["k", "up", "down"].flatMap { slot.strings("zscore \($0) a") } == ["-0", "0", "-0"])
        slot.run("zadd k " + (1...200).map { "\($0) m\($0)" }.joined(separator: " "))
        slot.run("zrangestore ranks k 0 150")
        slot.run("zrangestore scores k 0 150 byscore")
        #expect(["ranks", "scores"].flatMap { slot.strings("zscore \($0) a") } == ["-0", "0"])
        slot.run("zadd small 1e17 a 1e19 b")
        #expect(slot.strings("zscan small 0") == ["0", "a", "100000000000000000", "b", "1e+19"])
    }

    @Test func scores_printed_readBackAsTheSameNumbers() {
        let drawn = (0..<20_000).map { _ in Double(slot.draw(1 << 54) - 1 << 53) / Double(1 << slot.draw(60)) }
        let edges = [0, -0.0, 1, 10, 1e15, 0x1p52, 1e17, -1e17].flatMap { [$0.nextDown, $0, $0.nextUp] }
        slot.write { context in
            let wrong = (drawn + edges + [.infinity, -.infinity]).filter { score in
                Double(String(decoding: context.text(ofScore: score), as: UTF8.self))?.bitPattern != score.bitPattern
            }
            #expect(wrong.isEmpty)
        }
    }
}

import TorcBase
import TorcEngine
import TorcModel
import TorcProtocol
import TorcRedis
import XCTest

@testable import TorcCommands

/// Runs every command on small and large values, and compares what it costs with the complexity that Redis documents for it.
///
/// Each type has a key with its name and a second one with a 2 behind it, both of the size under test, and one with "few" before it.
/// In a line, `#` is the number of the repetition, and `@` that of an element in the middle.
final class ComplexityTests: XCTestCase {
    private static let (smallSize, largeSize) = (600, 9_600)
    private static let repetitions = 40

    /// O(1) or O(log N) in the size of the value.
    private static let constant = """
        append string x; bitcount string @ @; bitfield string incrby u8 @ 1 get i5 77; bitfield_ro string get u8 @; bitpos string 1 @ @
        bitpos string 0; getbit string @; setbit string @ 1; setrange string @ xyz; getrange string @ @; substr string -5 -1
        strlen string; set string x; set string x nx; setex string 9 x; psetex string 9 x; setnx string x; mset string x hash y
        msetnx string x; msetex 1 string x ex 9; delifeq string x; delex string ifeq x; set string y ifeq x
        incr number; incrby number 2; incrbyfloat number 1.5; decr number; decrby number 2; increx number
        pfadd visitors v#; pfcount visitors; pfmerge visitors2 visitors
        exists string hash; touch list; type zset; ttl string; pttl string; expiretime set; pexpiretime set; persist string
        expire string 9#; pexpire hash 9000#; expireat zset 9000000000; pexpireat list 9000000000000; unlink set; del zset stream
        expire whole 9#; getrange whole @ @; getbit whole @; strlen whole
        object encoding list; object encoding set; memory usage hash; renamenx hash set
        hset hash m@ x; hset hash new# x; hmset hash m@ x; hsetnx hash new# x; hget hash m@; hmget hash m@ m1; hdel hash m@
        hexists hash m@; hlen hash; hstrlen hash m@; hincrby hash m@ 1; hincrbyfloat hash m@ 1.5; hrandfield hash
        hrandfield hash 3 withvalues; hrandfield hash -3; hscan hash 0; hgetdel hash fields 1 m@; hgetex timed ex 99# fields 1 m@
        hsetex timed ex 99 fields 1 m@ x; hexpire timed 99 fields 1 m@; hpexpire hash 99000 fields 1 m@; hlen timed
        hexpireat timed 9000000000 fields 1 m@; hpexpireat timed 9000000000000 fields 1 m@; hpersist timed fields 1 m@
        httl timed fields 1 m@; hpttl timed fields 1 m@; hexpiretime timed fields 1 m@; hpexpiretime timed fields 1 m@
        hrandfield timed; hscan timed 0; hset timed m@ x
        lpush list x; rpush list x; lpushx list x; rpushx list x; lpop list; rpop list 3; llen list; lindex list @; lset list @ x
        lrange list @ @; lmove list list2 left right; rpoplpush list list; lmpop 1 list left; ltrim list 1 -2; lpos list m5
        lrem list 1 m#; linsert list before m5 x; blpop list 0; brpop list 0; blmove list list2 left left 0; blmpop 0 1 list right
        brpoplpush list list2 0
        sadd set new#; srem set m@; scard set; sismember set m@; smismember set m@ x; smove set set2 m@; spop set; spop set 3
        srandmember set; srandmember set 3; srandmember set -3; sscan set 0; sinter set fewset; sinterstore new set fewset
        sintercard 2 set fewset; sintercard 2 set set2 limit 3; sdiff fewset set; sdiffstore new fewset set
        zadd zset 0.5 m@; zadd zset @ new#; zincrby zset 7 m@; zrem zset m@; zcard zset; zscore zset m@; zmscore zset m@ x
        zrank zset m@; zrevrank zset m@; zcount zset -inf +inf; zlexcount words - +; zrange zset @ @; zrevrange zset @ @
        zrangebyscore zset @ +inf limit 0 3; zrevrangebyscore zset @ -inf limit 0 3; zrangebylex words [m@ + limit 0 3
        zrevrangebylex words [m@ - limit 0 3; zrangestore new zset @ @; zremrangebyrank zset @ @; zremrangebyscore zset @ @
        zremrangebylex words [m@ [m@; zpopmin zset; zpopmax zset 3; bzpopmin zset 0; bzpopmax zset 0; zmpop 1 zset min
        bzmpop 0 1 zset max; zrandmember zset; zrandmember zset 3 withscores; zscan zset 0; zinter 2 zset fewzset
        zinterstore new 2 zset fewzset; zintercard 2 zset fewzset; zintercard 2 zset zset2 limit 3; zdiff 2 fewzset zset
        zdiffstore new 2 fewzset zset
        geoadd places 10 10 new#; geodist places m1 m@; geohash places m@; geopos places m@; georadius places 1 1 1 m
        georadius_ro places 1 1 1 m; georadiusbymember places m@ 1 m; georadiusbymember_ro places m@ 1 m
        geosearch places frommember m@ bybox 1 1 m; geosearchstore new places frommember m@ byradius 1 m
        xadd stream * f v; xadd stream maxlen ~ 1000000 * f v; xlen stream; xrange stream @ + count 3; xrevrange stream @ - count 3
        xread count 3 streams stream @; xdel stream @-1; xdelex stream ids 1 @-1; xtrim stream minid #; xsetid stream 99999999-1
        xack stream group @-1; xackdel stream group ids 1 @-1; xclaim stream group other 0 @-1; xautoclaim stream group other 0 @ count 3
        xpending stream group; xpending stream group @ + 3; xpending stream group - + 3 idler; xinfo stream stream; xinfo groups stream
        xinfo consumers stream group; xinfo stream stream full count 3; xreadgroup group fresh one count 3 streams stream >
        xreadgroup group group worker count 3 streams stream @; xgroup create stream new# 0; xgroup setid stream fresh @
        xgroup createconsumer stream group new#; xgroup delconsumer stream group idler
        """

    /// O(N) or O(N log N), and they change little or nothing.
    private static let linearReads = """
        get string; mget string string2; getex string ex 9; getdel string; getset string x; bitcount string; bitpos zeros 1
        digest string; lcs string number len; dump string; dump zset; hgetall hash; hkeys hash; hvals timed; lrange list 0 -1
        lpos list none; lrem list 0 m@; linsert list after m@ x; smembers set; sunion set set2; sinter set set2; sdiff set set2
        zrange zset 0 -1; zunion 2 zset zset2; zinter 2 zset zset2; zdiff 2 zset zset2; xrange stream - +; sort list alpha limit 0 3
        sort_ro set alpha; georadius places 1 1 20000 km count 3
        """

    /// O(N) or O(N log N) in what they change, too.
    private static let linearWrites = """
        bitop or new string string2; setbit whole 7 1; sunionstore new set set2; zunionstore new 2 zset zset2; zrangestore new zset 0 -1
        sort list alpha store new; ltrim list @ -1; spop set @; zremrangebyrank zset 0 @; xtrim stream maxlen @
        xgroup destroy stream group; xgroup delconsumer stream group worker
        """

    /// O(1) within a slot, and they cannot be repeated.
    private static let renames = "rename string new; rename list new; rename timed new; rename zset zset2; rename stream new"

    /// These need a shard, or a payload. Their cost is that of one write of the whole value.
    private static let wholeValueCommands: Set = ["copy", "move", "swapdb", "restore", "restore-asking"]

    private struct Cost: CustomStringConvertible {
        var steps = 0
        var readBytes = 0
        var memoryBytes = 0
        var loggedBytes = 0

        var description: String { "\(steps) steps, \(readBytes) B read, \(memoryBytes) B of memory, \(loggedBytes) B logged" }
    }

    private static func lines(_ text: String) -> [String] {
        text.split { $0 == ";" || $0 == "\n" }.map { $0.split(separator: " ").joined(separator: " ") }
    }

    private func makeSlot(size: Int) -> OneSlot {
        let slot = OneSlot()
        slot.plainStringBytesMax = Limits.largeValueBytes
        func fill(_ command: String, _ pattern: String, count: Int = size) {
            let parts = pattern.split(separator: "#", omittingEmptySubsequences: false)
            let words = (1...count).map { parts.joined(separator: String($0)) }.joined(separator: " ")
            XCTAssertFalse(slot.run("\(command) \(words)").hasPrefix("-"), command)
        }
        for key in ["string", "string2", "zeros"] { slot.run("setbit \(key) \(size * 1_000) \(key == "zeros" ? 0 : 1)") }
        _ = slot.run([Array("set".utf8), Array("whole".utf8), [UInt8](repeating: 7, count: size * 125)])
        slot.run("set number 5")
        fill("pfadd visitors", "m#", count: 4_000)
        for (command, pattern) in [("rpush list", "m#"), ("sadd set", "m#"), ("zadd zset", "# m#")] {
            fill(command, pattern)
            fill(command + "2", pattern)
        }
        fill("sadd fewset", "m#", count: 3)
        fill("zadd fewzset", "# m#", count: 3)
        fill("zadd words", "0 m#")
        fill("hset hash", "m# #")
        fill("hsetex timed ex 5000 fields \(size)", "m# #")
        slot.run("geoadd places " + (1...size).map { "\($0 % 170) \($0 / 170) m\($0)" }.joined(separator: " "))
        slot.write { _ in for number in 1...size { try? slot.perform("xadd stream \(number)-1 f v") } }
        for line in ["create stream group 0", "create stream fresh 0", "createconsumer stream group idler"] {
            slot.run("xgroup " + line)
        }
        slot.run("xreadgroup group group worker streams stream >")
        return slot
    }

    /// Runs the line as a script would, and keeps none of its changes.
    private func cost(of line: String, times: Int, in slot: OneSlot, size: Int) -> Cost {
        let (context, draft) = (slot.context, slot.context.draft)
        slot.begin()
        (draft.patchBytesMin, context.stepsPerLook, context.random) = (256, 1 << 40, Random(seed: 1))
        let start = draft.mark()
        for number in 1...times {
            let mark = draft.mark()
            let text = line.replacing("#", with: "\(number)").replacing("@", with: "\(size / 2 + number)")
            do { try slot.perform(text) } catch { XCTFail("\(text): \(error)") }
            draft.forget(mark, within: start)
        }
        draft.noteGarbage()
        var writer = ByteWriter()
        writer.write(LogEntry(draft, request: RequestID(origin: 1, number: 1), key: [], answer: BriefAnswer()).logged)
        return Cost(
            steps: (1 << 40) - context.stepsLeft, readBytes: slot.copiedBytes, memoryBytes: draft.memoryBytes,
            loggedBytes: writer.count)
    }

    func test_everyCommand_hasALine() {
        let listed = [Self.constant, Self.linearReads, Self.linearWrites, Self.renames].flatMap(Self.lines).map {
            String($0.prefix { $0 != " " })
        }
        XCTAssertEqual(Set(Handlers.all.keys).subtracting(listed), Self.wholeValueCommands)
    }

    func test_cost_growsNoFasterThanRedisDocuments() {
        let (small, large) = (makeSlot(size: Self.smallSize), makeSlot(size: Self.largeSize))
        for line in Self.lines(Self.constant) + Self.lines(Self.renames) {
            for times in line.hasPrefix("rename ") ? [1] : [1, Self.repetitions] {
                // A tree gains a level or two, and each command may read or split a page more.
                let base = cost(of: line, times: times, in: small, size: Self.smallSize)
                let limit = Cost(
                    steps: 3 * base.steps + 100 * times, readBytes: 3 * base.readBytes + 8_192 * times,
                    memoryBytes: 3 * base.memoryBytes + 65_536 + 8_192 * times, loggedBytes: 3 * base.loggedBytes + 1_024 * times)
                check(cost(of: line, times: times, in: large, size: Self.largeSize), limit, "\(times) × \(line)")
            }
        }
        // A string has 125 bytes for each element of a collection.
        var limit = Cost(steps: 150 * Self.largeSize, readBytes: 300 * Self.largeSize, memoryBytes: 600 * Self.largeSize)
        for (lines, loggedBytes) in [(Self.linearReads, 600), (Self.linearWrites, 150 * Self.largeSize)] {
            limit.loggedBytes = loggedBytes
            for line in Self.lines(lines) { check(cost(of: line, times: 1, in: large, size: Self.largeSize), limit, line) }
        }
    }

    private func check(_ cost: Cost, _ limit: Cost, _ what: String) {
        let counts = [\Cost.steps, \.readBytes, \.memoryBytes, \.loggedBytes]
        XCTAssertTrue(counts.allSatisfy { cost[keyPath: $0] <= limit[keyPath: $0] }, "\(what): \(cost); the limit is \(limit)")
    }
}

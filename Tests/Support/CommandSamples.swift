/// A sample of every command, by the complexity that Redis documents for it.
///
/// Each type has a key with its name and a second one with a 2 behind it, both of the size under test, and one with "few" before it.
/// In a line, `#` is the number of the repetition, and `@` that of an element in the middle.
package enum CommandSamples {
    /// O(1) or O(log N) in the size of the value.
    package static let constant = """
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
    package static let linearReads = """
        get string; mget string string2; getex string ex 9; getdel string; getset string x; bitcount string; bitpos zeros 1
        digest string; lcs string number len; dump string; dump zset; hgetall hash; hkeys hash; hvals timed; lrange list 0 -1
        lpos list none; lrem list 0 m@; linsert list after m@ x; smembers set; sunion set set2; sinter set set2; sdiff set set2
        zrange zset 0 -1; zunion 2 zset zset2; zinter 2 zset zset2; zdiff 2 zset zset2; xrange stream - +; sort list alpha limit 0 3
        sort_ro set alpha; georadius places 1 1 20000 km count 3
        """

    /// O(N) or O(N log N) in what they change, too.
    package static let linearWrites = """
        bitop or new string string2; setbit whole 7 1; sunionstore new set set2; zunionstore new 2 zset zset2; zrangestore new zset 0 -1
        sort list alpha store new; ltrim list @ -1; spop set @; zremrangebyrank zset 0 @; xtrim stream maxlen @
        xgroup destroy stream group; xgroup delconsumer stream group worker
        """

    /// O(1) within a slot, and they cannot be repeated.
    package static let renames = "rename string new; rename list new; rename timed new; rename zset zset2; rename stream new"

    package static func lines(_ text: String) -> [String] {
        text.split { $0 == ";" || $0 == "\n" }.map { $0.split(separator: " ").joined(separator: " ") }
    }

    /// The commands that make the keys, except the plain string `whole`.
    package static func setup(size: Int) -> [String] {
        func fill(_ command: String, _ pattern: String, count: Int = size) -> String {
            "\(command) " + (1...count).map { pattern.replacing("#", with: String($0)) }.joined(separator: " ")
        }
        var lines = ["string", "string2", "zeros"].map { "setbit \($0) \(size * 1_000) \($0 == "zeros" ? 0 : 1)" }
        for (command, pattern) in [("rpush list", "m#"), ("sadd set", "m#"), ("zadd zset", "# m#")] {
            lines += [fill(command, pattern), fill(command + "2", pattern)]
        }
        lines += [
            "set number 5", fill("pfadd visitors", "m#", count: 4_000), fill("sadd fewset", "m#", count: 3),
            fill("zadd fewzset", "# m#", count: 3), fill("zadd words", "0 m#"), fill("hset hash", "m# #"),
            fill("hsetex timed ex 5000 fields \(size)", "m# #"),
            "geoadd places " + (1...size).map { "\($0 % 170) \($0 / 170) m\($0)" }.joined(separator: " "),
        ]
        lines += (1...size).map { "xadd stream \($0)-1 f v" }
        lines += ["create stream group 0", "create stream fresh 0", "createconsumer stream group idler"].map { "xgroup " + $0 }
        return lines + ["xreadgroup group group worker streams stream >"]
    }
}

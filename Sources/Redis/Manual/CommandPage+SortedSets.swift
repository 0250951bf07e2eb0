/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    static let sortedSets: [CommandPage] = pages(
        of: .sortedSet,
        [
            Self(
                "bzmpop", -5, "7.0.0", flags: "write blocking movablekeys", keys: [.counted("RW access delete", at: 2)],
                cost: "O(M log N)", takes: "timeout:double numkeys:integer key... where(MIN|MAX) [COUNT count:integer]",
                "ZMPOP that waits for a member."),
            Self(
                "bzpopmax", -3, "5.0.0", flags: "write blocking fast", keys: [.all("RW access delete", last: -2)],
                cost: "O(log N)", takes: "key... timeout:double",
                "Takes the highest member of one of some sorted sets, or waits for one."),
            Self(
                "bzpopmin", -3, "5.0.0", flags: "write blocking fast", keys: [.all("RW access delete", last: -2)],
                cost: "O(log N)", takes: "key... timeout:double",
                "Takes the lowest member of one of some sorted sets, or waits for one."),
            Self(
                "zadd", -4, "1.2.0", flags: "write denyoom fast", keys: [.one("RW update")], cost: "O(M log N)",
                takes: "key [condition(NX|XX)] [comparison(GT|LT)] [change=CH] [increment=INCR] data(score:double member)...",
                "Adds members, or changes their scores."),
            Self("zcard", 2, "1.2.0", flags: "readonly fast", keys: [.one("RO")], takes: "key", "How many members there are."),
            Self(
                "zcount", 4, "2.0.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(log N)",
                takes: "key min:double max:double", "How many members lie between two scores."),
            Self(
                "zdiff", -3, "6.2.0", flags: "readonly movablekeys", keys: [.counted("RO access", at: 1)], cost: "O(N log N)",
                takes: "numkeys:integer key... [WITHSCORES]", "The members that only the first sorted set has."),
            Self(
                "zdiffstore", -4, "6.2.0", flags: "write denyoom movablekeys",
                keys: [.one("OW update"), .counted("RO access", at: 2)], cost: "O(N log N)",
                takes: "destination:key numkeys:integer key...", "Keeps the result of ZDIFF under a key."),
            Self(
                "zincrby", 4, "1.2.0", flags: "write denyoom fast", keys: [.one("RW access update")], cost: "O(log N)",
                takes: "key increment:integer member", "Adds to the score of a member."),
            Self(
                "zinter", -3, "6.2.0", flags: "readonly movablekeys", keys: [.counted("RO access", at: 1)], cost: "O(N log N)",
                takes: "numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE aggregate(SUM|MIN|MAX)] [WITHSCORES]",
                "The members that all sorted sets have."),
            Self(
                "zintercard", -3, "7.0.0", flags: "readonly movablekeys", keys: [.counted("RO access", at: 1)],
                cost: "O(N log N)", takes: "numkeys:integer key... [LIMIT limit:integer]",
                "How many members all sorted sets have in common."),
            Self(
                "zinterstore", -4, "2.0.0", flags: "write denyoom movablekeys",
                keys: [.one("OW update"), .counted("RO access", at: 2)], cost: "O(N log N)",
                takes: "destination:key numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE aggregate(SUM|MIN|MAX)]",
                "Keeps the result of ZINTER under a key."),
            Self(
                "zlexcount", 4, "2.8.9", flags: "readonly fast", keys: [.one("RO access")], cost: "O(log N)",
                takes: "key min max", "How many members lie between two names."),
            Self(
                "zmpop", -4, "7.0.0", flags: "write movablekeys", keys: [.counted("RW access delete", at: 1)], cost: "O(M log N)",
                takes: "numkeys:integer key... where(MIN|MAX) [COUNT count:integer]",
                "Takes members from the first sorted set that has some."),
            Self(
                "zmscore", -3, "6.2.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(M log N)",
                takes: "key member...", "The scores of some members."),
            Self(
                "zpopmax", -2, "5.0.0", flags: "write fast", keys: [.one("RW access delete")], cost: "O(M log N)",
                takes: "key [count:integer]", "Takes the highest members."),
            Self(
                "zpopmin", -2, "5.0.0", flags: "write fast", keys: [.one("RW access delete")], cost: "O(M log N)",
                takes: "key [count:integer]", "Takes the lowest members."),
            Self(
                "zrandmember", -2, "6.2.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                cost: "O(M log N)", takes: "key [options(count:integer [WITHSCORES])]", "Members drawn by chance."),
            Self(
                "zrange", -4, "1.2.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                takes: "key start stop [sortby(BYSCORE|BYLEX)] [REV] [LIMIT limit(offset:integer count:integer)] [WITHSCORES]",
                "The members between two ranks, scores or names."),
            Self(
                "zrangebylex", -4, "2.8.9", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                deprecated: ("6.2.0", "ZRANGE"), takes: "key min max [LIMIT limit(offset:integer count:integer)]",
                "The members between two names."),
            Self(
                "zrangebyscore", -4, "1.0.5", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                deprecated: ("6.2.0", "ZRANGE"),
                takes: "key min:double max:double [WITHSCORES] [LIMIT limit(offset:integer count:integer)]",
                "The members between two scores."),
            Self(
                "zrangestore", -5, "6.2.0", flags: "write denyoom", keys: [.one("OW update"), .one("RO access", at: 2)],
                cost: "O(M log N)",
                takes: "dst:key src:key min max [sortby(BYSCORE|BYLEX)] [REV] [LIMIT limit(offset:integer count:integer)]",
                "Keeps the result of ZRANGE under a key."),
            Self(
                "zrank", -3, "2.0.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(log N)",
                takes: "key member [WITHSCORE]",
                "How many members come before one."),
            Self(
                "zrem", -3, "1.2.0", flags: "write fast", keys: [.one("RW delete")], cost: "O(M log N)", takes: "key member...",
                "Removes members."),
            Self(
                "zremrangebylex", 4, "2.8.9", flags: "write", keys: [.one("RW delete")], cost: "O(M log N)", takes: "key min max",
                "Removes the members between two names."),
            Self(
                "zremrangebyrank", 4, "2.0.0", flags: "write", keys: [.one("RW delete")], cost: "O(M log N)",
                takes: "key start:integer stop:integer", "Removes the members between two ranks."),
            Self(
                "zremrangebyscore", 4, "1.2.0", flags: "write", keys: [.one("RW delete")], cost: "O(M log N)",
                takes: "key min:double max:double", "Removes the members between two scores."),
            Self(
                "zrevrange", -4, "1.2.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                deprecated: ("6.2.0", "ZRANGE"), takes: "key start:integer stop:integer [WITHSCORES]",
                "The members between two ranks, highest first."),
            Self(
                "zrevrangebylex", -4, "2.8.9", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                deprecated: ("6.2.0", "ZRANGE"), takes: "key max min [LIMIT limit(offset:integer count:integer)]",
                "The members between two names, highest first."),
            Self(
                "zrevrangebyscore", -4, "2.2.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                deprecated: ("6.2.0", "ZRANGE"),
                takes: "key max:double min:double [WITHSCORES] [LIMIT limit(offset:integer count:integer)]",
                "The members between two scores, highest first."),
            Self(
                "zrevrank", -3, "2.0.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(log N)",
                takes: "key member [WITHSCORE]",
                "How many members come after one."),
            Self(
                "zscan", -3, "2.8.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                cost: "O(log N + M)", takes: "key cursor:integer [MATCH pattern] [COUNT count:integer]",
                "The next members of a walk through a sorted set."),
            Self(
                "zscore", 3, "1.2.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(log N)", takes: "key member",
                "The score of a member."),
            Self(
                "zunion", -3, "6.2.0", flags: "readonly movablekeys", keys: [.counted("RO access", at: 1)], cost: "O(N log N)",
                takes: "numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE aggregate(SUM|MIN|MAX)] [WITHSCORES]",
                "The members that any of some sorted sets has."),
            Self(
                "zunionstore", -4, "2.0.0", flags: "write denyoom movablekeys",
                keys: [.one("OW update"), .counted("RO access", at: 2)], cost: "O(N log N)",
                takes: "destination:key numkeys:integer key... [WEIGHTS weight:integer...] [AGGREGATE aggregate(SUM|MIN|MAX)]",
                "Keeps the result of ZUNION under a key."),
        ])
}

/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    static let sets: [CommandPage] = pages(
        of: .set,
        [
            Self(
                "sadd", -3, "1.0.0", flags: "write denyoom fast", keys: [.one("RW insert")], cost: "O(M log N)",
                takes: "key member...", "Adds members."),
            Self("scard", 2, "1.0.0", flags: "readonly fast", keys: [.one("RO")], takes: "key", "How many members there are."),
            Self(
                "sdiff", -2, "1.0.0", flags: "readonly", keys: [.all("RO access")], tips: "nondeterministic_output_order",
                cost: "O(N log N)", takes: "key...", "The members that only the first set has."),
            Self(
                "sdiffstore", -3, "1.0.0", flags: "write denyoom", keys: [.one("OW update"), .all("RO access", from: 2)],
                cost: "O(N log N)", takes: "destination:key key...", "Keeps the result of SDIFF under a key."),
            Self(
                "sinter", -2, "1.0.0", flags: "readonly", keys: [.all("RO access")], tips: "nondeterministic_output_order",
                cost: "O(N log N)", takes: "key...", "The members that all sets have."),
            Self(
                "sintercard", -3, "7.0.0", flags: "readonly movablekeys", keys: [.counted("RO access", at: 1)],
                cost: "O(N log N)", takes: "numkeys:integer key... [LIMIT limit:integer]",
                "How many members all sets have in common."),
            Self(
                "sinterstore", -3, "1.0.0", flags: "write denyoom", keys: [.one("RW update"), .all("RO access", from: 2)],
                cost: "O(N log N)", takes: "destination:key key...", "Keeps the result of SINTER under a key."),
            Self(
                "sismember", 3, "1.0.0", flags: "readonly fast", keys: [.one("RO")], cost: "O(log N)", takes: "key member",
                "Whether a set has a member."),
            Self(
                "smembers", 2, "1.0.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output_order",
                cost: "O(N)", takes: "key", "All members."),
            Self(
                "smismember", -3, "6.2.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(M log N)",
                takes: "key member...", "Which of some members a set has."),
            Self(
                "smove", 4, "1.0.0", flags: "write fast", keys: [.one("RW access delete"), .one("RW insert", at: 2)],
                cost: "O(log N)", takes: "source:key destination:key member", "Moves a member to another set."),
            Self(
                "spop", -2, "1.0.0", flags: "write fast", keys: [.one("RW access delete")], tips: "nondeterministic_output",
                cost: "O(M log N)", takes: "key [count:integer]", "Takes members out by chance."),
            Self(
                "srandmember", -2, "1.0.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                cost: "O(M log N)", takes: "key [count:integer]", "Members drawn by chance."),
            Self(
                "srem", -3, "1.0.0", flags: "write fast", keys: [.one("RW delete")], cost: "O(M log N)", takes: "key member...",
                "Removes members."),
            Self(
                "sscan", -3, "2.8.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                cost: "O(log N + M)", takes: "key cursor:integer [MATCH pattern] [COUNT count:integer]",
                "The next members of a walk through a set."),
            Self(
                "sunion", -2, "1.0.0", flags: "readonly", keys: [.all("RO access")], tips: "nondeterministic_output_order",
                cost: "O(N log N)", takes: "key...", "The members that any of some sets has."),
            Self(
                "sunionstore", -3, "1.0.0", flags: "write denyoom", keys: [.one("OW update"), .all("RO access", from: 2)],
                cost: "O(N log N)", takes: "destination:key key...", "Keeps the result of SUNION under a key."),
        ])
}

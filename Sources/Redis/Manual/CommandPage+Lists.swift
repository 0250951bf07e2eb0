/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    static let lists: [CommandPage] = pages(
        of: .list,
        [
            Self(
                "blmove", 6, "6.2.0", flags: "write denyoom blocking",
                keys: [.one("RW access delete"), .one("RW insert", at: 2)], cost: "O(log N)",
                takes: "source:key destination:key wherefrom(LEFT|RIGHT) whereto(LEFT|RIGHT) timeout:double",
                "LMOVE that waits for an element."),
            Self(
                "blmpop", -5, "7.0.0", flags: "write blocking movablekeys", keys: [.counted("RW access delete", at: 2)],
                cost: "O(log N + M)", takes: "timeout:double numkeys:integer key... where(LEFT|RIGHT) [COUNT count:integer]",
                "LMPOP that waits for an element."),
            Self(
                "blpop", -3, "2.0.0", flags: "write blocking", keys: [.all("RW access delete", last: -2)],
                cost: "O(log N)", takes: "key... timeout:double",
                "Takes the first element of one of some lists, or waits for one."),
            Self(
                "brpop", -3, "2.0.0", flags: "write blocking", keys: [.all("RW access delete", last: -2)],
                cost: "O(log N)", takes: "key... timeout:double", "Takes the last element of one of some lists, or waits for one."
            ),
            Self(
                "brpoplpush", 4, "2.2.0", flags: "write denyoom blocking",
                keys: [.one("RW access delete"), .one("RW insert", at: 2)], cost: "O(log N)", deprecated: ("6.2.0", "BLMOVE"),
                takes: "source:key destination:key timeout:double", "RPOPLPUSH that waits for an element."),
            Self(
                "lindex", 3, "1.0.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N)", takes: "key index:integer",
                "The element at a position."),
            Self(
                "linsert", 5, "2.2.0", flags: "write denyoom", keys: [.one("RW insert")], cost: "O(N)",
                takes: "key where(BEFORE|AFTER) pivot element", "Puts an element next to another."),
            Self("llen", 2, "1.0.0", flags: "readonly fast", keys: [.one("RO")], takes: "key", "How many elements there are."),
            Self(
                "lmove", 5, "6.2.0", flags: "write denyoom", keys: [.one("RW access delete"), .one("RW insert", at: 2)],
                cost: "O(log N)", takes: "source:key destination:key wherefrom(LEFT|RIGHT) whereto(LEFT|RIGHT)",
                "Moves an element from an end of one list to an end of another."),
            Self(
                "lmpop", -4, "7.0.0", flags: "write movablekeys", keys: [.counted("RW access delete", at: 1)],
                cost: "O(log N + M)", takes: "numkeys:integer key... where(LEFT|RIGHT) [COUNT count:integer]",
                "Takes elements from the first list that has some."),
            Self(
                "lpop", -2, "1.0.0", flags: "write fast", keys: [.one("RW access delete")], cost: "O(log N + M)",
                takes: "key [count:integer]", "Takes elements from the front."),
            Self(
                "lpos", -3, "6.0.6", flags: "readonly", keys: [.one("RO access")], cost: "O(N)",
                takes: "key element [RANK rank:integer] [COUNT num-matches:integer] [MAXLEN len:integer]",
                "Where an element stands."),
            Self(
                "lpush", -3, "1.0.0", flags: "write denyoom fast", keys: [.one("RW insert")], cost: "O(M log N)",
                takes: "key element...", "Puts elements at the front."),
            Self(
                "lpushx", -3, "2.2.0", flags: "write denyoom fast", keys: [.one("RW insert")], cost: "O(M log N)",
                takes: "key element...", "Puts elements at the front of a list that is there."),
            Self(
                "lrange", 4, "1.0.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                takes: "key start:integer stop:integer", "The elements between two positions."),
            Self(
                "lrem", 4, "1.0.0", flags: "write", keys: [.one("RW delete")], cost: "O(N)", takes: "key count:integer element",
                "Removes elements by their value."),
            Self(
                "lset", 4, "1.0.0", flags: "write denyoom", keys: [.one("RW update")], cost: "O(log N)",
                takes: "key index:integer element", "Replaces the element at a position."),
            Self(
                "ltrim", 4, "1.0.0", flags: "write", keys: [.one("RW delete")], cost: "O(log N + M)",
                takes: "key start:integer stop:integer", "Keeps only the elements between two positions."),
            Self(
                "rpop", -2, "1.0.0", flags: "write fast", keys: [.one("RW access delete")], cost: "O(log N + M)",
                takes: "key [count:integer]", "Takes elements from the back."),
            Self(
                "rpoplpush", 3, "1.2.0", flags: "write denyoom", keys: [.one("RW access delete"), .one("RW insert", at: 2)],
                cost: "O(log N)", deprecated: ("6.2.0", "LMOVE"), takes: "source:key destination:key",
                "Moves the last element of one list to the front of another."),
            Self(
                "rpush", -3, "1.0.0", flags: "write denyoom fast", keys: [.one("RW insert")], cost: "O(M log N)",
                takes: "key element...", "Puts elements at the back."),
            Self(
                "rpushx", -3, "2.2.0", flags: "write denyoom fast", keys: [.one("RW insert")], cost: "O(M log N)",
                takes: "key element...", "Puts elements at the back of a list that is there."),
        ])
}

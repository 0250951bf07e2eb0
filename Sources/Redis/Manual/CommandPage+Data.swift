/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences are Torc's.
extension CommandPage {
    private static let expiry =
        "EX seconds:integer|PX milliseconds:integer|EXAT unix-time-seconds:unix-time"
        + "|PXAT unix-time-milliseconds:unix-time"

    private static let comparisons: String =
        "IFEQ ifeq-value|IFNE ifne-value|IFDEQ ifdeq-digest:integer|IFDNE ifdne-digest:integer"

    /// GET and SET come first: `CommandTable.place` counts on it.
    static let strings: [CommandPage] = pages(
        of: .string,
        [
            .init("get", 2, "1.0.0", flags: "readonly fast", keys: [.one("RO access")], takes: "key", "Gets a value."),
            .init(
                "set", -3, "1.0.0", flags: "write denyoom", keys: [.one("RW access update variable_flags")],
                takes: "key value [condition(NX|XX|\(comparisons))] [GET] [expiration(\(expiry)|KEEPTTL)]",
                "Sets a value, its expiry and on which condition."),
            .init(
                "incr", 2, "1.0.0", flags: "write denyoom fast", keys: [.one("RW access update")], takes: "key",
                "Adds one to an integer."),
            .init(
                "setnx", 3, "1.0.0", flags: "write denyoom fast", keys: [.one("OW insert")], deprecated: ("2.6.12", "SET"),
                takes: "key value",
                "Sets a value where there is none."),
            .init(
                "setex", 4, "2.0.0", flags: "write denyoom", keys: [.one("OW update")], deprecated: ("2.6.12", "SET"),
                takes: "key seconds:integer value",
                "Sets a value and its expiry in seconds."),
            .init(
                "psetex", 4, "2.6.0", flags: "write denyoom", keys: [.one("OW update")], deprecated: ("2.6.12", "SET"),
                takes: "key milliseconds:integer value",
                "Sets a value and its expiry in milliseconds."),
            .init(
                "getset", 3, "1.0.0", flags: "write denyoom fast", keys: [.one("RW access update")],
                deprecated: ("6.2.0", "SET with GET"), takes: "key value", "Sets a value and gets the one before."),
            .init(
                "getdel", 2, "6.2.0", flags: "write fast", keys: [.one("RW access delete")], takes: "key",
                "Gets a value and deletes it."),
            .init(
                "getex", -2, "6.2.0", flags: "write fast", keys: [.one("RW access update")],
                takes: "key [expiration(\(expiry)|PERSIST)]", "Gets a value and changes its expiry."),
            .init(
                "mget", -2, "1.0.0", flags: "readonly fast", keys: [.all("RO access")], tips: "request_policy:multi_shard",
                cost: "O(N)", takes: "key...", "Gets several values."),
            .init(
                "mset", -3, "1.0.1", flags: "write denyoom", keys: [.pairs("OW update")],
                tips: "request_policy:multi_shard response_policy:all_succeeded", cost: "O(N)", takes: "data(key value)...",
                "Sets several values."),
            .init(
                "msetnx", -3, "1.0.1", flags: "write denyoom", keys: [.pairs("OW insert")], cost: "O(N)",
                takes: "data(key value)...",
                "Sets several values where none of them is there."),
            .init("strlen", 2, "2.2.0", flags: "readonly fast", keys: [.one("RO")], takes: "key", "How long a value is."),
            .init(
                "append", 3, "2.0.0", flags: "write denyoom fast", keys: [.one("RW insert")], takes: "key value",
                "Puts bytes behind a value."),
            .init(
                "setrange", 4, "2.2.0", flags: "write denyoom", keys: [.one("RW update")], takes: "key offset:integer value",
                "Overwrites a part of a value."),
            .init(
                "getrange", 4, "2.4.0", flags: "readonly", keys: [.one("RO access")], cost: "O(N)",
                takes: "key start:integer end:integer", "Gets a part of a value."),
            .init(
                "substr", 4, "1.0.0", flags: "readonly", keys: [.one("RO access")], cost: "O(N)",
                deprecated: ("2.0.0", "GETRANGE"), takes: "key start:integer end:integer", "Gets a part of a value."),
            .init(
                "decr", 2, "1.0.0", flags: "write denyoom fast", keys: [.one("RW access update")], takes: "key",
                "Takes one from an integer."),
            .init(
                "incrby", 3, "1.0.0", flags: "write denyoom fast", keys: [.one("RW access update")],
                takes: "key increment:integer", "Adds to an integer."),
            .init(
                "decrby", 3, "1.0.0", flags: "write denyoom fast", keys: [.one("RW access update")],
                takes: "key decrement:integer", "Takes from an integer."),
            .init(
                "incrbyfloat", 3, "2.6.0", flags: "write denyoom fast", keys: [.one("RW access update")],
                takes: "key increment:double", "Adds to a decimal number."),
            .init(
                "increx", -2, "8.8.0", flags: "write denyoom fast", keys: [.one("RW access update")],
                takes: """
                    key [increment(BYFLOAT float:double|BYINT integer:integer)] [SATURATE] [LBOUND lowerbound] [UBOUND upperbound] \
                    [expiration(\(expiry)|PERSIST)] [ENX]
                    """, "Adds to a number within bounds, and changes its expiry."),
            .init(
                "msetex", -4, "8.4.0", flags: "write denyoom movablekeys", keys: [.counted("OW update", at: 1, step: 2)],
                tips: "request_policy:multi_shard response_policy:all_succeeded", cost: "O(N)",
                takes: "numkeys:integer data(key value)... [condition(NX|XX)] [expiration(\(expiry)|KEEPTTL)]",
                "Sets several values with one expiry, all or none."),
            .init(
                "delex", -2, "8.4.0", flags: "write fast", keys: [.one("RW delete variable_flags")],
                takes: "key [condition(\(comparisons))]", "Deletes a key if its value passes a comparison."),
            .init(
                "delifeq", 3, "9.0.0", flags: "write fast", keys: [.one("RM delete")], takes: "key value",
                "Deletes a key if it has this value."),
            .init(
                "digest", 2, "8.4.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(N)", takes: "key",
                "Returns the hash of a value that IFDEQ and IFDNE compare."),
        ])

    static let bitmaps: [CommandPage] = pages(
        of: .bitmap,
        [
            .init(
                "setbit", 4, "2.2.0", flags: "write denyoom", keys: [.one("RW access update")],
                takes: "key offset:integer value:integer", "Sets one bit of a value."),
            .init(
                "getbit", 3, "2.2.0", flags: "readonly fast", keys: [.one("RO access")], takes: "key offset:integer",
                "Gets one bit of a value."),
            .init(
                "bitcount", -2, "2.6.0", flags: "readonly", keys: [.one("RO access")], cost: "O(N)",
                takes: "key [range(start:integer end:integer [unit(BYTE|BIT)])]",
                "Counts the bits of a value that are set."),
            .init(
                "bitpos", -3, "2.8.7", flags: "readonly", keys: [.one("RO access")], cost: "O(N)",
                takes: "key bit:integer [range(start:integer [end-unit-block(end:integer [unit(BYTE|BIT)])])]",
                "Finds the first bit of a value that is set, or clear."),
        ])

    static let transactions: [CommandPage] = pages(
        of: .transactions,
        [
            .init("multi", 1, "1.2.0", flags: "noscript loading stale fast allow_busy", "Begins a transaction."),
            .init("exec", 1, "1.2.0", flags: "noscript loading stale skip_slowlog", "Does what was queued, as one."),
            .init(
                "discard", 1, "2.0.0", flags: "noscript loading stale fast allow_busy", cost: "O(N)", "Forgets what was queued."),
            .init("unwatch", 1, "2.2.0", flags: "noscript loading stale fast allow_busy", "Watches no key any more."),
            .init(
                "watch", -2, "2.2.0", flags: "noscript loading stale fast allow_busy", keys: [.all("RO")], takes: "key...",
                "Has EXEC do nothing if a key has changed."),
        ])
}

/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences are Torc's.
extension CommandPage {
    static let keys: [CommandPage] = pages(
        of: .generic,
        [
            .init(
                "del", -2, "1.0.0", flags: "write", keys: [.all("RM delete")],
                tips: "request_policy:multi_shard response_policy:agg_sum", cost: "O(N)", takes: "key...", "Deletes keys."),
            .init(
                "unlink", -2, "4.0.0", flags: "write fast", keys: [.all("RM delete")],
                tips: "request_policy:multi_shard response_policy:agg_sum", takes: "key...", "Deletes keys."),
            .init(
                "exists", -2, "1.0.0", flags: "readonly fast", keys: [.all("RO")],
                tips: "request_policy:multi_shard response_policy:agg_sum", cost: "O(N)", takes: "key...",
                "How many of the keys are there."),
            .init(
                "touch", -2, "3.2.1", flags: "readonly fast", keys: [.all("RO")],
                tips: "request_policy:multi_shard response_policy:agg_sum", cost: "O(N)", takes: "key...",
                "How many of the keys are there."),
            .init(
                "type", 2, "1.0.0", flags: "readonly fast", keys: [.one("RO")], takes: "key",
                "Which type a value is of: string, or none."),
            .init(
                "copy", -3, "6.2.0", flags: "write denyoom", keys: [.one("RO access"), .one("OW update", at: 2)], cost: "O(N)",
                takes: "source:key destination:key [DB destination-db:integer] [REPLACE]",
                "Copies a value to another key of its slot."),
            .init(
                "move", 3, "1.0.0", flags: "write fast", keys: [.one("RW access update")], takes: "key db:integer",
                "Moves a key to another database."),
            .init(
                "rename", 3, "1.0.0", flags: "write", keys: [.one("RW access delete"), .one("OW update", at: 2)],
                takes: "key newkey:key", "Gives a value another key of its slot."),
            .init(
                "renamenx", 3, "1.0.0", flags: "write fast", keys: [.one("RW access delete"), .one("OW insert", at: 2)],
                takes: "key newkey:key", "Gives a value another key, where there is none."),
            .init(
                "object", -2, "2.2.3", categories: "", "What Redis would say of how a value is kept.",
                beneath: [
                    .init(
                        "encoding", 3, "2.2.3", flags: "readonly", keys: [.one("RO", at: 2)], tips: "nondeterministic_output",
                        takes: "key", "How Redis would keep such a value."),
                    .init(
                        "freq", 3, "4.0.0", flags: "readonly", keys: [.one("RO", at: 2)], tips: "nondeterministic_output",
                        takes: "key", "An error: no use is counted."),
                    .init("help", 2, "6.2.0", flags: "loading stale", "Lists what is beneath it."),
                    .init(
                        "idletime", 3, "2.2.3", flags: "readonly", keys: [.one("RO", at: 2)], tips: "nondeterministic_output",
                        takes: "key", "0 where the key is there."),
                    .init(
                        "refcount", 3, "2.2.3", flags: "readonly", keys: [.one("RO", at: 2)], tips: "nondeterministic_output",
                        takes: "key", "1 where the key is there."),
                ]),
            .init(
                "expire", -3, "1.0.0", flags: "write fast", keys: [.one("RW update")],
                takes: "key seconds:integer [condition(NX|XX|GT|LT)]", "Sets in how many seconds a key expires."),
            .init(
                "pexpire", -3, "2.6.0", flags: "write fast", keys: [.one("RW update")],
                takes: "key milliseconds:integer [condition(NX|XX|GT|LT)]", "Sets in how many milliseconds a key expires."),
            .init(
                "expireat", -3, "1.2.0", flags: "write fast", keys: [.one("RW update")],
                takes: "key unix-time-seconds:unix-time [condition(NX|XX|GT|LT)]", "Sets when a key expires, in Unix seconds."),
            .init(
                "pexpireat", -3, "2.6.0", flags: "write fast", keys: [.one("RW update")],
                takes: "key unix-time-milliseconds:unix-time [condition(NX|XX|GT|LT)]",
                "Sets when a key expires, in Unix milliseconds."),
            .init(
                "ttl", 2, "1.0.0", flags: "readonly fast", keys: [.one("RO access")], tips: "nondeterministic_output",
                takes: "key", "How many seconds a key still has."),
            .init(
                "pttl", 2, "2.6.0", flags: "readonly fast", keys: [.one("RO access")], tips: "nondeterministic_output",
                takes: "key", "How many milliseconds a key still has."),
            .init(
                "expiretime", 2, "7.0.0", flags: "readonly fast", keys: [.one("RO access")], takes: "key",
                "When a key expires, in Unix seconds."),
            .init(
                "pexpiretime", 2, "7.0.0", flags: "readonly fast", keys: [.one("RO access")], takes: "key",
                "When a key expires, in Unix milliseconds."),
            .init("persist", 2, "2.2.0", flags: "write fast", keys: [.one("RW update")], takes: "key", "Has a key not expire."),
            .init(
                "wait", 3, "3.0.0", categories: "connection",
                tips: "request_policy:all_shards response_policy:agg_min", takes: "numreplicas:integer timeout:integer",
                "How many replicas have the last write durably."),
            .init(
                "waitaof", 4, "7.2.0", flags: "noscript", categories: "connection",
                tips: "request_policy:all_shards response_policy:agg_min",
                takes: "numlocal:integer numreplicas:integer timeout:integer",
                "Whether the last write is synced to disk, and on how many replicas."),
            .init(
                "scan", -2, "2.8.0", flags: "readonly",
                tips: "nondeterministic_output request_policy:special response_policy:special",
                takes: "cursor:integer [MATCH pattern] [COUNT count:integer] [TYPE type]", "Walks over the keys of the ring."),
            .init(
                "keys", 2, "1.0.0", flags: "readonly", categories: "dangerous keyspace",
                tips: "request_policy:all_shards nondeterministic_output_order", cost: "O(N)", takes: "pattern",
                "All keys that match a pattern."),
            .init(
                "randomkey", 1, "1.0.0", flags: "readonly",
                tips: "request_policy:all_shards response_policy:special nondeterministic_output",
                "Some key."),
        ])
}

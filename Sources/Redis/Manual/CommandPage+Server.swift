/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences are Torc's.
extension CommandPage {
    static let server: [CommandPage] = pages(
        of: .server,
        [
            .init(
                "memory", -2, "4.0.0", "How much memory an entry or the node takes.",
                beneath: [
                    .init(
                        "doctor", 2, "4.0.0", tips: "nondeterministic_output request_policy:all_shards response_policy:special",
                        "The node's memory use in a few sentences."),
                    .init(
                        "stats", 2, "4.0.0", tips: "nondeterministic_output request_policy:all_shards response_policy:special",
                        "The node's memory use in figures."),
                    .init("help", 2, "4.0.0", flags: "loading stale", "Lists what is beneath it."),
                    .init(
                        "usage", -3, "4.0.0", flags: "readonly", keys: [.one("RO", at: 2)], cost: "O(N)",
                        takes: "key [SAMPLES count:integer]", "About how many bytes an entry takes."),
                ]),
            .init(
                "save", 1, "1.0.0", flags: "admin noscript no_async_loading no_multi",
                "Confirms that the node keeps its data on disk."),
            .init(
                "bgsave", -1, "1.0.0", flags: "admin noscript no_async_loading", takes: "[SCHEDULE]",
                "Confirms that the node keeps its data on disk."),
            .init(
                "lastsave", 1, "1.0.0", flags: "loading stale fast", categories: "admin dangerous",
                tips: "nondeterministic_output", "The time up to which the node's data is on disk."),
            .init(
                "module", -2, "4.0.0", "Torc loads no modules.",
                beneath: [
                    .init("help", 2, "5.0.0", flags: "loading stale", "Lists what is beneath it."),
                    .init("list", 2, "4.0.0", flags: "admin noscript", tips: "nondeterministic_output_order", "An empty list."),
                ]),
            .init(
                "sync", 1, "1.0.0", flags: "admin noscript no_async_loading no_multi",
                "All data as an RDB file, for redis-cli --rdb."),
            .init("replconf", -1, "3.0.0", flags: "admin noscript loading stale allow_busy", "Says what SYNC is to send."),
            .init("lolwut", -1, "5.0.0", flags: "readonly fast", takes: "[VERSION version:integer]", "The node's version."),
            .init(
                "time", 1, "2.6.0", flags: "loading stale fast", tips: "nondeterministic_output", "The time of day of the node."),
            .init(
                "command", -1, "2.8.13", flags: "loading stale", categories: "connection", tips: "nondeterministic_output_order",
                cost: "O(N)", "What commands there are.",
                beneath: [
                    .init("count", 2, "2.8.13", flags: "loading stale", categories: "connection", "How many commands there are."),
                    .init(
                        "docs", -2, "7.0.0", flags: "loading stale", categories: "connection",
                        tips: "nondeterministic_output_order", cost: "O(N)", takes: "[command-name...]",
                        "What commands are for, and what words they take."),
                    .init(
                        "getkeys", -3, "2.8.13", flags: "loading stale", categories: "connection", cost: "O(N)",
                        takes: "command [arg...]",
                        "Which words of a command are keys."),
                    .init(
                        "getkeysandflags", -3, "7.0.0", flags: "loading stale", categories: "connection", cost: "O(N)",
                        takes: "command [arg...]",
                        "Which words of a command are keys, and what it does to them."),
                    .init("help", 2, "5.0.0", flags: "loading stale", categories: "connection", "Lists what is beneath it."),
                    .init(
                        "info", -2, "2.8.13", flags: "loading stale", categories: "connection",
                        tips: "nondeterministic_output_order", cost: "O(N)", takes: "[command-name...]",
                        "What a client library must know of commands."),
                    .init(
                        "list", -2, "7.0.0", flags: "loading stale", categories: "connection",
                        tips: "nondeterministic_output_order", cost: "O(N)",
                        takes: "[FILTERBY filterby(MODULE module-name|ACLCAT category|PATTERN pattern)]",
                        "The names of commands."),
                ]),
            .init(
                "config", -2, "2.0.0", "Settings, as Redis names them.",
                beneath: [
                    .init(
                        "get", -3, "2.0.0", flags: "admin noscript loading stale", cost: "O(N)",
                        takes: "parameter...", "Shows settings."),
                    .init("help", 2, "5.0.0", flags: "loading stale", "Lists what is beneath it."),
                    .init(
                        "resetstat", 2, "2.0.0", flags: "admin noscript loading stale",
                        tips: "request_policy:all_nodes response_policy:all_succeeded", "Has the counters of INFO begin anew."),
                    .init(
                        "rewrite", 2, "2.8.0", flags: "admin noscript loading stale",
                        tips: "request_policy:all_nodes response_policy:all_succeeded", "An error: there is no file of settings."),
                    .init(
                        "set", -4, "2.0.0", flags: "admin noscript loading stale",
                        tips: "request_policy:all_nodes response_policy:all_succeeded", cost: "O(N)",
                        takes: "data(parameter value)...", "Changes settings."),
                ]),
            .init(
                "info", -1, "1.0.0", flags: "loading stale", categories: "dangerous",
                tips: "nondeterministic_output request_policy:all_shards response_policy:special", takes: "[section...]",
                "How the node is."),
            .init(
                "role", 1, "2.8.12", flags: "noscript loading stale fast", categories: "admin dangerous",
                "Every node leads its share."),
            .init(
                "latency", -2, "2.8.13", "When something took long at this node.",
                beneath: [
                    .init("help", 2, "2.8.13", flags: "loading stale", "Lists what is beneath it."),
                    .init(
                        "histogram", -2, "7.0.0", flags: "admin noscript loading stale",
                        tips: "nondeterministic_output request_policy:all_nodes response_policy:special", takes: "[command...]",
                        "An empty map: Torc keeps no histogram for each command."),
                    .init(
                        "history", 3, "2.8.13", flags: "admin noscript loading stale",
                        tips: "nondeterministic_output request_policy:all_nodes response_policy:special", takes: "event",
                        "When an event took long, and how long."),
                    .init(
                        "latest", 2, "2.8.13", flags: "admin noscript loading stale",
                        tips: "nondeterministic_output request_policy:all_nodes response_policy:special",
                        "The latest and the worst of each event."),
                    .init(
                        "reset", -2, "2.8.13", flags: "admin noscript loading stale",
                        tips: "request_policy:all_nodes response_policy:agg_sum", takes: "[event...]",
                        "Forgets events."),
                ]),
            .init(
                "slowlog", -2, "2.2.12", "The commands that took long at this node.",
                beneath: [
                    .init(
                        "get", -2, "2.2.12", flags: "admin loading stale",
                        tips: "request_policy:all_nodes nondeterministic_output", cost: "O(N)", takes: "[count:integer]",
                        "The latest of them."),
                    .init("help", 2, "6.2.0", flags: "loading stale", "Lists what is beneath it."),
                    .init(
                        "len", 2, "2.2.12", flags: "admin loading stale",
                        tips: "request_policy:all_nodes response_policy:agg_sum nondeterministic_output", "How many are kept."),
                    .init(
                        "reset", 2, "2.2.12", flags: "admin loading stale",
                        tips: "request_policy:all_nodes response_policy:all_succeeded", cost: "O(N)", "Forgets them."),
                ]),
            .init("monitor", 1, "1.0.0", flags: "admin noscript loading stale", "Shows what Redis clients ask of this node."),
            .init("debug", -2, "1.0.0", flags: "admin noscript loading stale", "For tests."),
            .init(
                "dbsize", 1, "1.0.0", flags: "readonly fast", categories: "keyspace",
                tips: "request_policy:all_shards response_policy:agg_sum", "How many keys the database has."),
            .init(
                "swapdb", 3, "4.0.0", flags: "write fast", categories: "dangerous keyspace",
                takes: "index1:integer index2:integer", "Exchanges all keys of two databases."),
            .init(
                "flushall", -1, "1.0.0", flags: "write", categories: "dangerous keyspace",
                tips: "request_policy:all_shards response_policy:all_succeeded", cost: "O(N)",
                takes: "[flush-type(ASYNC|SYNC)]", "Deletes every key of the ring."),
            .init(
                "flushdb", -1, "1.0.0", flags: "write", categories: "dangerous keyspace",
                tips: "request_policy:all_shards response_policy:all_succeeded", cost: "O(N)",
                takes: "[flush-type(ASYNC|SYNC)]", "Deletes every key of the database."),
        ])

    static let cluster: [CommandPage] = pages(
        of: .cluster,
        [
            .init(
                "readonly", 1, "3.0.0", flags: "loading stale fast", categories: "connection",
                "Has reads answered by any copy, perhaps an older one."),
            .init("readwrite", 1, "3.0.0", flags: "loading stale fast", categories: "connection", "Takes READONLY back."),
            .init("asking", 1, "3.0.0", flags: "fast", categories: "connection", "Does nothing: slots are never half moved."),
            .init(
                "cluster", -2, "3.0.0", "Which node leads which slots.",
                beneath: [
                    .init("countkeysinslot", 3, "3.0.0", flags: "stale", takes: "slot:integer", "How many keys a slot has."),
                    .init(
                        "getkeysinslot", 4, "3.0.0", flags: "stale", tips: "nondeterministic_output", cost: "O(N)",
                        takes: "slot:integer count:integer", "Some keys of a slot."),
                    .init("help", 2, "5.0.0", flags: "loading stale", "Lists what is beneath it."),
                    .init("info", 2, "3.0.0", flags: "stale", tips: "nondeterministic_output", "Whether every slot is led."),
                    .init("keyslot", 3, "3.0.0", flags: "stale", cost: "O(N)", takes: "key:string", "In which slot a key is."),
                    .init(
                        "leaders", 2, "", flags: "stale", tips: "nondeterministic_output", cost: "O(N)",
                        "Like NODES, with each slot's real leader."),
                    .init(
                        "links", 2, "7.0.0", flags: "stale", tips: "nondeterministic_output", cost: "O(N)",
                        "To which nodes this one is connected."),
                    .init("myid", 2, "3.0.0", flags: "stale", "What this node is called in the cluster."),
                    .init(
                        "myshardid", 2, "7.2.0", flags: "stale", tips: "nondeterministic_output",
                        "The id of this node's shard, which is the node's id."),
                    .init(
                        "nodes", 2, "3.0.0", flags: "stale", tips: "nondeterministic_output", cost: "O(N)",
                        "The nodes, and what each leads."),
                    .init(
                        "shards", 2, "7.0.0", flags: "loading stale", tips: "nondeterministic_output", cost: "O(N)",
                        "The nodes, and what each leads."),
                    .init(
                        "slots", 2, "3.0.0", flags: "loading stale", tips: "nondeterministic_output", cost: "O(N)",
                        deprecated: ("7.0.0", "CLUSTER SHARDS"), "Ranges of slots, and who leads each."),
                ]),
        ])
}

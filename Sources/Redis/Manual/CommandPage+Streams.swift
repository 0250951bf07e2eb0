/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    private static let removalOptions: String = "[condition(KEEPREF|DELREF|ACKED)] IDS ids(numids:integer id...)"

    static let streams: [CommandPage] = pages(
        of: .stream,
        [
            Self(
                "xack", -4, "5.0.0", flags: "write fast", keys: [.one("RW update")], cost: "O(M log N)", takes: "key group id...",
                "Says that a group is done with messages."),
            Self(
                "xackdel", -6, "8.2.0", flags: "write fast", keys: [.one("RW update delete")], cost: "O(M log N)",
                takes: "key group \(removalOptions)", "Acknowledges messages for a group, and deletes them."),
            Self(
                "xadd", -5, "5.0.0", flags: "write denyoom fast", keys: [.one("RW update")], tips: "nondeterministic_output",
                cost: "O(log N)",
                takes: """
                    key [NOMKSTREAM] [trim(strategy(MAXLEN|MINID) [operator(equal==|approximately=~)] threshold [LIMIT \
                    count:integer])] id-selector(auto-id=*|id) data(field value)...
                    """, "Appends a message."),
            Self(
                "xautoclaim", -6, "6.2.0", flags: "write fast", keys: [.one("RW delete")], tips: "nondeterministic_output",
                cost: "O(M log N)", takes: "key group consumer min-idle-time start [COUNT count:integer] [JUSTID]",
                "Finds messages that have been pending for long, and gives them to a consumer."),
            Self(
                "xclaim", -6, "5.0.0", flags: "write fast", keys: [.one("RW update")], tips: "nondeterministic_output",
                cost: "O(M log N)",
                takes: """
                    key group consumer min-idle-time id... [IDLE ms:integer] [TIME unix-time-milliseconds:unix-time] \
                    [RETRYCOUNT count:integer] [FORCE] [JUSTID] [LASTID lastid]
                    """, "Gives pending messages to a consumer."),
            Self(
                "xdel", -3, "5.0.0", flags: "write fast", keys: [.one("RW delete")], cost: "O(M log N)", takes: "key id...",
                "Removes messages."),
            Self(
                "xdelex", -5, "8.2.0", flags: "write fast", keys: [.one("RW delete")], cost: "O(M log N)",
                takes: "key \(removalOptions)", "Deletes messages, with regard to the groups that still need them."),
            Self(
                "xgroup", -2, "5.0.0", categories: "", "Changes the groups of a stream.",
                beneath: [
                    Self(
                        "create", -5, "5.0.0", flags: "write denyoom", keys: [.one("RW insert", at: 2)], cost: "O(log N)",
                        takes: "key group id-selector(id|new-id=$) [MKSTREAM] [ENTRIESREAD entries-read:integer]",
                        "Makes a group."),
                    Self(
                        "createconsumer", 5, "6.2.0", flags: "write denyoom", keys: [.one("RW insert", at: 2)], cost: "O(log N)",
                        takes: "key group consumer", "Adds a consumer to a group."),
                    Self(
                        "delconsumer", 5, "5.0.0", flags: "write", keys: [.one("RW delete", at: 2)], cost: "O(M log N)",
                        takes: "key group consumer", "Removes a consumer and what is pending for it."),
                    Self(
                        "destroy", 4, "5.0.0", flags: "write", keys: [.one("RW delete", at: 2)], cost: "O(log N + M)",
                        takes: "key group", "Removes a group."),
                    Self("help", 2, "5.0.0", flags: "loading stale", "Lists what is beneath it."),
                    Self(
                        "setid", -5, "5.0.0", flags: "write", keys: [.one("RW update", at: 2)], cost: "O(log N)",
                        takes: "key group id-selector(id|new-id=$) [ENTRIESREAD entriesread:integer]",
                        "Says where a group goes on reading."),
                ]),
            Self(
                "xinfo", -2, "5.0.0", categories: "", "Of a stream and its groups.",
                beneath: [
                    Self(
                        "consumers", 4, "5.0.0", flags: "readonly", keys: [.one("RO access", at: 2)],
                        tips: "nondeterministic_output", cost: "O(M log N)", takes: "key group",
                        "How the consumers of a group are."),
                    Self(
                        "groups", 3, "5.0.0", flags: "readonly", keys: [.one("RO access", at: 2)], cost: "O(M log N)",
                        takes: "key", "How the groups of a stream are."),
                    Self("help", 2, "5.0.0", flags: "loading stale", "Lists what is beneath it."),
                    Self(
                        "stream", -3, "5.0.0", flags: "readonly", keys: [.one("RO access", at: 2)], cost: "O(log N)",
                        takes: "key [full-block(full=FULL [COUNT count:integer])]", "How a stream is."),
                ]),
            Self("xlen", 2, "5.0.0", flags: "readonly fast", keys: [.one("RO")], takes: "key", "How many messages there are."),
            Self(
                "xpending", -3, "5.0.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                cost: "O(M log N)", takes: "key group [filters([IDLE min-idle-time:integer] start end count:integer [consumer])]",
                "What a group was given and has not acknowledged."),
            Self(
                "xrange", -4, "5.0.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                takes: "key start end [COUNT count:integer]", "The messages between two ids."),
            Self(
                "xread", -4, "5.0.0", flags: "readonly blocking movablekeys", keys: [.streams("RO access", from: 1)],
                cost: "O(log N + M)", takes: "[COUNT count:integer] [BLOCK milliseconds:integer] STREAMS streams(key... id...)",
                "The messages after an id, of several streams; it can wait for them."),
            Self(
                "xreadgroup", -7, "5.0.0", flags: "write blocking movablekeys", keys: [.streams("RO access", from: 4)],
                cost: "O(M log N)",
                takes: """
                    GROUP group-block(group consumer) [COUNT count:integer] [BLOCK milliseconds:integer] [NOACK] STREAMS \
                    streams(key... id...)
                    """, "Gives messages to a consumer of a group; it can wait for them."),
            Self(
                "xrevrange", -4, "5.0.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M)",
                takes: "key end start [COUNT count:integer]", "The messages between two ids, newest first."),
            Self(
                "xsetid", -3, "5.0.0", flags: "write denyoom fast", keys: [.one("RW update")], cost: "O(log N)",
                takes: "key last-id [ENTRIESADDED entries-added:integer] [MAXDELETEDID max-deleted-id]",
                "Sets the last id of a stream."),
            Self(
                "xtrim", -4, "5.0.0", flags: "write", keys: [.one("RW delete")], tips: "nondeterministic_output",
                cost: "O(log N + M)",
                takes: "key trim(strategy(MAXLEN|MINID) [operator(equal==|approximately=~)] threshold [LIMIT count:integer])",
                "Removes the oldest messages."),
        ])
}

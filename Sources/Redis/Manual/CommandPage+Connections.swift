/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences are Torc's.
extension CommandPage {
    static let connections: [CommandPage] = pages(
        of: .connection,
        [
            .init(
                "ping", -1, "1.0.0", flags: "fast", tips: "request_policy:all_shards response_policy:all_succeeded",
                takes: "[message]",
                "Answers PONG, or what it was given."),
            .init("echo", 2, "1.0.0", flags: "loading stale fast", takes: "message", "Answers what it was given."),
            .init(
                "hello", -1, "6.0.0", flags: "noscript loading stale fast no_auth allow_busy",
                takes: "[arguments(protover:integer [AUTH auth(username password)] [SETNAME clientname])]",
                "Greets, and chooses the form of answers."),
            .init(
                "auth", -2, "1.0.0", flags: "noscript loading stale fast no_auth allow_busy", cost: "O(N)",
                takes: "[username] password", "Logs this connection in."),
            .init(
                "quit", -1, "1.0.0", flags: "noscript loading stale fast no_auth allow_busy",
                deprecated: ("7.2.0", "closing the connection"), "Closes the connection."),
            .init(
                "reset", 1, "6.2.0", flags: "noscript loading stale fast no_auth allow_busy",
                "Has the connection be as a new one."),
            .init("select", 2, "1.0.0", flags: "loading stale fast", takes: "index:integer", "Chooses a database."),
            .init(
                "client", -2, "2.4.0", categories: "", "Of this connection and the others.",
                beneath: [
                    .init(
                        "caching", 3, "6.0.0", flags: "noscript loading stale", takes: "mode(YES|NO)",
                        "Says whether the keys of the next command are tracked."),
                    .init(
                        "consistency", -2, "", flags: "noscript loading stale", takes: "[level(one=ONE|quorum=QUORUM|all=ALL)]",
                        "At which level the commands of this connection are done."),
                    .init("getname", 2, "2.6.9", flags: "noscript loading stale", "What this connection is called."),
                    .init("getredir", 2, "6.0.0", flags: "noscript loading stale", "The connection that gets the invalidations."),
                    .init("help", 2, "5.0.0", flags: "loading stale", "Lists what is beneath it."),
                    .init("id", 2, "5.0.0", flags: "noscript loading stale", "The number of this connection."),
                    .init(
                        "info", 2, "6.2.0", flags: "noscript loading stale", tips: "nondeterministic_output",
                        "How this connection is."),
                    .init(
                        "kill", -3, "2.4.0", flags: "admin noscript loading stale", cost: "O(N)",
                        takes: """
                            filter(old-format|new-format([ID client-id:integer]\
                            |[TYPE client-type(NORMAL|MASTER|SLAVE|REPLICA|PUBSUB)]|[USER username]\
                            |[ADDR addr]|[LADDR laddr]|[SKIPME skipme(YES|NO)]|[MAXAGE maxage:integer])...)
                            """,
                        "Closes connections of this node."),
                    .init(
                        "list", -2, "2.4.0", flags: "admin noscript loading stale", tips: "nondeterministic_output",
                        cost: "O(N)",
                        takes: "[TYPE client-type(NORMAL|MASTER|REPLICA|PUBSUB)] [ID client-id:integer...]",
                        "How the connections of this node are."),
                    .init(
                        "no-evict", 3, "7.0.0", flags: "admin noscript loading stale", takes: "enabled(ON|OFF)",
                        "Does nothing: Torc closes no connection to save memory for data."),
                    .init(
                        "no-touch", 3, "7.2.0", flags: "noscript loading stale", takes: "enabled(ON|OFF)",
                        "Does nothing: reading a key leaves no trace."),
                    .init(
                        "pause", -3, "3.0.0", flags: "admin noscript loading stale", takes: "timeout:integer [mode(WRITE|ALL)]",
                        "Has the Redis clients of this node wait."),
                    .init(
                        "pipeline-order", -2, "", flags: "noscript loading stale",
                        takes: "[order(strict=STRICT|per-key=PER-KEY)]",
                        "Which commands of this connection keep their order in a ring of several shards."),
                    .init(
                        "reply", 3, "3.2.0", flags: "noscript loading stale", takes: "action(ON|OFF|SKIP)",
                        "Whether commands are answered."),
                    .init(
                        "setinfo", 4, "7.2.0", flags: "noscript loading stale",
                        tips: "request_policy:all_nodes response_policy:all_succeeded",
                        takes: "attr(LIB-NAME libname|LIB-VER libver)",
                        "Says which library the client uses."),
                    .init(
                        "setname", 3, "2.6.9", flags: "noscript loading stale",
                        tips: "request_policy:all_nodes response_policy:all_succeeded", takes: "connection-name",
                        "Gives this connection a name."),
                    .init(
                        "tracking", -3, "6.0.0", flags: "noscript loading stale",
                        takes: """
                            status(ON|OFF) [REDIRECT client-id:integer] [PREFIX prefix...!] [BCAST] [OPTIN] [OPTOUT] [NOLOOP]
                            """,
                        "Tells this connection when keys that it may have cached change."),
                    .init("trackinginfo", 2, "6.2.0", flags: "noscript loading stale", "Shows what this connection tracks."),
                    .init(
                        "unblock", -3, "5.0.0", flags: "admin noscript loading stale",
                        takes: "client-id:integer [unblock-type(TIMEOUT|ERROR)]", "Ends the wait of a connection of this node."),
                    .init("unpause", 2, "6.2.0", flags: "admin noscript loading stale", cost: "O(N)", "Ends a CLIENT PAUSE."),
                ]),
        ])
}

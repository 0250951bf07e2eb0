/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences are Torc's.
extension CommandPage {
    private static let toAll = "request_policy:all_nodes response_policy:all_succeeded"
    private static let toLeaders: String = "request_policy:all_shards response_policy:all_succeeded"

    private static func running(_ name: String, _ what: String, _ summary: String) -> CommandPage {
        let reads = name.hasSuffix("_ro")
        return CommandPage(
            name, -3, reads || name == "fcall" ? "7.0.0" : "2.6.0",
            flags: (reads ? "readonly " : "") + "noscript stale skip_monitor no_mandatory_keys movablekeys",
            keys: [.counted(reads ? "RO access" : "RW access update", at: 2)], cost: "That of the script",
            takes: "\(what) numkeys:integer [key...] [arg...]", summary)
    }

    static let scripts: [CommandPage] = pages(
        of: .scripting,
        [
            running("eval", "script", "Runs a script in one step."),
            running("evalsha", "sha1", "Runs a script that is known by its SHA-1."),
            running("eval_ro", "script", "Runs a script that only reads."),
            running("evalsha_ro", "sha1", "Runs a script that only reads, and is known by its SHA-1."),
            .init(
                "script", -2, "2.6.0", categories: "", "The scripts that the ring keeps.",
                beneath: [
                    .init(
                        "exists", -3, "2.6.0", flags: "noscript",
                        tips: "request_policy:all_shards response_policy:agg_logical_and", cost: "O(N)", takes: "sha1...",
                        "Whether scripts are known."),
                    .init(
                        "flush", -2, "2.6.0", flags: "noscript", tips: toAll, cost: "O(N)", takes: "[flush-type(ASYNC|SYNC)]",
                        "Forgets all scripts."),
                    .init("help", 2, "5.0.0", flags: "loading stale", "Lists what is beneath it."),
                    .init(
                        "kill", 2, "2.6.0", flags: "noscript allow_busy",
                        tips: "request_policy:all_shards response_policy:one_succeeded",
                        "An error: a script that runs too long is ended without it."),
                    .init(
                        "load", 3, "2.6.0", flags: "noscript stale", tips: toAll, cost: "O(N)", takes: "script",
                        "Has the ring keep a script."),
                ]),
            running("fcall", "function", "Runs a function of a library in one step."),
            running("fcall_ro", "function", "Runs a function that only reads."),
            .init(
                "function", -2, "7.0.0", categories: "", "The libraries of functions that the ring keeps.",
                beneath: beneathFunction),
        ])

    private static let beneathFunction: [CommandPage] = [
        .init("delete", 3, "7.0.0", flags: "write noscript", tips: toLeaders, takes: "library-name", "Removes a library."),
        .init("dump", 2, "7.0.0", flags: "noscript", cost: "O(N)", "All libraries, for FUNCTION RESTORE."),
        .init(
            "flush", -2, "7.0.0", flags: "write noscript", tips: toLeaders, cost: "O(N)", takes: "[flush-type(ASYNC|SYNC)]",
            "Removes all libraries."),
        .init("help", 2, "7.0.0", flags: "loading stale", "Lists what is beneath it."),
        .init(
            "kill", 2, "7.0.0", flags: "noscript allow_busy", tips: "request_policy:all_shards response_policy:one_succeeded",
            "Ends the functions and scripts that run long."),
        .init(
            "list", -2, "7.0.0", flags: "noscript", tips: "nondeterministic_output_order", cost: "O(N)",
            takes: "[LIBRARYNAME library-name-pattern] [WITHCODE]", "The libraries and their functions."),
        .init(
            "load", -3, "7.0.0", flags: "write denyoom noscript", tips: toLeaders, cost: "O(N)", takes: "[REPLACE] function-code",
            "Has the ring keep a library."),
        .init(
            "restore", -3, "7.0.0", flags: "write denyoom noscript", tips: toLeaders, cost: "O(N)",
            takes: "serialized-value [policy(FLUSH|APPEND|REPLACE)]", "Loads the libraries of a FUNCTION DUMP."),
        .init(
            "stats", 2, "7.0.0", flags: "noscript allow_busy",
            tips: "nondeterministic_output request_policy:all_shards response_policy:special",
            "How many libraries and functions there are."),
    ]
}

import TorcRequests

/// What HELP says of a command that has others beneath it.
package enum Help {
    private static let lines: [String: [String]] = [
        "ACL": [
            "CAT [<category>]", "DELUSER <username> ...", "DRYRUN <username> <command> [<arg> ...]", "GENPASS [<bits>]",
            "GETUSER <username>", "LIST", "LOAD", "LOG [<count>|RESET]", "SAVE", "SETUSER <username> [<rule> ...]", "USERS",
            "WHOAMI",
        ],
        "OBJECT": ["ENCODING <key>", "FREQ <key>", "IDLETIME <key>", "REFCOUNT <key>"],
        "MEMORY": ["DOCTOR", "STATS", "USAGE <key> [SAMPLES <count>]"],
        "MODULE": ["LIST"],
        "CLIENT": [
            "CACHING yes|no", "CONSISTENCY [one|quorum|all]", "GETNAME", "GETREDIR", "ID", "INFO", "KILL <address>",
            "KILL [ID <id>] [ADDR <address>] [LADDR <address>] [TYPE <type>] [USER <name>] [SKIPME yes|no] [MAXAGE <seconds>]",
            "LIST [TYPE <type>] [ID <id> ...]", "NO-EVICT on|off", "NO-TOUCH on|off", "PAUSE <milliseconds> [WRITE|ALL]",
            "PIPELINE-ORDER [strict|per-key]", "REPLY on|off|skip", "SETINFO <option> <value>", "SETNAME <name>",
            "TRACKING on|off [REDIRECT <id>] [BCAST] [PREFIX <prefix> ...] [OPTIN] [OPTOUT] [NOLOOP]", "TRACKINGINFO",
            "UNBLOCK <id> [TIMEOUT|ERROR]", "UNPAUSE",
        ],
        "CLUSTER": [
            "COUNTKEYSINSLOT <slot>", "GETKEYSINSLOT <slot> <count>", "INFO", "KEYSLOT <key>", "LEADERS", "LINKS", "MYID",
            "MYSHARDID",
            "NODES", "SHARDS", "SLOTS",
        ],
        "COMMAND": [
            "(no subcommand)", "COUNT", "DOCS [<name> ...]", "GETKEYS <command>", "GETKEYSANDFLAGS <command>",
            "INFO [<name> ...]",
            "LIST [FILTERBY PATTERN|ACLCAT|MODULE <value>]",
        ],
        "CONFIG": ["GET <pattern> ...", "RESETSTAT", "REWRITE", "SET <name> <value> ..."],
        "PUBSUB": [
            "CHANNELS [<pattern>]", "NUMPAT", "NUMSUB [<channel> ...]", "SHARDCHANNELS [<pattern>]",
            "SHARDNUMSUB [<channel> ...]",
        ],
        "SLOWLOG": ["GET [<count>]", "LEN", "RESET"],
        "LATENCY": ["HISTOGRAM [<command> ...]", "HISTORY <event>", "LATEST", "RESET [<event> ...]"],
        "SCRIPT": ["EXISTS <sha1> ...", "FLUSH [ASYNC|SYNC]", "KILL", "LOAD <script>"],
        "FUNCTION": [
            "DELETE <library>", "DUMP", "FLUSH [ASYNC|SYNC]", "KILL", "LIST [LIBRARYNAME <pattern>] [WITHCODE]",
            "LOAD [REPLACE] <code>", "RESTORE <payload> [FLUSH|APPEND|REPLACE]", "STATS",
        ],
        "XGROUP": [
            "CREATE <key> <group> <id>|$ [MKSTREAM] [ENTRIESREAD <count>]", "CREATECONSUMER <key> <group> <consumer>",
            "DELCONSUMER <key> <group> <consumer>", "DESTROY <key> <group>", "SETID <key> <group> <id>|$ [ENTRIESREAD <count>]",
        ],
        "XINFO": ["CONSUMERS <key> <group>", "GROUPS <key>", "STREAM <key> [FULL [COUNT <count>]]"],
        "DEBUG": ["SLEEP <seconds>"],
    ]

    package static func text(of command: String) -> [String] {
        ["\(command) <subcommand> [<arg> ...]. Subcommands are:"] + (lines[command] ?? []) + ["HELP"]
    }

    /// Whether that is what is asked.
    package static func isAsked(_ command: RESPCommand) -> Bool {
        command.count == 2 && command.slice(1).means("help")
    }
}

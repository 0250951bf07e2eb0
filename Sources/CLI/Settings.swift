import TorcClient
import TorcFlags
import TorcModel

/// What the flags of `torc` say.
struct Settings {
    var servers = ["localhost:8081"]
    /// Nil: 0, and for RESTORE all.
    var database: Int?
    var printsJSON = false
    var consistency = TorcConsistency.quorum
    var timeout = Duration.seconds(5)
    var access = AccessFlags()

    static var flags: FlagSet<Settings> {
        FlagSet(
            program: "torc", summary: "talks to a ring; without a command, line by line",
            operands: "[COMMAND ARGS…]",
            flags: [
                .value("server", "ADDR[,ADDR…]", \.servers, .list(of: .address), "members to talk to; the first that answers"),
                .value(
                    "database", "N", \.database, .integer(in: 0...Database.count - 1),
                    "the database (default 0; RESTORE: all)"),
                .toggle("json", \.printsJSON, "prints answers as JSON, one object a line"),
                .value("consistency", "one|quorum|all", \.consistency, .name, "what reads and writes wait for"),
                .value("timeout", "TIME", \.timeout, .duration, "how long to wait for an answer"),
                // An abbreviation that worked before there was -tls.
                .value("t", "TIME", \.timeout, .duration, "short for -timeout"),
            ] + AccessFlags.flags(at: \.access))
    }
}

/// The commands that exchange values in Redis's serialized format.
extension CommandPage {
    static let serialization: [CommandPage] =
        pages(
            of: .generic,
            [
                .init(
                    "dump", 2, "2.6.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                    cost: "O(N)", takes: "key", "Returns a key's value in Redis's serialized format."),
                restore("restore", since: "2.6.0", flags: "write denyoom", "Creates a key from the output of DUMP."),
            ])
        + pages(
            of: .server,
            [
                restore(
                    "restore-asking", since: "3.0.0", flags: "write denyoom asking",
                    "The same as RESTORE. A node of Redis Cluster sends it for MIGRATE.")
            ])

    private static func restore(_ name: String, since: String, flags: String, _ summary: String) -> CommandPage {
        CommandPage(
            name, -4, since, flags: flags, categories: "keyspace dangerous", keys: [.one("OW update")], cost: "O(N log N)",
            takes: "key ttl:integer serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds:integer] [FREQ frequency:integer]",
            summary)
    }
}

/// Facts of Redis 8.8, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    static let hashFields: [CommandPage] = pages(
        of: .hash,
        [
            expiring("hexpire", "seconds:integer", "Lets fields expire after some seconds."),
            expiring("hpexpire", "milliseconds:integer", "Lets fields expire after some milliseconds."),
            expiring("hexpireat", "unix-time-seconds:unix-time", "Lets fields expire at a Unix time."),
            expiring("hpexpireat", "unix-time-milliseconds:unix-time", "Lets fields expire at a Unix time in milliseconds."),
            showing("httl", tips: "nondeterministic_output", "The seconds that fields have left."),
            showing("hpttl", tips: "nondeterministic_output", "The milliseconds that fields have left."),
            showing("hexpiretime", "The Unix times at which fields expire."),
            showing("hpexpiretime", "The Unix times in milliseconds at which fields expire."),
            Self(
                "hpersist", -5, "7.4.0", flags: "write fast", keys: [.one("RW update")], cost: "O(M log N)",
                takes: "key \(fieldList)", "Removes the expiry of fields."),
            Self(
                "hgetdel", -5, "8.0.0", flags: "write fast", keys: [.one("RW access delete")], cost: "O(M log N)",
                takes: "key \(fieldList)", "Removes fields and returns their values."),
            Self(
                "hgetex", -5, "8.0.0", flags: "write fast", keys: [.one("RW access update")], cost: "O(M log N)",
                takes: "key [expiration(\(fieldExpiry)|PERSIST)] \(fieldList)",
                "Returns the values of fields and changes their expiry."),
            Self(
                "hsetex", -6, "8.0.0", flags: "write denyoom fast", keys: [.one("RW update")], cost: "O(M log N)",
                takes: """
                    key [condition(FNX|FXX)] [expiration(\(fieldExpiry)|KEEPTTL)] \
                    FIELDS fields(numfields:integer data(field value)...)
                    """, "Sets fields together with their expiry."),
        ])

    private static let fieldList: String = "FIELDS fields(numfields:integer field...)"
    private static let fieldExpiry: String =
        "EX seconds:integer|PX milliseconds:integer|EXAT unix-time-seconds:unix-time|PXAT unix-time-milliseconds:unix-time"

    private static func expiring(_ name: String, _ time: String, _ summary: String) -> CommandPage {
        Self(
            name, -6, "7.4.0", flags: "write fast", keys: [.one("RW update")], cost: "O(M log N)",
            takes: "key \(time) [condition(NX|XX|GT|LT)] \(fieldList)", summary)
    }

    private static func showing(_ name: String, tips: String = "", _ summary: String) -> CommandPage {
        Self(
            name, -5, "7.4.0", flags: "readonly fast", keys: [.one("RO access")], tips: tips, cost: "O(M log N)",
            takes: "key \(fieldList)", summary)
    }
}

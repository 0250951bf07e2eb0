/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    static let hashes: [CommandPage] = pages(
        of: .hash,
        [
            Self(
                "hdel", -3, "2.0.0", flags: "write fast", keys: [.one("RW delete")], cost: "O(M log N)", takes: "key field...",
                "Removes fields."),
            Self(
                "hexists", 3, "2.0.0", flags: "readonly fast", keys: [.one("RO")], cost: "O(log N)", takes: "key field",
                "Whether a hash has a field."),
            Self(
                "hget", 3, "2.0.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(log N)", takes: "key field",
                "The value of a field."),
            Self(
                "hgetall", 2, "2.0.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output_order",
                cost: "O(N)", takes: "key", "All fields with their values."),
            Self(
                "hincrby", 4, "2.0.0", flags: "write denyoom fast", keys: [.one("RW access update")], cost: "O(log N)",
                takes: "key field increment:integer", "Adds a whole number to a field."),
            Self(
                "hincrbyfloat", 4, "2.6.0", flags: "write denyoom fast", keys: [.one("RW access update")], cost: "O(log N)",
                takes: "key field increment:double", "Adds a decimal number to a field."),
            Self(
                "hkeys", 2, "2.0.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output_order",
                cost: "O(N)", takes: "key", "All fields."),
            Self("hlen", 2, "2.0.0", flags: "readonly fast", keys: [.one("RO")], takes: "key", "How many fields there are."),
            Self(
                "hmget", -3, "2.0.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(M log N)",
                takes: "key field...", "The values of some fields."),
            Self(
                "hmset", -4, "2.0.0", flags: "write denyoom fast", keys: [.one("RW update")], cost: "O(M log N)",
                deprecated: ("4.0.0", "HSET"), takes: "key data(field value)...", "Sets fields, and answers OK."),
            Self(
                "hrandfield", -2, "6.2.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                cost: "O(M log N)", takes: "key [options(count:integer [WITHVALUES])]", "Fields drawn by chance."),
            Self(
                "hscan", -3, "2.8.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output",
                cost: "O(log N + M)", takes: "key cursor:integer [MATCH pattern] [COUNT count:integer] [NOVALUES]",
                "The next fields of a walk through a hash."),
            Self(
                "hset", -4, "2.0.0", flags: "write denyoom fast", keys: [.one("RW update")], cost: "O(M log N)",
                takes: "key data(field value)...", "Sets fields, and counts the new ones."),
            Self(
                "hsetnx", 4, "2.0.0", flags: "write denyoom fast", keys: [.one("RW insert")], cost: "O(log N)",
                takes: "key field value", "Sets a field that is not there."),
            Self(
                "hstrlen", 3, "3.2.0", flags: "readonly fast", keys: [.one("RO")], cost: "O(log N)", takes: "key field",
                "How long the value of a field is."),
            Self(
                "hvals", 2, "2.0.0", flags: "readonly", keys: [.one("RO access")], tips: "nondeterministic_output_order",
                cost: "O(N)", takes: "key", "All values."),
        ])
}

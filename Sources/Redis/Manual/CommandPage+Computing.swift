/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    static let hyperLogLogs: [CommandPage] = pages(
        of: .hyperloglog,
        [
            Self(
                "pfadd", -2, "2.8.9", flags: "write denyoom fast", keys: [.one("RW insert")], cost: "O(N)",
                takes: "key [element...]", "Shows elements to a HyperLogLog."),
            Self(
                "pfcount", -2, "2.8.9", flags: "readonly", keys: [.all("RW access")], cost: "O(N)", takes: "key...",
                "About how many different elements HyperLogLogs have seen."),
            Self(
                "pfmerge", -2, "2.8.9", flags: "write denyoom", keys: [.one("RW access insert"), .all("RO access", from: 2)],
                cost: "O(N)", takes: "destkey:key [sourcekey:key...]", "Unites HyperLogLogs."),
        ])

    static let bitFields: [CommandPage] = pages(
        of: .bitmap,
        [
            Self(
                "bitop", -4, "2.6.0", flags: "write denyoom", keys: [.one("OW update", at: 2), .all("RO access", from: 3)],
                cost: "O(N)", takes: "operation(AND|OR|XOR|NOT) destkey:key key...", "Combines values bit by bit."),
            Self(
                "bitfield", -2, "3.2.0", flags: "write denyoom", keys: [.one("RW access update variable_flags")], cost: "O(N)",
                takes: """
                    key [operation(GET get-block(encoding offset:integer)|write([OVERFLOW overflow-block(WRAP|SAT|FAIL)] \
                    write-operation(SET set-block(encoding offset:integer value:integer)|INCRBY incrby-block(encoding \
                    offset:integer increment:integer))))...]
                    """, "Reads and changes numbers of any width within a value."),
            Self(
                "bitfield_ro", -2, "6.0.0", flags: "readonly fast", keys: [.one("RO access")], cost: "O(N)",
                takes: "key [GET get-block(encoding offset:integer)...!]", "Reads numbers of any width within a value."),
        ])

    static let comparing: [CommandPage] = pages(
        of: .string,
        [
            Self(
                "lcs", -3, "7.0.0", flags: "readonly", keys: [.all("RO access", last: 1)], cost: "O(N M)",
                takes: "key1:key key2:key#0 [LEN] [IDX] [MINMATCHLEN min-match-len:integer] [WITHMATCHLEN]",
                "The longest subsequence that two values share.")
        ])

    static let sorting: [CommandPage] = pages(
        of: .generic,
        [
            Self(
                "sort", -2, "1.0.0", flags: "write denyoom movablekeys", categories: "set sortedset list dangerous",
                keys: [.one("RO access"), .patterns("RO access"), .storedBySort("OW update")], cost: "O(N log N)",
                takes: """
                    key [BY by-pattern:pattern#1] [LIMIT limit(offset:integer count:integer)] [GET get-pattern:pattern#1...!] \
                    [order(ASC|DESC)] [sorting=ALPHA] [STORE destination:key#2]
                    """, "The elements of a list, set or sorted set in order."),
            Self(
                "sort_ro", -2, "7.0.0", flags: "readonly movablekeys", categories: "set sortedset list dangerous",
                keys: [.one("RO access"), .patterns("RO access")], cost: "O(N log N)",
                takes: """
                    key [BY by-pattern:pattern#1] [LIMIT limit(offset:integer count:integer)] [GET get-pattern:pattern#1...!] \
                    [order(ASC|DESC)] [sorting=ALPHA]
                    """, "SORT that stores nothing."),
        ])
}

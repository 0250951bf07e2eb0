import TorcModel

/// What COMMAND tells of a command: facts that client libraries and tools go by, and a sentence for people. What the command
/// does is its `CommandInfo.Kind`.
package struct CommandPage: Sendable {
    package enum Group: String, Sendable {
        case string, bitmap, generic, connection, server, cluster, transactions, scripting, pubsub
        case hash, list, set, stream, geo, hyperloglog
        case sortedSet = "sorted-set"
    }

    /// In lower case; beneath another command with its name: `client|id`.
    package private(set) var name: String
    /// How many words with its name; negative: at least as many.
    package let arity: Int
    /// The version of Redis that had it first; empty: none has it.
    let since: String
    package let flags: [String]
    package private(set) var group = Group.server
    package let keys: [KeyPositions]
    /// Where clients of Redis Cluster are to send it, and how its answers are put together.
    let tips: [String]
    /// Of a collection N is how many elements it has, M how many the command names, returns or removes.
    let cost: String
    /// Since when, and what to use instead.
    let deprecated: (since: String, instead: String)?
    /// The words behind its name, as `CommandArgument` reads them.
    let words: String
    package let summary: String
    package private(set) var beneath: [CommandPage]

    /// Those of its group are left out.
    private let ownCategories: String?

    /// Inlining this into each row of the tables would take the compiler minutes.
    @inline(never)
    init(
        _ name: String, _ arity: Int, _ since: String, flags: String = "", categories: String? = nil, keys: [KeyPositions] = [],
        tips: String = "", cost: String = "O(1)", deprecated: (String, String)? = nil, takes words: String = "",
        _ summary: String, beneath: [CommandPage] = []
    ) {
        self.name = name
        self.arity = arity
        self.since = since
        self.flags = flags.split(separator: " ").map(String.init)
        ownCategories = categories
        self.keys = keys
        self.tips = tips.split(separator: " ").map(String.init)
        self.cost = cost
        self.deprecated = deprecated
        self.words = words
        self.summary = summary
        self.beneath = beneath
    }

    static let collections = Array(
        [
            hashes, lists, sets, sortedSets, streams, places, hyperLogLogs, bitFields, comparing, sorting, serialization,
            hashFields,
        ].joined())

    static let all =
        strings + bitmaps + keys + server + cluster + connections + transactions + scripts + channels + users + collections

    package func accepts(count: Int) -> Bool { arity >= 0 ? count == arity : count >= -arity }

    static func pages(of group: Group, _ pages: [CommandPage]) -> [CommandPage] {
        pages.map { $0.placed(in: group, beneath: "") }
    }

    private func placed(in group: Group, beneath container: String) -> CommandPage {
        var page = self
        page.name = container + name
        page.group = group
        page.beneath = beneath.map { $0.placed(in: group, beneath: name + "|") }
        return page
    }

    /// Of Redis's access lists, with their `@`: also those that flags imply.
    var categories: [String] {
        var names = Set((ownCategories ?? group.category).split(separator: " ").map(String.init))
        if flags.contains("write") { names.insert("write") }
        if flags.contains("readonly"), group != .scripting { names.insert("read") }
        if flags.contains("pubsub") { names.insert("pubsub") }
        if flags.contains("blocking") { names.insert("blocking") }
        if flags.contains("admin") { names.formUnion(["admin", "dangerous"]) }
        names.insert(flags.contains("fast") ? "fast" : "slow")
        return Self.categoryOrder.filter(names.contains).map { "@" + $0 }
    }

    static let categoryOrder = [
        "keyspace", "read", "write", "set", "sortedset", "list", "hash", "string", "bitmap", "hyperloglog", "geo", "stream",
        "pubsub", "admin", "fast", "slow", "blocking", "dangerous", "connection", "transaction", "scripting",
    ]
}

extension CommandPage.Group {
    /// Of most of its commands.
    fileprivate var category: String {
        switch self {
        case .string, .bitmap, .connection, .scripting, .hash, .list, .set, .stream, .geo, .hyperloglog: rawValue
        case .sortedSet: "sortedset"
        case .generic: "keyspace"
        case .transactions: "transaction"
        case .server, .cluster, .pubsub: ""
        }
    }
}

import TorcRedis

/// Help and completion for the commands of Redis that `torc` runs, from the pages that COMMAND DOCS has.
enum RedisManual {
    private static let pages = CommandTable.all.filter(\.standsAlone).map(\.page)
    /// By the names of their groups. All that is in none of them is under OTHERS.
    private static let topics = [
        "hash": "HASHES", "list": "LISTS", "set": "SETS", "sorted-set": "SORTED-SETS", "stream": "STREAMS",
    ]

    static var names: [String] { pages.map { $0.name.uppercased() } }

    static func knows(_ name: String) -> Bool { page(name) != nil }

    static func keywords(of name: String) -> [String] { Set(page(name)?.keywords ?? []).sorted() }

    /// - Parameter topic: a command or a kind of them, in capitals.
    static func text(of topic: String) -> String? {
        let found =
            page(topic).map { [$0] } ?? pages.filter { topics[$0.group.rawValue] ?? "OTHERS" == topic && !Command.isOwn($0.name) }
        let lines = found.flatMap {
            $0.beneath.isEmpty ? [$0] : $0.beneath.filter { !$0.keys.isEmpty || $0.name.hasPrefix("function|") }
        }.map {
            "\($0.usage)\n    \($0.summary)"
        }
        return lines.isEmpty ? nil : lines.joined(separator: "\n")
    }

    /// The command that shows a collection of that type.
    static func reader(of type: String) -> String {
        let readers = [
            "hash": "HGETALL key", "list": "LRANGE key 0 -1", "set": "SMEMBERS key", "zset": "ZRANGE key 0 -1 WITHSCORES",
            "stream": "XRANGE key - +",
        ]
        return readers[type] ?? "TYPE key"
    }

    private static func page(_ name: String) -> CommandPage? {
        CommandTable.find(ArraySlice(name.utf8)).flatMap { $0.standsAlone ? $0.page : nil }
    }
}

import TorcBase
import TorcConsole
import TorcRedis
import TorcRequests
import TorcSnapshot

/// What the ring has to do for one command of a replication stream (docs/design/import.md).
enum Change: Equatable {
    /// The ring runs the command.
    case replay(Replay)
    /// The key is read from the source again.
    case copy(KeyName)
    case select(Int)
    case flush(database: Int)
    case flushAll
    case libraries
    /// The import begins again with a new snapshot, if it includes one of these databases.
    case swap([Int])
    /// Torc does not know the command, so the source has to say which keys it names.
    case unknown([[UInt8]])

    /// Commands that change several keys and are cheaper to repeat than their keys are to copy.
    private static let moves: Set<String> = ["lmove", "rpoplpush", "rename", "smove"]
    /// Commands whose time is relative, or whose effect on the ring could differ without a sign in the reply.
    private static let copied: Set<String> = [
        "expire", "pexpire", "expireat", "setex", "psetex", "getex", "increx", "msetex", "hexpire", "hpexpire", "hgetex",
        "restore",
        "restore-asking",
    ]
    private static let ignored: Set<String> = ["ping", "replconf", "multi", "exec", "publish", "spublish", "script"]

    /// - Parameter words: not empty.
    static func all(of words: [[UInt8]], in database: Int) throws(CLIError) -> [Change] {
        let name: String = String(word: words[0]).lowercased()
        func number(_ index: Int) -> Int? { index < words.count ? Int(String(word: words[index])) : nil }
        if ignored.contains(name) { return [] }
        switch name {
        case "select": return number(1).map { [.select($0)] } ?? []
        case "flushdb": return [.flush(database: database)]
        case "flushall": return [.flushAll]
        case "swapdb": return [.swap([1, 2].compactMap(number))]
        case "function": return [.libraries]
        case "eval", "evalsha":
            throw .refused(
                "the source replicates scripts instead of their effects: set lua-replicate-commands yes there, and import again")
        case "del", "unlink": return words.dropFirst().map { .replay(Replay([word("DEL"), $0], keys: [$0])) }
        case "renamenx": return onKeys("rename", [word("RENAME")] + words.dropFirst(), in: database)
        case "mset", "msetnx":
            return try stride(from: 2, to: words.count, by: 2).map { index throws(CLIError) in
                try all(of: [word("SET"), words[index - 1], words[index]], in: database)
            }.flatMap { $0 }
        case "move" where words.count == 3: return [database, number(2) ?? database].map { .copy(KeyName($0, words[1])) }
        case "copy" where words.count >= 3:
            let option: Int? = words.indices.dropFirst(3).last { words[$0][...].means("db") }
            return [.copy(KeyName(option.flatMap { number($0 + 1) } ?? database, words[2]))]
        default: return onKeys(name, words, in: database)
        }
    }

    private static func onKeys(_ name: String, _ words: [[UInt8]], in database: Int) -> [Change] {
        let command: RESPCommand = RESPCommand(words)
        guard let info = CommandTable.find(words[0][...]), info.accepts(count: words.count),
            case let keys = info.keys(of: command), !keys.isEmpty
        else { return [.unknown(words)] }
        let isRelative: Bool =
            (name == "set" || name == "hsetex")
            && words.dropFirst(name == "set" ? 3 : 2).contains { $0[...].means("ex") || $0[...].means("px") }
        guard info.isWrite, !isRelative, !copied.contains(name), keys.count == 1 && name != "sort" || moves.contains(name),
            words.allSatisfy({ $0.count <= Limits.valueBytesMax })
        else { return info.writtenKeys(of: command).map { .copy(KeyName(database, $0)) } }
        switch name {
        // The source has checked the condition.
        case "pexpireat": return [.replay(Replay(Array(words.prefix(3)), keys: keys, .notZero))]
        case "persist", "smove", "hsetex": return [.replay(Replay(words, keys: keys, .notZero))]
        // Redis 6 keeps an entry pending that the stream no longer has, and the ring does not.
        case "xclaim": return [.replay(Replay(words, keys: keys, .notEmpty))]
        case "hpexpireat", "hexpireat", "hpersist": return [.replay(Replay(words, keys: keys, .notNegative))]
        case "xadd", "xtrim": return [.replay(Replay(withoutSpentOptions(words), keys: keys))]
        default: return [.replay(Replay(words, keys: keys))]
        }
    }

    /// Redis replicates XADD and XTRIM with an exact bound and id, but leaves in options that then have no effect on the entries.
    /// The ring refuses those, as Redis refuses `= 10 LIMIT 5` from a client.
    private static func withoutSpentOptions(_ words: [[UInt8]]) -> [[UInt8]] {
        var (kept, rest): ([[UInt8]], ArraySlice<[UInt8]>) = (Array(words.prefix(2)), words.dropFirst(2))
        while let option = rest.first {
            switch String(word: option).lowercased() {
            case "keepref": rest = rest.dropFirst()
            case "limit", "idmpauto": rest = rest.dropFirst(2)
            case "idmp": rest = rest.dropFirst(3)
            case "nomkstream": kept.append(rest.removeFirst())
            case "maxlen", "minid":
                let count: Int = rest.dropFirst().first == word("=") ? 3 : 2
                kept += rest.prefix(count)
                rest = rest.dropFirst(count)
            default: return kept + rest
            }
        }
        return kept
    }
}

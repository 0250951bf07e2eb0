import TorcBase
import TorcModel
import TorcRedis

/// What the ring has to do for one command of a replication stream (docs/design/import.md).
enum Change: Equatable {
    /// Which replies show that the ring's key was not what the source's key was. An error or nil always does.
    enum Check: Equatable { case none, notZero, notEmpty, noNegativeItem }

    /// The ring runs the command.
    case replay([[UInt8]], keys: [[UInt8]], Check)
    /// The key is read from the source again.
    case copy(KeyName)
    case select(Int)
    case flush(database: Int)
    case flushAll
    case libraries
    /// The import begins again with a new snapshot.
    case reload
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
    static func all(of words: [[UInt8]], in database: Int) throws(BackupError) -> [Change] {
        let name: String = Command.text(words[0]).lowercased()
        func number(_ index: Int) -> Int? { index < words.count ? Int(Command.text(words[index])) : nil }
        if ignored.contains(name) { return [] }
        switch name {
        case "select": return number(1).map { [.select($0)] } ?? []
        case "flushdb": return [.flush(database: database)]
        case "flushall": return [.flushAll]
        case "swapdb": return [.reload]
        case "function": return [.libraries]
        case "eval", "evalsha":
            throw .refused(
                "the source replicates scripts instead of their effects: set lua-replicate-commands yes there, and import again")
        case "del", "unlink": return words.dropFirst().map { .replay([word("DEL"), $0], keys: [$0], .none) }
        case "mset", "msetnx":
            return try stride(from: 2, to: words.count, by: 2).map { index throws(BackupError) in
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
        // If the ring's key has no expiry, it may have expired there and been created anew by a later command.
        case "pexpireat": return [.replay(words.prefix(3) + [word("XX")], keys: keys, .notZero)]
        case "persist", "smove": return [.replay(words, keys: keys, .notZero)]
        // Redis 6 keeps an entry pending that the stream no longer has, and the ring does not.
        case "xclaim": return [.replay(words, keys: keys, .notEmpty)]
        case "hpexpireat", "hexpireat", "hpersist": return [.replay(words, keys: keys, .noNegativeItem)]
        default: return [.replay(words, keys: keys, .none)]
        }
    }
}

extension Change.Check {
    func isMet(by reply: RedisReply) -> Bool {
        guard reply.errorText == nil, reply != .null else { return false }
        switch self {
        case .none: return true
        case .notZero: return reply != .integer(0)
        case .notEmpty: return !reply.items.isEmpty
        case .noNegativeItem: return reply.items.allSatisfy { $0.number ?? 0 >= 0 }
        }
    }
}

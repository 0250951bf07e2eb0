import TorcBase
import TorcRedis

/// An ACL user as `ACL LIST` shows it, with its password hashes.
struct SavedUser: Equatable {
    private static let space: UInt8 = 0x20
    /// Like `reset`, which would also set the flag `sanitize-payload`.
    static let clearingRules: [String] = ["resetpass", "resetkeys", "resetchannels", "nocommands", "clearselectors"]

    let name: [UInt8]
    /// Each selector is one rule, since a pattern inside it may end with a parenthesis.
    private(set) var rules: [[UInt8]] = []

    /// - Returns: nil if the line is not `user NAME RULE…`.
    init?(line: [UInt8]) {
        let parts: [[UInt8]] = line.split(separator: Self.space, omittingEmptySubsequences: false).map { Array($0) }
        guard parts.count > 2, parts[0] == word("user") else { return nil }
        name = parts[1]
        for part in parts.dropFirst(2) {
            if rules.last?.first == UInt8(ascii: "("), part.first != UInt8(ascii: "(") {
                rules[rules.count - 1] += [Self.space] + part
            } else {
                rules.append(part)
            }
        }
    }

    var isDefault: Bool { name == User.defaultName }
    var acceptsAnyPassword: Bool { has("on") && has("nopass") }
    var limitsDatabases: Bool { has("resetdbs") || rules.contains { $0.starts(with: "db=".utf8) } }

    /// True for the default user of a new ring: no password, and every permission.
    var isUnrestrictedDefault: Bool {
        isDefault && acceptsAnyPassword && has("~*") && has("&*") && rules.last == word("+@all") && !limitsDatabases
    }

    var disabled: SavedUser {
        var copy: SavedUser = self
        copy.rules = rules.map { $0 == word("on") ? word("off") : $0 }
        return copy
    }

    /// Creates or replaces the user in one step. Safe to repeat.
    /// - Parameter resetsDatabases: earlier releases refuse `alldbs`, so it is sent only for a user that `limitsDatabases` now.
    func request(resetsDatabases: Bool) -> RedisRequest {
        let head: [[UInt8]] = [word("ACL"), word("SETUSER"), name] + (resetsDatabases ? [word("alldbs")] : [])
        return RedisRequest(words: head + Self.clearingRules.map { word($0) } + rules)
    }

    private func has(_ rule: String) -> Bool { rules.contains(word(rule)) }
}

extension SavedUser: WireFormat {
    func write(to writer: inout ByteWriter) {
        let line: [UInt8] = Array(([word("user"), name] + rules).joined(separator: [Self.space]))
        writer.write(line)
    }

    init(from reader: inout ByteReader) throws(DecodeError) {
        guard let user = SavedUser(line: try reader.readBytes(max: BackupBlock.plainBytesMax)) else { throw .invalid("user") }
        self = user
    }
}

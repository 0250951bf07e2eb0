import TorcBase
import TorcRedis
import TorcSnapshot

/// An ACL user as `ACL LIST` shows it, with its password hashes.
package struct SavedUser: Equatable {
    private static let space: UInt8 = 0x20
    /// Like `reset`, which would also set the flag `sanitize-payload`.
    package static let clearingRules: [String] = [
        "resetpass", "resetkeys", "resetchannels", "nocommands", "clearselectors", "alldbs",
    ]

    package let name: [UInt8]
    /// Each selector is one rule, since a pattern inside it may end with a parenthesis.
    package private(set) var rules: [[UInt8]] = []

    /// - Returns: nil if the line is not `user NAME RULE…`.
    package init?(line: [UInt8]) {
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
    package var isUnrestrictedDefault: Bool {
        isDefault && acceptsAnyPassword && has("~*") && has("&*") && rules.last == word("+@all") && !limitsDatabases
    }

    /// The rules that give its password hashes.
    package var passwords: [[UInt8]] {
        get { rules.filter(Self.isPassword) }
        set { rules = rules.prefix(1) + newValue + rules.dropFirst().filter { !Self.isPassword($0) } }
    }

    /// True if it can log in, and change users or settings.
    package var mayAdminister: Bool {
        let flags: [[UInt8]] = ["on", "off", "nopass", "sanitize-payload", "skip-sanitize-payload"].map { word($0) }
        let permissions: [[UInt8]] = rules.filter { !Self.isPassword($0) && !flags.contains($0) }
        let first: [UInt8] = Array(permissions.prefix { $0.first != UInt8(ascii: "(") }.joined(separator: [Self.space]))
        let selectors: [[UInt8]] = permissions.filter { $0.first == UInt8(ascii: "(") }.map { Array($0.dropFirst().dropLast()) }
        let rights: Rights = Rights(bytes: Array(([first] + selectors).joined(separator: [UInt8(ascii: "\n")])))
        let demands: [Demand] = [Demand("acl", word("setuser")), Demand("config", word("set"))]
        return has("on") && demands.contains { rights.denial(of: [$0]) == nil }
    }

    /// Whether the two differ in nothing but their passwords.
    package func hasRules(of other: SavedUser) -> Bool {
        rules.filter { !Self.isPassword($0) } == other.rules.filter { !Self.isPassword($0) }
    }

    var disabled: SavedUser {
        var copy: SavedUser = self
        copy.rules = rules.map { $0 == word("on") ? word("off") : $0 }
        return copy
    }

    /// Creates or replaces the user in one step. Safe to repeat.
    package var request: RedisRequest {
        RedisRequest(words: [word("ACL"), word("SETUSER"), name] + Self.clearingRules.map { word($0) } + rules)
    }

    private static func isPassword(_ rule: [UInt8]) -> Bool { rule.first == UInt8(ascii: "#") }
    private func has(_ rule: String) -> Bool { rules.contains(word(rule)) }
}

extension SavedUser: WireFormat {
    package func write(to writer: inout ByteWriter) {
        let line: [UInt8] = Array(([word("user"), name] + rules).joined(separator: [Self.space]))
        writer.write(line)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let user = SavedUser(line: try reader.readBytes(max: BackupBlock.plainBytesMax)) else { throw .invalid("user") }
        self = user
    }
}

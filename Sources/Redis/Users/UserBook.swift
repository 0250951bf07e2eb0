import TorcBase
import TorcRequests

/// All users of a ring.
///
///     format 1 · key of tokens · count · (name · flags and hashes · rules) …
///
/// Invariant: there is a default user.
package struct UserBook: Sendable {
    private static let format: UInt8 = 1
    package static let tokenKeyBytes = 32

    /// Signs the tokens of HTTP. No command shows it, so the hashes that ACL LIST shows make no token.
    package let tokenKey: [UInt8]
    private var users: [[UInt8]: User]

    /// - Parameter isOpen: whether everybody may do everything, as in a new ring; else nobody may do anything.
    package init(tokenKey: [UInt8], isOpen: Bool = true) {
        self.tokenKey = tokenKey
        users = [User.defaultName: isOpen ? .everybody : User(User.defaultName)]
    }

    package subscript(name: [UInt8]) -> User? { users[name] }

    /// By name.
    var all: [User] { users.values.sorted { $0.name.lexicographicallyPrecedes($1.name) } }

    /// Whether a new connection is the default user's without a word.
    package var isOpen: Bool { self[User.defaultName]?.admits(nil) == true }
    /// The enabled users who may change users, and so can give themselves any permission.
    package var administrators: [User] {
        let change: RESPCommand = RESPCommand(["acl", "setuser", "default"].map { Array($0.utf8) })
        return all.filter { $0.isOn && $0.rights?.denial(of: change, in: .zero) == nil }
    }
    package var hasPasswords: Bool { users.values.contains { !$0.passwords.isEmpty } }

    // MARK: Changes

    /// ACL SETUSER: all of it or nothing.
    package mutating func set(_ name: [UInt8], _ rules: [[UInt8]], _ hasher: some PasswordHasher) throws(RedisFault) {
        guard !name[...].hasBlank else { throw RedisFault("ERR Usernames can't contain spaces or null characters") }
        guard name.count <= User.nameBytesMax else {
            throw RedisFault("ERR a username may have \(User.nameBytesMax) bytes at most")
        }
        users[name] = try (users[name] ?? User(name)).applying(rules, hasher)
    }

    /// - Returns: how many there were.
    package mutating func remove(_ names: [[UInt8]]) throws(RedisFault) -> Int {
        guard !names.contains(User.defaultName) else { throw RedisFault("ERR The 'default' user cannot be removed") }
        return names.count { users.removeValue(forKey: $0) != nil }
    }

    /// Gives the default user that password, where he needs none.
    /// - Parameter resets: in any case, and all rights with it.
    package mutating func protect(with password: PasswordHash, resets: Bool) {
        if resets { users[User.defaultName] = .everybody }
        if isOpen { users[User.defaultName]?.setPassword(password) }
    }

    // MARK: As it is kept

    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(Self.format)
        writer.write(tokenKey)
        writer.write(UInt32(users.count))
        for user in all { user.write(to: &writer) }
        return writer.bytes
    }

    /// - Parameter earlier: saves reading the rules that have not changed.
    package init(_ bytes: [UInt8], after earlier: UserBook? = nil) throws(DecodeError) {
        var reader = ByteReader(bytes)
        guard try reader.readUInt8() == Self.format else { throw .invalid("format") }
        tokenKey = try reader.readBytes(max: Self.tokenKeyBytes)
        users = [:]
        for _ in 0..<(try reader.readCount(elementBytesMin: 12)) {
            let user = try User(from: &reader, after: earlier)
            users[user.name] = user
        }
        guard tokenKey.count == Self.tokenKeyBytes, users[User.defaultName] != nil else { throw .invalid("users") }
    }
}

import TorcConsole
import TorcModel

/// Where a running Redis is.
///
///     redis[s]://[[[user]:]password@]host[:port][/database]
///     redis[s]+sentinel://[[[user]:]password@]host[:port][,host[:port]…]/master[/database]
///
/// No message repeats the URL, since it may hold a password.
package struct SourceURL: Equatable {
    private static let schemes: [Substring] = ["redis", "rediss", "valkey", "valkeys"]

    let usesTLS: Bool
    package private(set) var user: String?
    package private(set) var password: String?
    /// The server, or its Sentinels.
    package private(set) var addresses: [NodeAddress] = []
    /// Set if the addresses are those of Sentinels.
    package private(set) var master: String?
    /// Nil means all databases.
    package private(set) var database: Int?

    /// - Returns: nil if the text is not a URL.
    init?(_ text: String) throws(UsageError) {
        guard let colon = text.firstIndex(of: ":") else { return nil }
        let hasSentinels: Bool = text[..<colon].hasSuffix("+sentinel")
        let scheme: Substring = text[..<colon].dropLast(hasSentinels ? "+sentinel".count : 0)
        let hasSlashes: Bool = text[colon...].hasPrefix("://")
        // A mistyped URL with a login must not pass for a file, whose name messages repeat.
        guard hasSlashes || Self.schemes.contains(scheme) && text.contains("@") else { return nil }
        guard hasSlashes, Self.schemes.contains(scheme) else {
            throw UsageError("a URL begins with redis://, rediss:// or redis+sentinel://")
        }
        usesTLS = scheme == "rediss" || scheme == "valkeys"
        var rest: Substring = text[colon...].dropFirst(3)
        if let end = rest.lastIndex(of: "@") {
            try takeLogin(rest[..<end])
            rest = rest[end...].dropFirst()
        }
        guard !rest.contains("?") else {
            throw UsageError("the URL takes no options after a ?; give a password with -source-password-file")
        }
        for host in rest.prefix(while: { $0 != "/" }).split(separator: ",") {
            let hasPort: Bool = host.contains(":") && !host.hasSuffix("]")
            guard let address = NodeAddress(hasPort ? String(host) : "\(host):\(hasSentinels ? 26_379 : 6_379)") else {
                throw UsageError("the URL has no valid host:port")
            }
            addresses.append(address)
        }
        guard addresses.count == 1 || hasSentinels && addresses.count > 1 else {
            throw UsageError("the URL must name one host, or Sentinels")
        }
        try takePath(rest.drop { $0 != "/" }.split(separator: "/")[...], hasSentinels: hasSentinels)
    }

    /// The logins to try, in order. In `redis://word@host` the word is a password to redis-cli, and a user name to most libraries.
    /// - Parameter password: from the URL, a file or the environment.
    func logins(password: String?) -> [(user: String?, password: String?)] {
        user != nil && password == nil ? [(nil, user), (user, nil)] : [(user, password)]
    }

    private mutating func takeLogin(_ login: Substring) throws(UsageError) {
        let name: Substring = login.prefix { $0 != ":" }
        if !name.isEmpty { user = try Self.unescaped(name) }
        if name != login { password = try Self.unescaped(login[name.endIndex...].dropFirst()) }
    }

    private mutating func takePath(_ path: ArraySlice<Substring>, hasSentinels: Bool) throws(UsageError) {
        var path: ArraySlice<Substring> = path
        if hasSentinels {
            guard let name = path.popFirst() else { throw UsageError("name the master: redis+sentinel://host:26379/mymaster") }
            master = try Self.unescaped(name)
        }
        guard let last = path.first else { return }
        guard path.count == 1, let number = Int(last), number >= 0 else {
            throw UsageError("the URL may end only with the number of a database")
        }
        database = number
    }

    private static func unescaped(_ text: Substring) throws(UsageError) -> String {
        var (bytes, rest): ([UInt8], ArraySlice<UInt8>) = ([], ArraySlice(text.utf8))
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                bytes.append(byte)
                continue
            }
            guard rest.count >= 2, let escaped = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) else {
                throw UsageError("write a % in the URL as %25")
            }
            bytes.append(escaped)
            rest = rest.dropFirst(2)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}

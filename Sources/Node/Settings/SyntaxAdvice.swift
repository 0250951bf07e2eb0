import TorcFlags
import TorcServer

/// What is right where a text is no TOML, for what people write most: texts without quotes, other quotes, other encodings.
enum SyntaxAdvice {
    /// - Returns: nil where the reason has to say it.
    static func of(_ error: TOMLError, in bytes: [UInt8], keys: [SettingKey]) -> String? {
        let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        guard lines.indices.contains(error.place.line - 1) else { return nil }
        guard let line = String(validating: lines[error.place.line - 1], as: UTF8.self) else {
            return "this is not UTF-8; save the file as UTF-8"
        }
        if lines[error.place.line - 1].dropLast().contains(UInt8(ascii: "\r")) {
            return "a line ends with LF or CRLF, not with CR alone"
        }
        if line.contains(where: { "\u{201C}\u{201D}\u{201E}\u{2018}\u{2019}\u{AB}\u{BB}".contains($0) }) {
            return "quotes are written straight: \""
        }
        if lines.contains(where: isRedisDirective), !lines[..<(error.place.line - 1)].contains(where: isAssignment),
            !isAssignment(lines[error.place.line - 1])
        {
            return "this looks like a redis.conf, but -config takes TOML, as in name = \"value\" (docs/reference/settings.md). "
                + "Start the node without it, then run: torc import -source-config FILE -settings -users"
        }
        let halves = line.split(separator: "=", maxSplits: 1)
        guard halves.count == 2, let key = keys.first(where: { $0.name == trimmed(halves[0]) }) else { return nil }
        return advice(trimmed(halves[1].prefix { $0 != "#" }), key)
    }

    private static let redisDirectives: Set<String> = [
        "aclfile", "appendfsync", "appendonly", "bind", "daemonize", "databases", "dbfilename", "dir", "include", "loadmodule",
        "logfile", "loglevel", "maxclients", "maxmemory", "maxmemory-policy", "notify-keyspace-events", "port", "protected-mode",
        "replicaof", "requirepass", "save", "sentinel", "slaveof", "tcp-keepalive", "timeout", "tls-port", "unixsocket", "user",
    ]

    private static func isRedisDirective(_ line: ArraySlice<UInt8>) -> Bool {
        let name: String = String(decoding: line.split { $0 <= 0x20 || $0 >= 0x80 }.first ?? [], as: UTF8.self)
        return redisDirectives.contains(name.lowercased()) && !isAssignment(line)
    }

    private static func isAssignment(_ line: ArraySlice<UInt8>) -> Bool {
        guard let sign = line.prefix(while: { $0 != UInt8(ascii: "#") }).firstIndex(of: UInt8(ascii: "=")) else { return false }
        return line[..<sign].split { $0 <= 0x20 }.count == 1
    }

    /// Where the value would do but for how it is written.
    private static func advice(_ value: String, _ key: SettingKey) -> String? {
        var options = NodeOptions()
        guard let first = value.first, !"\"'[{".contains(first), (try? key.flag.set(&options, value)) != nil else { return nil }
        return key.example(value) == "\(key.name) = \(value)" ? nil : key.wish(value)
    }

    private static func trimmed(_ text: Substring) -> String {
        let start = text.drop(while: \.isWhitespace)
        return String(start.prefix(through: start.lastIndex { !$0.isWhitespace } ?? start.startIndex))
    }
}

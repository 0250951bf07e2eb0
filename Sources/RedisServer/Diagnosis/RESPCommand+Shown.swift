import TorcBase
import TorcRedis
import TorcRequests

/// Formats a command for other clients, with passwords redacted.
extension RESPCommand {
    static let wordsKeptMax = 32
    static let bytesKeptMax = 128
    private static let commandsWithSecrets: [StaticString] = ["auth", "acl", "migrate", "config", "hello"]
    private static let escapes: [UInt8: String] = [7: "\\a", 8: "\\b", 9: "\\t", 10: "\\n", 13: "\\r", 34: "\\\"", 92: "\\\\"]
    private static let spellings: [[UInt8]] = (UInt8.min...UInt8.max).map { byte in
        if let escape = escapes[byte] { return Array(escape.utf8) }
        return (0x20...0x7E).contains(byte) ? [byte] : Array(((byte < 16 ? "\\x0" : "\\x") + String(byte, radix: 16)).utf8)
    }

    /// For SLOWLOG.
    var shortened: [[UInt8]] {
        let kept = count > Self.wordsKeptMax ? Self.wordsKeptMax - 1 : count
        let words = (0..<kept).map { shown($0, upTo: Self.bytesKeptMax) }
        return kept == count ? words : words + [Array("... (\(count - kept) more arguments)".utf8)]
    }

    /// For MONITOR: a space precedes each argument. Large values are truncated, since formatting blocks all other clients.
    var quoted: String {
        var text: [UInt8] = []
        for index in 0..<count {
            text += " \"".utf8
            for byte in shown(index, upTo: Limits.largeValueBytes) { text += Self.spellings[Int(byte)] }
            text += "\"".utf8
        }
        return String(decoding: text, as: UTF8.self)
    }

    private func shown(_ index: Int, upTo bytesMax: Int) -> [UInt8] {
        guard !isSecret(index) else { return Array("(redacted)".utf8) }
        let word = slice(index)
        guard word.count > bytesMax else { return Array(word) }
        return Array(word.prefix(bytesMax)) + Array("... (\(word.count - bytesMax) more bytes)".utf8)
    }

    private static func isSeparator(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "=") || byte <= 0x20 }

    /// True for `requirepass`, `masterauth`, `tls-key-file-pass` and the like, also with their value in the same word.
    private static func namesPassword(_ word: ArraySlice<UInt8>) -> Bool {
        let name: ArraySlice<UInt8> = word.prefix(64).prefix { !isSeparator($0) }
        return name.suffix(4).means("pass") || name.suffix(4).means("auth")
    }

    private func isSecret(_ index: Int) -> Bool {
        if slice(0).means("auth") { return index > 0 }
        if slice(0).means("acl") { return index > 1 && slice(1).means("setuser") || index > 3 }
        if slice(0).means("migrate") { return index > 5 }
        // COMMAND GETKEYS has a whole command as its arguments.
        if slice(0).means("command") { return index > 2 && Self.commandsWithSecrets.contains { slice(2).means($0) } }
        if slice(0).means("config") {
            // A pair that is mistyped or out of step must not show its password either.
            return index > 1
                && (2...index).contains {
                    Self.namesPassword(slice($0)) && ($0 < index || slice($0).contains(where: Self.isSeparator))
                }
        }
        return slice(0).means("hello") && index >= 2 && (slice(index - 1).means("auth") || slice(index - 2).means("auth"))
    }
}

import Glibc
import TorcSnapshot

/// Where the lines that were typed are kept, readable by their owner only.
enum HistoryFile {
    /// `$XDG_STATE_HOME/torc_history` where that is set, else `~/.torc_history`; nil without a home.
    static var path: String? {
        if let folder = environment("XDG_STATE_HOME") { return folder + "/torc_history" }
        return environment("HOME").map { $0 + "/.torc_history" }
    }

    /// Makes the file if it is not there, and takes it from all others.
    /// - Returns: whether it can be written.
    static func prepare(_ path: String) -> Bool {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        return fchmod(descriptor, 0o600) == 0
    }

    /// Not a line that may hold a password, though it is mistyped or is no command here.
    static func mayKeep(_ line: [UInt8]) -> Bool {
        let words = ((try? Words.split(line)) ?? line.split { $0 <= 0x20 }.map(Array.init)).map { String(word: $0).uppercased() }
        if ["AUTH", "HELLO", "MIGRATE"].contains(words.first) { return false }
        if words.contains(where: ["SETUSER", "DRYRUN", "AUTH", "-A"].contains) { return false }
        // Settings such as requirepass and masterauth, flags such as -password, and fields of JSON, wherever their value stands.
        let names: [Substring] = words.flatMap { $0.split { !$0.isLetter && !$0.isNumber } }
        let isOfKeys: Bool = ["GET", "SET", "DEL", "DELETE"].contains(words.first)
        if !isOfKeys, names.contains(where: { name in ["PASS", "PASSWORD", "AUTH", "SECRET"].contains(where: name.hasSuffix) }) {
            return false
        }
        // An address with a login.
        if words.contains(where: { $0.split(separator: "/").dropFirst().contains { $0.contains("@") } }) { return false }
        if words.first == "IMPORT", line.contains(UInt8(ascii: "@")) { return false }
        let isOfUsers = words.first.map { $0 == "ACL" || !Command.names.contains($0) } ?? false
        return !isOfUsers || !line.contains(where: "<>#!".utf8.contains)
    }

    private static func environment(_ name: String) -> String? {
        guard let value = getenv(name), value[0] != 0 else { return nil }
        return String(cString: value)
    }
}

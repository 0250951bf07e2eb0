import Glibc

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
        let words = ((try? Words.split(line)) ?? line.split { $0 <= 0x20 }.map(Array.init)).map { Command.text($0).uppercased() }
        if ["AUTH", "HELLO", "MIGRATE"].contains(words.first) { return false }
        if words.contains(where: ["SETUSER", "REQUIREPASS", "MASTERAUTH", "DRYRUN"].contains) { return false }
        if words.first == "IMPORT", line.contains(UInt8(ascii: "@")) { return false }
        let isOfUsers = words.first.map { $0 == "ACL" || !Command.names.contains($0) } ?? false
        return !isOfUsers || !line.contains(where: "<>#!".utf8.contains)
    }

    private static func environment(_ name: String) -> String? {
        guard let value = getenv(name), value[0] != 0 else { return nil }
        return String(cString: value)
    }
}

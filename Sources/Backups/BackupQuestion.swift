import TorcBackupFiles
import TorcConsole
import TorcFlags

/// What BACKUP and RESTORE are asked for, behind their names.
package struct BackupQuestion: Equatable {
    /// At least one; `-`: standard output or input.
    package var files: [String] = []
    /// 0: as fast as it can.
    package var bytesPerSecond = 0
    /// Only what changed since this backup; empty: all.
    package var since = ""
    /// Only keys that begin so are restored; empty: all.
    package var prefix = ""
    /// If set, the file is a folder, which keeps so many backups.
    var keptCount: Int?
    package var skipsUsers: Bool = false
    var skipsSettings: Bool = false
    package var skipsKeys: Bool = false
    package var replacesUsers: Bool = false
    /// Empty: that of `BackupKeys.variable`, if any.
    package var keyFile: String = ""
    /// A restore keeps the ring's other keys.
    package var merges: Bool = false
    /// A restore first deletes the ring's keys.
    package var flushes: Bool = false
    /// If set, the file is an archive.
    package var time: RestoreTime?
    var takesFirst: Bool = false

    package init(files: [String] = [], bytesPerSecond: Int = 0, since: String = "", prefix: String = "") {
        (self.files, self.bytesPerSecond, self.since, self.prefix) = (files, bytesPerSecond, since, prefix)
    }

    /// Of a backup, unless it is told otherwise: it leaves the ring to its clients.
    package static let backupBytesPerSecond = 30_000_000

    package static func backup(_ words: [[UInt8]]) throws(UsageError) -> BackupQuestion? {
        let question = BackupQuestion(bytesPerSecond: backupBytesPerSecond)
        let since: Flag<BackupQuestion> = .value(
            "since", "OLDER", \.since, .text, "only what changed since that backup; to restore it takes both")
        let keep: Flag<BackupQuestion> = .value(
            "keep", "N", \.keptCount, .integer(in: 1...100_000), "FILE is a folder that keeps the latest N")
        let found = try read(
            words, "BACKUP", "writes the keys, users and settings of a running ring to a file", "FILE",
            [since, keep, rate] + common, question)
        guard let found else { return nil }
        guard found.files.count == 1 else { throw UsageError("BACKUP takes one file, or -; HELP BACKUP") }
        guard found.keptCount == nil || found.since.isEmpty else {
            throw UsageError("-keep makes whole backups, and takes no -since")
        }
        return found
    }

    package static func restore(_ words: [[UInt8]]) throws(UsageError) -> BackupQuestion? {
        let prefix: Flag<BackupQuestion> = .value(
            "prefix", "TEXT", \.prefix, .text, "only keys that begin so; the ring may have others")
        let flags: [Flag<BackupQuestion>] = [
            .value("at", "TIME", \.time, RestoreTime.kind, "FILE is an archive; restores its state of that time, or the latest"),
            .toggle("first", \.takesFirst, "with -at: the first of two moments at which the ring's clock showed that time"),
            rate, prefix, .toggle("no-keys", \.skipsKeys, "only users and settings; the ring may have keys"),
            .toggle("replace-users", \.replacesUsers, "overwrites users that the ring already has"),
            .toggle("merge", \.merges, "overwrites the backup's keys, and keeps the ring's others"),
            .toggle("flush", \.flushes, "first deletes the ring's keys, or those of -database and -prefix"),
        ]
        let found = try read(
            words, "RESTORE", "writes a backup to a ring", "FILE [NEWER…]", flags + common, BackupQuestion())
        guard found?.files.count(where: { $0 == "-" }) ?? 0 < 2 else { throw UsageError("RESTORE takes - once") }
        guard found?.time == nil || found?.files.count == 1 else { throw UsageError("RESTORE -at takes one archive") }
        if let found, [found.merges, found.flushes, found.skipsKeys].count(where: \.self) > 1 {
            throw UsageError("RESTORE takes only one of -merge, -flush and -no-keys")
        }
        return found
    }

    private static var common: [Flag<BackupQuestion>] {
        [
            .toggle("no-users", \.skipsUsers, "leaves out the users"),
            .toggle("no-settings", \.skipsSettings, "leaves out the ring's settings"),
            .value("key-file", "FILE", \.keyFile, .text, "has the key for encrypted backups"),
        ]
    }

    private static var rate: Flag<BackupQuestion> {
        .value("rate", "BYTES", \.bytesPerSecond, .bytes, "of keys and values in a second at the most; 0: no limit")
    }

    /// - Returns: nil where the help is wanted.
    private static func read(
        _ words: [[UInt8]], _ name: String, _ summary: String, _ operands: String, _ flags: [Flag<BackupQuestion>],
        _ question: BackupQuestion
    ) throws(UsageError) -> BackupQuestion? {
        let set = FlagSet(program: "torc \(name)", summary: summary, operands: operands, flags: flags)
        guard case (var question, let files)? = try set.read(words, of: name, into: question) else { return nil }
        question.files = files
        guard !question.files.isEmpty, !question.files.contains("") else {
            throw UsageError("\(name) takes a file, or -; HELP \(name)")
        }
        return question
    }
}

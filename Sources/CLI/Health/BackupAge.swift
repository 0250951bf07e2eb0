import Glibc
import TorcBase
import TorcProtocol

/// Finds a ring's latest backup in a folder of this machine. It reads only the head of each file.
enum BackupAge {
    /// Where the Debian package's timer writes.
    static let defaultFolder: String = "/var/backups/torc"
    /// A nightly backup, and two hours for it to start and finish.
    private static let secondsMax: UInt64 = 26 * 3_600

    static func check(_ folder: String, ring: String?) -> Finding {
        let remedy: String = "enable torc-backup.timer, or name another folder with -backups"
        guard let names = BlockingFile.names(in: folder) else {
            return Finding(.backup, .warning, "\(BackupFile.failure("cannot read \(folder)").message); \(remedy)")
        }
        let backups: [(milliseconds: UInt64, name: String)] = names.filter { !$0.hasSuffix(".partial") }.compactMap { name in
            head(of: "\(folder)/\(name)").flatMap { $0.ring == ring ? ($0.time.milliseconds, name) : nil }
        }
        guard let latest = backups.max(by: <) else {
            return Finding(.backup, .warning, "\(folder) has no backup of this ring that this user can read: \(remedy)")
        }
        let age: UInt64 = UInt64(clamping: Int64(time(nil)) - Int64(latest.milliseconds / 1_000))
        let text: String = "the latest, \(folder)/\(latest.name), is \(Amount.seconds(age)) old"
        guard age > secondsMax else { return Finding(.backup, .ok, text) }
        return Finding(.backup, .warning, "\(text): run torc BACKUP, and see journalctl -u torc-backup")
    }

    private static func head(of path: String) -> BackupHead? {
        var info: stat = stat()
        // Opening a pipe would block.
        guard stat(path, &info) == 0, info.st_mode & S_IFMT == S_IFREG, let file = try? BackupFile.read(path, twice: false) else {
            return nil
        }
        return (try? BackupReader(path) { count throws(CLIError) in try file.read(count) })?.head
    }
}

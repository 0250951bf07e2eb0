import Glibc
import TorcBackupFiles
import TorcBackups
import TorcConsole
import TorcModel
import TorcProtocol

/// Finds a ring's latest backup in a folder, and reads all of it.
///
/// Invariant: the finding is `ok` only if that file is intact.
enum BackupAge {
    /// Where the Debian package's timer writes.
    static let defaultFolder: String = "/var/backups/torc"
    /// A nightly backup, and two hours for it to start and finish.
    private static let secondsMax: UInt64 = 26 * 3_600
    private static let remedy: String = "enable torc-backup.timer, or name another folder with -backups"

    static func check(_ folder: String, in store: BackupStore, ring: String?) -> Finding {
        var backups: [(time: Timestamp, path: String)] = []
        // A file that needs another key may be the latest backup.
        var obstacle: String?
        do throws(CLIError) {
            for item in try store.list(folder) where !item.name.hasSuffix(".partial") {
                var isOpen: Bool = false
                do throws(CLIError) {
                    let source: any ByteSource = try store.open(item.path)
                    isOpen = true
                    let head: BackupHead = try store.reader(of: source).head
                    if head.ring == ring { backups.append((head.time, item.path)) }
                } catch {
                    guard error.code != .unavailable else { throw error }
                    if error.isAboutKey {
                        obstacle = error.message
                    } else if isOpen, let time = BackupFolder.time(inName: item.name) {
                        // It is damaged at its beginning. Its name has whole seconds, and a tie must not hide it.
                        backups.append((Timestamp(milliseconds: time.milliseconds + 999), item.path))
                    }
                }
            }
        } catch {
            return Finding(.backup, .warning, "\(error.message); \(remedy)")
        }
        let finding: Finding =
            judge(backups.sorted { $0.time > $1.time }, in: store)
            ?? Finding(.backup, .warning, "\(folder) has no backup of this ring that this user can read: \(remedy)")
        guard let obstacle, finding.level == .warning else { return finding }
        return Finding(.backup, .warning, "\(obstacle). Apart from that, \(finding.text)")
    }

    /// - Parameter backups: the latest first.
    private static func judge(_ backups: [(time: Timestamp, path: String)], in store: BackupStore) -> Finding? {
        var damage: String?
        for backup in backups {
            do throws(CLIError) { _ = try store.check(store.open(backup.path)) } catch {
                guard error.code != .unavailable else { return Finding(.backup, .warning, error.message) }
                damage = damage ?? error.message
                continue
            }
            let age: UInt64 = UInt64(clamping: Int64(time(nil)) - Int64(backup.time.milliseconds / 1_000))
            let text: String = "\(backup.path), is \(Amount.seconds(age)) old"
            if let damage { return Finding(.backup, .problem, "\(damage); the latest intact one, \(text): run torc BACKUP") }
            guard age > secondsMax else { return Finding(.backup, .ok, "the latest, \(text) and intact") }
            return Finding(.backup, .warning, "the latest, \(text): run torc BACKUP, and see journalctl -u torc-backup")
        }
        return damage.map { Finding(.backup, .problem, "\($0), and no other backup is intact: run torc BACKUP") }
    }
}

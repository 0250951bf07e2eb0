import Glibc
import TorcBase

/// BACKUP FOLDER -keep N: whole backups named by their time, of which the latest N are kept.
///
/// Invariant: only files with such a name are removed, only after a new backup is on the disk, and never that one.
struct BackupFolder {
    private static let pattern: String = "torc-[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z.backup"

    private let path: String
    private let newName: String

    var newFile: String { "\(path)/\(newName)" }

    init(_ path: String) throws(CLIError) {
        var (now, parts): (time_t, tm) = (time(nil), tm())
        var text: [CChar] = Array(repeating: 0, count: 64)
        gmtime_r(&now, &parts)
        let count: Int = strftime(&text, text.count, "torc-%Y%m%dT%H%M%SZ.backup", &parts)
        (self.path, newName) = (path, String(decoding: text.prefix(count).map(UInt8.init(bitPattern:)), as: UTF8.self))
        _ = try olderNames()
    }

    func removeAll(butLatest count: Int) throws(CLIError) {
        for name in try olderNames().sorted().dropLast(count - 1) where unlink("\(path)/\(name)") != 0 && errno != ENOENT {
            throw BackupFile.failure("the backup is in \(newFile), but \(name) cannot be removed")
        }
    }

    private func olderNames() throws(CLIError) -> [String] {
        guard let names = BlockingFile.names(in: path) else {
            throw BackupFile.failure("-keep needs a folder; cannot read \(path)")
        }
        return names.filter { $0 != newName && fnmatch(Self.pattern, $0, 0) == 0 }
    }
}

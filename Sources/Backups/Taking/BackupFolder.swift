import Glibc
import TorcBackupFiles
import TorcBase
import TorcConsole
import TorcModel

/// BACKUP FOLDER -keep N: full backups named by their time, of which the latest N are kept.
///
/// Invariants:
/// - Only files with such a name are removed, only after a new backup is stored, and never that one.
/// - A file is removed, or counts among the latest, only if its head shows that it is of this ring.
/// - A backup that holds over ten times as much as every newer one that stays is not removed. After a mistaken FLUSHALL it is the
///   only one with the data.
package final class BackupFolder {
    private static let pattern: String = "torc-[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z.backup"
    private static let lossFactor: UInt64 = 10
    /// In smaller files the list of slots may outweigh the keys, so those are compared by their content.
    private static let tellingBytesMin: UInt64 = 1 << 20

    private let path: String
    private let ring: String
    private let store: BackupStore
    private let newName: String
    /// The results of `contentBytes`, by name.
    private var contents: [String: UInt64?] = [:]

    var newFile: String { BackupStore.path(of: newName, in: path) }

    init(_ path: String, of ring: String, in store: BackupStore) throws(CLIError) {
        let taken: Set<String>
        do throws(CLIError) { taken = Set(try store.list(path).map(\.name)) } catch {
            throw CLIError(message: "-keep needs a folder; \(error.message)", code: error.code)
        }
        // Another ring's backup may have begun in the same second.
        var second: time_t = Glibc.time(nil)
        while taken.contains(Self.name(at: second)) || taken.contains(Self.name(at: second) + ".partial") { second += 1 }
        (self.path, self.ring, self.store, newName) = (path, ring, store, Self.name(at: second))
    }

    private static func name(at second: time_t) -> String { UTCTime.text("torc-%Y%m%dT%H%M%SZ.backup", at: second) }

    /// The backups that `-keep` has written there, oldest first.
    package static func backups(in path: String, of store: BackupStore) throws(CLIError) -> [BackupStore.Item] {
        try store.list(path).filter { fnmatch(pattern, $0.name, 0) == 0 }
    }

    /// The time in a name that `-keep` has given; nil for any other name.
    package static func time(inName name: String) -> Timestamp? {
        guard fnmatch(pattern, name, 0) == 0 else { return nil }
        let digits: [Character] = Array(name.filter(\.isNumber))
        func number(at start: Int, count: Int = 2) -> Int32 { Int32(String(digits[start..<start + count])) ?? 0 }
        var parts: tm = tm()
        (parts.tm_year, parts.tm_mon, parts.tm_mday) = (number(at: 0, count: 4) - 1_900, number(at: 4) - 1, number(at: 6))
        (parts.tm_hour, parts.tm_min, parts.tm_sec) = (number(at: 8), number(at: 10), number(at: 12))
        return Timestamp(milliseconds: UInt64(clamping: timegm(&parts)) * 1_000)
    }

    /// - Returns: a warning for each older backup that stays because it holds much more, or cannot be read.
    package func removeAll(butLatest count: Int) throws(CLIError) -> [String] {
        let all: [BackupStore.Item] = try Self.backups(in: path, of: store)
        var (older, warnings): ([BackupStore.Item], [String]) = ([], [])
        for item in all where item.name != newName {
            do throws(CLIError) { if try store.reader(of: store.open(item.path)).head.ring == ring { older.append(item) } } catch
            {
                guard error.code != .unavailable else { throw error }
                warnings.append("\(item.path) is kept, since it may be another ring's: \(error.message)")
            }
        }
        var staying: [BackupStore.Item] = all.filter { $0.name == newName } + older.suffix(count - 1)
        for old in older.dropLast(count - 1).reversed() {
            var isLastWithData: Bool = true
            for new in staying where isLastWithData { isLastWithData = try dwarfs(old, new) }
            guard isLastWithData else {
                try store.remove(old.path)
                continue
            }
            staying.append(old)
            warnings.append("\(old.path) is kept, since all newer backups are much smaller: delete it if its data is not needed")
        }
        return warnings
    }

    private func dwarfs(_ old: BackupStore.Item, _ new: BackupStore.Item) throws(CLIError) -> Bool {
        if old.size / Self.lossFactor > new.size { return true }
        guard new.size < Self.tellingBytesMin else { return false }
        let newBytes: UInt64? = try contentBytes(of: new)
        // A damaged backup may still be the only one with the data.
        guard let oldBytes = try contentBytes(of: old) else { return old.size > new.size + new.size / 10 }
        return oldBytes > (newBytes ?? 0) * Self.lossFactor
    }

    /// The size of its keys and values; nil if it cannot be read.
    private func contentBytes(of item: BackupStore.Item) throws(CLIError) -> UInt64? {
        if let known = contents[item.name] { return known }
        var bytes: UInt64?
        do throws(CLIError) { bytes = try store.check(store.open(item.path)).reader.sum?.bytes } catch {
            guard error.code != .unavailable else { throw error }
        }
        contents.updateValue(bytes, forKey: item.name)
        return bytes
    }
}

import TorcBackups
import TorcConsole
import TorcFlags
import TorcModel

/// The arguments of ARCHIVE.
package struct ArchiveOptions: Equatable {
    package var folder: String = ""
    package var window: Duration = .seconds(7 * 86_400)
    var skipped: [Int] = []
    /// How snapshots are made.
    package var backup: BackupQuestion = BackupQuestion(bytesPerSecond: BackupQuestion.backupBytesPerSecond)

    /// - Returns: nil if the help is wanted.
    package static func read(_ words: [[UInt8]]) throws(UsageError) -> ArchiveOptions? {
        let set: FlagSet<ArchiveOptions> = FlagSet(
            program: "torc ARCHIVE", summary: "keeps writing the ring's changes to a folder", operands: "FOLDER",
            flags: [
                .value("keep", "TIME", \.window, .duration, "how far back it can restore"),
                .value("skip", "N[,N…]", \.skipped, .list(of: .integer(in: 0...Database.count - 1)), "databases to leave out"),
                .value("rate", "BYTES", \.backup.bytesPerSecond, .bytes, "of a snapshot in a second at most; 0: no limit"),
                .value("key-file", "FILE", \.backup.keyFile, .text, "has the key for encryption"),
                .toggle("no-users", \.backup.skipsUsers, "leaves out the users"),
            ])
        guard case (var options, let operands)? = try set.read(words, of: "ARCHIVE", into: ArchiveOptions()) else { return nil }
        guard operands.count == 1, !["", "-"].contains(operands[0]) else {
            throw UsageError("ARCHIVE takes one folder, or s3://bucket/prefix; HELP ARCHIVE")
        }
        guard options.window >= .seconds(10) else { throw UsageError("-keep takes at least 10s, such as 7d") }
        options.folder = operands[0]
        return options
    }
}

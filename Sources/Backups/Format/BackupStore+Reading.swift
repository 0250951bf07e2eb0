import TorcBackupFiles
import TorcConsole

extension BackupStore {
    package func reader(of source: any ByteSource) throws(CLIError) -> BackupReader {
        try BackupReader(source.name, read: content(of: source).read)
    }

    /// Reads all of one file, without the older ones that it may need.
    package func check(_ source: any ByteSource, notesChanges: Bool = false) throws(CLIError) -> (
        reader: BackupReader, check: BackupCheck
    ) {
        var reader: BackupReader = try reader(of: ProgressSource(source, step: "checking"))
        let check: BackupCheck = try BackupCheck.run(&reader, name: source.name, notesChanges: notesChanges)
        return (reader, check)
    }
}

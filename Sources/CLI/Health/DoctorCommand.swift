import TorcBackupFiles
import TorcConsole
import TorcFlags
import TorcProtocol

/// DOCTOR: checks a ring, and says what to do about each fault.
struct DoctorCommand: Equatable {
    var showsDetails: Bool = false
    var backupFolder: String = BackupAge.defaultFolder
    var keyFile: String = ""

    /// - Returns: nil if the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> DoctorCommand? {
        let flags: FlagSet<DoctorCommand> = FlagSet(
            program: "torc DOCTOR", summary: "checks a ring", operands: nil,
            flags: [
                .toggle("details", \.showsDetails, "also shows what is in order at each node"),
                .value("backups", "FOLDER", \.backupFolder, .text, "where the backups are; none: they are not checked"),
                .value("key-file", "FILE", \.keyFile, .text, "has the key of encrypted backups"),
            ])
        guard let (command, operands) = try flags.read(words, of: "DOCTOR", into: DoctorCommand()) else { return nil }
        guard operands.isEmpty else { throw UsageError("usage: DOCTOR [-details] [-backups FOLDER|none] [-key-file FILE]") }
        return command
    }

    func run(_ ring: RingInspector, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        let backups: (String, BackupStore)? = backupFolder == "none" ? nil : (backupFolder, try BackupStore(keyFile: keyFile))
        let report: DoctorReport = try DoctorReport(asking: ring, backups: backups)
        if printsJSON { printer.line(report.json.bytes) } else { printer.line(report.text(showsDetails: showsDetails)) }
        return report.findings.allSatisfy { $0.level == .ok } ? .ok : .keyNotFound
    }
}

import TorcFlags
import TorcProtocol

/// DOCTOR: checks a ring, and says what to do about each fault.
struct DoctorCommand: Equatable {
    var showsDetails: Bool = false
    var backupFolder: String = BackupAge.defaultFolder

    /// - Returns: nil if the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> DoctorCommand? {
        let flags: FlagSet<DoctorCommand> = FlagSet(
            program: "torc DOCTOR", summary: "checks a ring", operands: nil,
            flags: [
                .toggle("details", \.showsDetails, "also shows what is in order at each node"),
                .value("backups", "FOLDER", \.backupFolder, .text, "where the backups are; none: they are not checked"),
            ])
        guard let (command, operands) = try flags.read(words, of: "DOCTOR", into: DoctorCommand()) else { return nil }
        guard operands.isEmpty else { throw UsageError("usage: DOCTOR [-details] [-backups FOLDER|none]") }
        return command
    }

    func run(_ ring: RingInspector, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        let report: DoctorReport = try DoctorReport(asking: ring, backupFolder: backupFolder == "none" ? nil : backupFolder)
        if printsJSON { printer.line(report.json.bytes) } else { printer.line(report.text(showsDetails: showsDetails)) }
        return report.findings.allSatisfy { $0.level == .ok } ? .ok : .keyNotFound
    }
}

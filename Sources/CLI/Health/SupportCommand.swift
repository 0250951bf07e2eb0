import TorcAdmin
import TorcBackupFiles
import TorcBase
import TorcClient
import TorcConsole
import TorcFlags
import TorcProtocol

/// SUPPORT: writes the state and the recent logs of all nodes to one text file, which its sender can read through first.
///
/// A part that cannot be fetched is named in the file and does not stop the rest, since the ring is probably in trouble.
struct SupportCommand: Equatable {
    private var path: String = ""

    /// - Returns: nil if the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> SupportCommand? {
        let flags: FlagSet<SupportCommand> = FlagSet(
            program: "torc SUPPORT", summary: "packs state and logs", operands: "FILE", flags: [])
        guard let (_, operands) = try flags.read(words, of: "SUPPORT", into: SupportCommand()) else { return nil }
        guard operands.count == 1 else { throw UsageError("usage: SUPPORT file") }
        return SupportCommand(path: operands[0])
    }

    func run(_ ring: RingInspector, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        let report: DoctorReport = try DoctorReport(asking: ring, backups: nil)
        var sections: [(title: String, text: String)] = ringSections(report, ring)
        var missing: [String] = []
        for node in report.status.nodes {
            let state: JSONValue? = node.holds == nil ? nil : try? ring.ask(.inspect(id: node.id)).elements.first
            if state == nil { missing.append(node.id) }
            sections += state?.fields.map { ("\(node.id): \($0.name)", $0.value.text ?? "") } ?? [(node.id, "no answer")]
        }
        let text: String = sections.map { "===== \($0.title)\n\($0.text)\n" }.joined(separator: "\n")
        guard path != "-" else {
            printer.line(text)
            return .ok
        }
        try write(text)
        if printsJSON {
            printer.line(JSONValue.object([("file", .string(path)), ("missing", .array(missing.map(JSONValue.string)))]).bytes)
        } else {
            printer.line("wrote \(path); it has addresses, settings and logs, but no keys, values or secrets")
            if !missing.isEmpty {
                printer.line("\(missing.joined(separator: ", ")) did not answer: add the log from there (journalctl -u torc)")
            }
        }
        return .ok
    }

    private func ringSections(_ report: DoctorReport, _ ring: RingInspector) -> [(title: String, text: String)] {
        func answer(to question: AdminOperation) -> String {
            do { return String(decoding: try ring.ask(question).bytes, as: UTF8.self) } catch { return error.message }
        }
        return [
            ("version", versionLine(of: "torc", Product.version)), ("doctor", report.text(showsDetails: true)),
            ("status", StatusTable.lines(of: report.status, showsDetails: true).joined(separator: "\n")),
            ("status as JSON", report.status.json), ("settings", answer(to: .settings(.all))), ("history", answer(to: .history)),
        ]
    }

    private func write(_ text: String) throws(CLIError) {
        var file: BackupFile?
        do throws(CLIError) {
            file = try BackupFile.create(path)
            try file?.write(Array(text.utf8))
            try file?.finish()
        } catch {
            file?.discard()
            throw error
        }
    }
}

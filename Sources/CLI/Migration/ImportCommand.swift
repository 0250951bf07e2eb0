import TorcProtocol
import TorcRDB
import TorcUV

/// IMPORT: copies an RDB file or a running Redis into the ring (docs/import.md).
///
/// Invariant: a snapshot is read whole, and the ring's databases are checked, before anything of it is written.
final class ImportCommand {
    let options: ImportOptions
    let printer: Printer
    let printsJSON: Bool
    let loop: Loop
    let loader: KeyLoader
    var progress: ProgressLine = ProgressLine()
    /// Runs between the records of a snapshot, to keep a replication stream flowing.
    var upkeep: () throws(BackupError) -> Void = {}
    private let ring: RingServer

    static func run(_ options: ImportOptions, _ place: RingPlace, printer: Printer, printsJSON: Bool) throws(BackupError)
        -> ExitCode
    {
        let loop: Loop = try Loop.make()
        defer { loop.close() }
        let command: ImportCommand = ImportCommand(options, RingServer(place, on: loop), loop, printer, printsJSON)
        defer { command.end() }
        return try command.run()
    }

    private init(_ options: ImportOptions, _ ring: RingServer, _ loop: Loop, _ printer: Printer, _ printsJSON: Bool) {
        (self.options, self.ring, self.loop, self.printer, self.printsJSON) = (options, ring, loop, printer, printsJSON)
        let only: Int? = if case .server(let url) = options.source { url.database } else { nil }
        loader = KeyLoader(ring, DatabaseMap(options.moves, only: only), options) { printer.error($0) }
    }

    private func run() throws(BackupError) -> ExitCode {
        switch options.source {
        case .file(let path):
            let snapshot: FileSnapshot = try FileSnapshot(path: path)
            return try options.verifies ? verify(snapshot, tolerance: 0) : load(snapshot)
        case .server(let url):
            let source: SourceServer = try SourceServer(url, options, on: loop)
            if let warning = source.warning { printer.error(warning) }
            if options.verifies { return try verify(ScannedSnapshot(source: source), tolerance: source.hasExpireTime ? 0 : 20) }
            return try options.scans ? load(ScannedSnapshot(source: source)) : replicate(source)
        }
    }

    private func end() {
        progress.end()
        for node in ring.silentNodes where !options.verifies {
            printer.error(
                "\(node) stopped answering while it had writes. If it was only paused, it may apply them late: run IMPORT -verify"
            )
        }
    }

    /// Gives the records of the imported databases to `take`, and shows the progress.
    private func read(_ snapshot: any Snapshot, as step: String, _ take: (RDBRecord) throws(BackupError) -> Void)
        throws(BackupError)
    {
        var bytes: UInt64 = 0
        progress = ProgressLine(step)
        defer { progress.end() }
        try snapshot.forEach { record, part throws(BackupError) in
            try upkeep()
            if case .key(let key) = record {
                guard loader.databases.includes(key.database) else { return }
                if case .value(let value) = key.content { bytes += UInt64(key.name.count + value.byteCount) }
            }
            try take(record)
            progress.show(part, bytes: bytes)
        }
    }

    @discardableResult
    func load(_ snapshot: any Snapshot) throws(BackupError) -> ExitCode {
        var survey: Survey = Survey()
        try read(snapshot, as: "checking") { survey.add($0) }
        for line in survey.moduleLines { printer.error(line) }
        if options.isDryRun { return try describe(survey) }
        guard survey.unsupportedCount == 0 || options.skipsUnsupported else {
            for line in survey.unsupportedLines { printer.error(line) }
            throw .refused(
                "\(Amount.count(survey.unsupportedCount, "key")) cannot be imported, so nothing was written; -skip-unsupported imports the others"
            )
        }
        try loader.claim(survey.keyCounts.keys.sorted())
        try loader.setLibraries(survey.libraries)
        try read(snapshot, as: "importing") { record throws(BackupError) in
            if case .key(let key) = record { try loader.replace(key.keyName, with: key) }
        }
        try loader.send()
        say("imported", "imported \(survey.summary)") { Self.add(survey, to: &$0) }
        return .ok
    }

    private func describe(_ survey: Survey) throws(BackupError) -> ExitCode {
        var (databases, lines): (DatabaseMap, [String]) = (loader.databases, ["would import \(survey.summary)"])
        for (database, count) in survey.keyCounts.sorted(by: <) {
            let target: Int = try databases.use(database).target
            let present: Int = try ring.keyCount(in: target)
            lines.append(
                "database \(database): \(Amount.count(count, "key")) into database \(target)\(present > 0 ? ", which has \(Amount.count(present, "key"))" : "")"
            )
        }
        if survey.unsupportedCount > 0 {
            lines += ["cannot import \(Amount.count(survey.unsupportedCount, "key")):"] + survey.unsupportedLines
        }
        say("dry-run", lines.joined(separator: "\n")) { Self.add(survey, to: &$0) }
        return survey.unsupportedCount > 0 ? .keyNotFound : .ok
    }

    private func verify(_ snapshot: any Snapshot, tolerance: UInt64) throws(BackupError) -> ExitCode {
        var check: Verification = Verification(ring, on: loop, loader.databases, tolerance: tolerance) { [printer] in
            printer.error($0)
        }
        try read(snapshot, as: "comparing") { record throws(BackupError) in try check.add(record) }
        let named: Int? = if case .server(let url) = options.source { url.database } else { nil }
        try check.finish(alsoIn: options.moves.keys.sorted() + [named].compactMap { $0 })
        let result: String = check.differenceCount == 0 ? "no differences" : Amount.count(check.differenceCount, "difference")
        say("verified", "compared \(Amount.count(check.keyCount, "key")): \(result)") { object in
            object.add("keys", check.keyCount)
            object.add("differences", check.differenceCount)
        }
        return check.differenceCount == 0 ? .ok : .keyNotFound
    }

    private static func add(_ survey: Survey, to object: inout JSONObject) {
        object.add("keys", survey.keyCount)
        object.add("bytes", Int(clamping: survey.bytes))
        object.add("libraries", survey.libraries.count)
        object.add("unsupported", survey.unsupportedCount)
    }

    /// Prints the text, or with `-json` an object.
    func say(_ state: String, _ text: String, fields: (inout JSONObject) -> Void = { _ in }) {
        progress.end()
        guard printsJSON else { return printer.line(text) }
        var object: JSONObject = JSONObject()
        object.add("state", state)
        fields(&object)
        printer.line(object.closed)
    }
}

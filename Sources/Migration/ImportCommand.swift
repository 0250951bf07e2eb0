import TorcConsole
import TorcProtocol
import TorcRDB
import TorcRingAccess
import TorcUV

/// IMPORT: copies Redis's files or a running Redis into the ring (docs/getting-started/migration.md).
///
/// Invariant: a snapshot is read whole, and checked against the ring, before anything is deleted or written.
package final class ImportCommand {
    package let options: ImportOptions
    package let printer: Printer
    package let printsJSON: Bool
    let loop: Loop
    let loader: KeyLoader
    package var progress: ProgressLine = ProgressLine()
    /// Runs between the records of a snapshot, to keep a replication stream flowing.
    var upkeep: () throws(CLIError) -> Void = {}
    private let ring: RingServer
    private let place: RingPlace
    /// Nil with `-verify`, and once it has been applied.
    private var configuration: ConfigurationImport?
    private var loadedLibraries: [[UInt8]] = []
    private var audit: RingAudit?

    package static func run(_ options: ImportOptions, _ place: RingPlace, printer: Printer, printsJSON: Bool) throws(CLIError)
        -> ExitCode
    {
        let loop: Loop = try Loop.make()
        defer { loop.close() }
        let command: ImportCommand = ImportCommand(options, place, loop, printer, printsJSON)
        defer { command.end() }
        return try command.run()
    }

    private init(_ options: ImportOptions, _ place: RingPlace, _ loop: Loop, _ printer: Printer, _ printsJSON: Bool) {
        (self.options, self.place, self.loop, self.printer, self.printsJSON) = (options, place, loop, printer, printsJSON)
        ring = RingServer(place, on: loop)
        let only: Int? = if case .server(let url) = options.source { url.database } else { nil }
        loader = KeyLoader(ring, DatabaseMap(options.moves, only: only), options) { printer.error($0) }
    }

    private func run() throws(CLIError) -> ExitCode {
        var code: ExitCode = .ok
        switch options.source {
        case .file(let path):
            let files: SourceFiles = SourceFiles(acceptsPart: options.acceptsPart, report: printer.error)
            if options.verifies { return try verify(files.open(SourcePath(path)), tolerance: 0) }
            try readConfiguration(from: nil)
            if !options.skipsKeys { code = try load(files.open(SourcePath(path))) }
        case .server(let url):
            let source: SourceServer = try SourceServer(url, options, on: loop)
            if let warning = source.warning { printer.error(warning) }
            if options.verifies { return try verify(ScannedSnapshot(source: source), tolerance: source.hasExpireTime ? 0 : 20) }
            try readConfiguration(from: source)
            // At the end of -follow the application is already stopped, which is late for this news.
            if options.follows { configuration?.forecast.forEach(printer.error) }
            if !options.skipsKeys { code = try options.scans ? load(ScannedSnapshot(source: source)) : replicate(source) }
        }
        if options.isDryRun { return options.skipsKeys ? try describe(Survey()) : code }
        if code == .ok { try applyConfiguration() }
        return code
    }

    private func readConfiguration(from source: SourceServer?) throws(CLIError) {
        let found: ConfigurationImport = try ConfigurationImport(SourceConfiguration(options, server: source), options, place)
        if let first = found.obstacles.first, !options.skipsUnsupported, !options.isDryRun {
            found.obstacles.dropFirst().forEach(printer.error)
            throw .refused("\(first); -skip-unsupported imports the rest")
        }
        try Preflight.checkAdministration(options, on: ring)
        configuration = found
    }

    /// For the end of `-follow`: users and settings may have changed since its start.
    func applyLatestConfiguration(of source: SourceServer) throws(CLIError) {
        do throws(CLIError) { try readConfiguration(from: source) } catch {
            printer.error("users and settings are taken as they were at the start of the import: \(error.message)")
        }
        try applyConfiguration()
    }

    private func applyConfiguration() throws(CLIError) {
        guard let configuration = configuration.take() else { return }
        do throws(CLIError) { try configuration.apply() } catch {
            throw CLIError(
                message: "only users or settings are missing, and -no-keys adds them: \(error.message)", code: error.code)
        }
        if let summary = configuration.summary { say("configured", "imported \(summary)", fields: configuration.addFields) }
        configuration.warnings.forEach(printer.error)
        audit?.warnings { options.flushes && loader.databases.isUnusedTarget($0) }.forEach(printer.error)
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
    private func read(_ snapshot: any Snapshot, as step: String, _ take: (RDBRecord) throws(CLIError) -> Void)
        throws(CLIError)
    {
        var bytes: UInt64 = 0
        progress = ProgressLine(step)
        defer { progress.end() }
        try snapshot.forEach { record, part throws(CLIError) in
            try upkeep()
            if case .key(let key) = record {
                guard loader.databases.includes(key.database) else { return }
                if case .value(let value) = key.content { bytes += UInt64(key.name.count + value.byteCount) }
            }
            try take(record)
            progress.show(part, bytes: bytes)
        }
    }

    /// - Parameter onLoaded: runs before the user is told that the keys are imported.
    @discardableResult
    package func load(_ snapshot: any Snapshot, onLoaded: () -> Void = {}) throws(CLIError) -> ExitCode {
        var survey: Survey = Survey()
        try read(snapshot, as: "checking") { record throws(CLIError) in
            survey.add(record)
            if options.flushes, case .key(let key) = record, case .value(let value) = key.content, value.hasDuplicates {
                throw .refused("\(key.keyName) is corrupt: it has a duplicate element; nothing was changed")
            }
        }
        for line in survey.moduleLines { printer.error(line) }
        if let count = (snapshot as? FileSnapshot)?.protectedKeyCount, count > 0 {
            printer.error("\(Amount.count(count, "key")) will lose the protection from eviction, which Torc does not have")
        }
        try check(snapshot, survey)
        if options.isDryRun { return try describe(survey) }
        guard survey.unsupportedCount == 0 || options.skipsUnsupported else {
            for line in survey.unsupportedLines { printer.error(line) }
            throw .refused(
                "\(Amount.count(survey.unsupportedCount, "key")) cannot be imported, so nothing was written; -skip-unsupported imports the others"
            )
        }
        audit = audit ?? RingAudit(ring)
        try loader.claim(survey.keyCounts.keys.sorted())
        try loader.setLibraries(survey.libraries)
        loadedLibraries = survey.libraries
        try read(snapshot, as: "importing") { record throws(CLIError) in
            if case .key(let key) = record { try loader.replace(key.keyName, with: key) }
        }
        try loader.send()
        onLoaded()
        say("imported", "imported \(survey.summary)") { add(survey, to: &$0) }
        return .ok
    }

    private func check(_ snapshot: any Snapshot, _ survey: Survey) throws(CLIError) {
        var preflight: Preflight = try Preflight(ring, survey, loader.databases)
        try preflight.checkLibraries(replacing: loadedLibraries)
        for (text, evicts) in try preflight.exceededLimits(of: place.connect().settings()) {
            guard evicts || !options.flushes else { throw .refused("nothing was changed: \(text)") }
            printer.error("keys will be \(evicts ? "evicted" : "evicted or refused"): \(text)")
        }
        guard options.flushes, try !preflight.checkCommands() else { return }
        try read(snapshot, as: "checking permissions") { record throws(CLIError) in
            if case .key(let key) = record { try preflight.probe(key) }
        }
        try preflight.sendProbes()
    }

    private func describe(_ survey: Survey) throws(CLIError) -> ExitCode {
        var (databases, lines): (DatabaseMap, [String]) = (
            loader.databases, options.skipsKeys ? [] : ["would import \(survey.summary)"]
        )
        for (database, count) in survey.keyCounts.sorted(by: <) {
            let target: Int = try databases.use(database).target
            let present: Int = try ring.keyCount(in: target)
            let advice: String = options.flushes || options.merges ? "" : ": the import needs -flush or -merge"
            let remark: String = present > 0 ? ", which has \(Amount.count(present, "key"))\(advice)" : ""
            lines.append("database \(database): \(Amount.count(count, "key")) into database \(target)\(remark)")
        }
        if survey.unsupportedCount > 0 {
            lines += ["cannot import \(Amount.count(survey.unsupportedCount, "key")):"] + survey.unsupportedLines
        }
        if let summary = configuration?.summary { lines.append("would import \(summary)") }
        defer { configuration?.forecast.forEach(printer.error) }
        say("dry-run", lines.isEmpty ? "would import nothing" : lines.joined(separator: "\n")) { add(survey, to: &$0) }
        return survey.unsupportedCount > 0 || configuration?.obstacles.isEmpty == false ? .keyNotFound : .ok
    }

    private func verify(_ snapshot: any Snapshot, tolerance: UInt64) throws(CLIError) -> ExitCode {
        var check: Verification = Verification(ring, on: loop, loader.databases, tolerance: tolerance) { [printer] in
            printer.error($0)
        }
        try read(snapshot, as: "comparing") { record throws(CLIError) in try check.add(record) }
        let named: Int? = if case .server(let url) = options.source { url.database } else { nil }
        try check.finish(alsoIn: options.moves.keys.sorted() + [named].compactMap { $0 })
        let result: String = check.differenceCount == 0 ? "no differences" : Amount.count(check.differenceCount, "difference")
        say("verified", "compared \(Amount.count(check.keyCount, "key")): \(result)") { object in
            object.add("keys", check.keyCount)
            object.add("differences", check.differenceCount)
        }
        return check.differenceCount == 0 ? .ok : .keyNotFound
    }

    private func add(_ survey: Survey, to object: inout JSONObject) {
        object.add("keys", survey.keyCount)
        object.add("bytes", Int(clamping: survey.bytes))
        object.add("libraries", survey.libraries.count)
        object.add("unsupported", survey.unsupportedCount)
        configuration?.addFields(to: &object)
    }

    /// Prints the text, or with `-json` an object.
    package func say(_ state: String, _ text: String, fields: (inout JSONObject) -> Void = { _ in }) {
        progress.end()
        guard printsJSON else { return printer.line(text) }
        var object: JSONObject = JSONObject()
        object.add("state", state)
        fields(&object)
        printer.line(object.closed)
    }
}

import TorcBackupFiles
import TorcConsole
import TorcFlags
import TorcModel
import TorcProtocol

/// VERIFY: reads backups completely, as a restore does before it writes. It needs no ring.
package struct VerifyCommand: Equatable {
    /// A full backup and its incremental ones, or one folder.
    var paths: [String] = []
    package var keyFile: String = ""
    /// Only this state of an archive.
    package var time: RestoreTime?

    /// - Returns: nil if the help is wanted.
    package static func read(_ words: [[UInt8]]) throws(UsageError) -> VerifyCommand? {
        let flags: FlagSet<VerifyCommand> = FlagSet(
            program: "torc VERIFY", summary: "checks that backups can be restored", operands: "FILE [NEWER…]",
            flags: [
                .value("key-file", "FILE", \.keyFile, .text, "has the key of encrypted backups"),
                .value("at", "TIME", \.time, RestoreTime.kind, "FILE is an archive; checks only its state of that time"),
            ])
        guard case (var command, let paths)? = try flags.read(words, of: "VERIFY", into: VerifyCommand()) else { return nil }
        guard !paths.isEmpty, !paths.contains(""), paths.count(where: { $0 == "-" }) < 2 else {
            throw UsageError("VERIFY takes a backup and its incremental ones, or a folder; HELP VERIFY")
        }
        command.paths = paths
        return command
    }

    /// In a folder, a backup that fails does not end the check of the others.
    package func run(printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        let store: BackupStore = try BackupStore(keyFile: keyFile)
        if time != nil { return try verify(Archive(paths[0], in: store), printsJSON: printsJSON, printer) }
        var chains: [[String]] = [paths]
        if paths.count == 1, BackupStore.isFolder(paths[0]) {
            if let archive = archive(in: store) { return try verify(archive, printsJSON: printsJSON, printer) }
            chains = try BackupFolder.backups(in: paths[0], of: store).map { [$0.path] }
            guard !chains.isEmpty else { throw .refused("\(paths[0]) has no backup that BACKUP -keep wrote: name a file") }
        }
        var code: ExitCode = .ok
        for chain in chains {
            do throws(CLIError) {
                let summary: Summary = try Summary(of: BackupChain(chain, in: store))
                printer.line(printsJSON ? summary.json : Array(summary.text.utf8))
            } catch {
                // Nothing tells a prefix in S3 from the name of an object.
                if chain == paths, error.code == .usage, let archive = archive(in: store) {
                    return try verify(archive, printsJSON: printsJSON, printer)
                }
                printer.error(error.message)
                code = error.code
            }
        }
        return code
    }

    private func archive(in store: BackupStore) -> Archive? {
        (try? Archive(paths[0], in: store)).flatMap { $0.catalog.isEmpty ? nil : $0 }
    }

    private func verify(_ archive: Archive, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        var summary: Summary = try Summary(of: archive.state(at: time ?? .latest))
        var failure: CLIError?
        do throws(CLIError) { if time == nil { try archive.checkAllFiles() } } catch { failure = error }
        if case let count = archive.catalog.gapCount, count > 0, time == nil, failure == nil {
            failure = CLIError(
                message: "\(archive.folder) has \(Amount.count(count, "gap")) between these times", code: .keyNotFound)
        }
        (summary.windows, summary.isIntact) = (archive.catalog.windows.map(\.times), failure == nil)
        printer.line(printsJSON ? summary.json : Array(summary.text.utf8))
        if !printsJSON { printer.line("it can restore \(archive.availableTimes)") }
        if let failure { throw failure }
        return .ok
    }

    /// What a restore would bring, including the keys that have expired since.
    private struct Summary {
        let name: String
        let head: BackupHead
        var sum: BackupSum = BackupSum()
        var keyCount: Int = 0
        /// Nil unless it is of an archive.
        var windows: [ClosedRange<Timestamp>]?
        /// False if only this state is.
        var isIntact: Bool = true

        init(of saved: any SavedState) throws(CLIError) {
            (name, head) = (saved.name, saved.head)
            var (census, progress): (PageCensus, ProgressLine) = (PageCensus(), ProgressLine("counting"))
            defer { progress.end() }
            var (sum, keyCount): (BackupSum, Int) = (BackupSum(), 0)
            try saved.forEachEntry { item, slot throws(CLIError) in
                try KeyWriter.checkKind(of: item, in: slot)
                try census.add(item, in: slot, isWanted: true)
                sum.add(item)
                if Database(of: item.key, in: slot) != nil { keyCount += 1 }
            } progress: {
                progress.show($0, bytes: sum.bytes)
            }
            (self.sum, self.keyCount) = (sum, keyCount)
        }

        var text: String {
            "\(name) \(isIntact ? "is intact" : "has its latest state"): \(Amount.count(keyCount, "key")), \(Amount.bytes(sum.bytes)), as of \(head.time.rfc3339)"
        }

        var json: [UInt8] {
            var object: JSONObject = JSONObject()
            object.add("file", name)
            object.add("ring", head.ring)
            object.add("time", head.time.rfc3339)
            object.add("keys", keyCount)
            object.add("bytes", Int(clamping: sum.bytes))
            if let windows {
                object.addObjects("windows", windows) { window, object in
                    object.add("from", window.lowerBound.rfc3339)
                    object.add("through", window.upperBound.rfc3339)
                }
            }
            return object.closed
        }
    }
}

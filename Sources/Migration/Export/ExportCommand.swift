import TorcBackupFiles
import TorcBackups
import TorcConsole
import TorcFlags
import TorcModel
import TorcRDB
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// The arguments of EXPORT.
package struct ExportOptions: Equatable {
    package var path: String = ""
    var dialect: RDBFileWriter.Dialect = .redis
    var bytesPerSecond: Int = 0
    /// Set if the keys go to a running server.
    package var target: SourceURL?
    /// How to log in there.
    var login: ImportOptions = ImportOptions()
    package var follows: Bool = false
    package var flushes: Bool = false
    var merges: Bool = false

    /// - Returns: nil if the help is wanted.
    package static func read(_ words: [[UInt8]]) throws(UsageError) -> ExportOptions? {
        let set: FlagSet<ExportOptions> = FlagSet(
            program: "torc EXPORT", summary: "writes the ring to an RDB file", operands: "FILE",
            flags: [
                .value("for", "redis|redis7|valkey", \.dialect, .name, "which server is to load the file"),
                .value("rate", "BYTES", \.bytesPerSecond, .bytes, "in a second at most"),
                .toggle("follow", \.follows, "FILE is the URL of a server, which is kept up to date"),
                .toggle("flush", \.flushes, "first empties that server"),
                .toggle("merge", \.merges, "keeps that server's other keys"),
                .value("target-password-file", "FILE", \.login.passwordFile, .text, "has that server's password"),
                .value("sentinel-password-file", "FILE", \.login.sentinelPasswordFile, .text, "has its Sentinels' password"),
                .value("target-tls-ca", "FILE", \.login.caFile, .text, "the authorities to trust"),
            ])
        guard case (var options, let operands)? = try set.read(words, of: "EXPORT", into: ExportOptions()) else { return nil }
        guard operands.count == 1, !operands[0].isEmpty else { throw UsageError("EXPORT takes one file, or -; HELP EXPORT") }
        (options.path, options.target) = (operands[0], try SourceURL(operands[0]))
        guard options.target != nil || !options.follows && !options.flushes && !options.merges else {
            throw UsageError("-follow, -flush and -merge are for a running server: EXPORT redis://host:port -follow")
        }
        guard !options.flushes || !options.merges else { throw UsageError("-flush and -merge do not go together; HELP EXPORT") }
        guard options.target?.database == nil else { throw UsageError("the URL takes no database; torc -database N exports one") }
        return options
    }
}

/// EXPORT: writes the ring's keys and libraries to an RDB file, as they were at one `Cut`. For a user who may not read at a cut, each
/// key is as it was at some moment of the export.
///
/// Invariant: no key is written twice, since Redis refuses such a file.
package final class ExportCommand {
    private let options: ExportOptions
    private let place: RingPlace
    private let ring: RingServer
    private let spool: RDBSpool
    private var pace: Pace
    private var progress: ProgressLine = ProgressLine()

    /// - Parameter only: nil means all databases.
    package static func run(_ options: ExportOptions, _ place: RingPlace, only: Database?) throws(CLIError) -> TransferReport {
        let (loop, file): (Loop, BackupFile) = (try Loop.make(), try BackupFile.create(options.path))
        defer { loop.close() }
        do throws(CLIError) {
            return try ExportCommand(options, place, on: loop).write(
                only.map { [Int($0.number)] } ?? Array(0..<Database.count), to: file)
        } catch {
            file.discard()
            throw error
        }
    }

    private init(_ options: ExportOptions, _ place: RingPlace, on loop: Loop) throws(CLIError) {
        (self.options, self.place, ring) = (options, place, RingServer(place, on: loop))
        (spool, pace) = (try RDBSpool(for: options.dialect), Pace(bytesPerSecond: options.bytesPerSecond))
    }

    private func write(_ databases: [Int], to file: BackupFile) throws(CLIError) -> TransferReport {
        defer { progress.end() }
        let counts: [Int] = try databases.map(ring.keyCount)
        let libraries: [[UInt8]] = try ring.libraries()
        do throws(CLIError) {
            try addAtCut(databases, after: libraries)
        } catch {
            guard error.isDenied else { throw error }
            RingConfiguration.warn("the keys are not read at one moment, so stop the writes for an exact copy: \(error.message)")
            spool.begin(with: libraries)
            for (database, count) in zip(databases, counts) where count > 0 { try addByScan(database, of: counts.reduce(0, +)) }
        }
        let size: UInt64 = try spool.write(to: file)
        var text: String =
            Amount.count(spool.keyCount, "key")
            + (libraries.isEmpty ? "" : " and \(Amount.count(libraries.count, "library")) of functions")
        text += " in \(file.name) (\(Amount.bytes(size)))"
        if spool.hasCompactStreams {
            let release: String = options.dialect == .valkey ? "Valkey 9.1" : "Redis 8.8"
            text += "; a stream has a value of a length that needs \(release) or later (or export -for redis7)"
        } else if spool.hasFieldExpiries {
            let release: String = options.dialect == .valkey ? "Valkey 9 or later" : "Redis 7.4 or later (or export -for valkey)"
            text += "; hash fields expire, so it needs \(release)"
        }
        if spool.lastDatabase > 15 { text += "; start Redis with --databases \(spool.lastDatabase + 1)" }
        return TransferReport(
            text: text, entries: UInt64(spool.keyCount), bytes: size, fileBytes: size, isOnOutput: options.path == "-")
    }

    private func addAtCut(_ databases: [Int], after libraries: [[UInt8]]) throws(CLIError) {
        let wanted: Set<Int> = Set(databases)
        var time: Timestamp = BackupCommand.now
        let only: Slot? = databases.count == 1 ? Database(databases[0])?.slot : nil
        let indices: Range<Int> = only.map { $0.index..<$0.index + 1 } ?? 0..<Slot.count
        let reader: CutReader = CutReader(of: place, slots: indices, bytesPerSecond: options.bytesPerSecond) {
            [spool] piece throws(CLIError) in
            try spool.add(piece, at: time) { wanted.contains(Int($0.number)) }
        }
        try reader.read {
            time = reader.time
            spool.begin(with: libraries)
        }
    }

    private func addByScan(_ database: Int, of total: Int) throws(CLIError) {
        var seen: Set<SIMD2<Int>> = []
        try ring.scan(database) { page throws(CLIError) in
            for group in try ring.groups(
                of: page.filter { seen.insert(KeyName(database, $0).fingerprint).inserted }, in: database)
            {
                let before: Int = spool.recordBytes
                for case let key? in try ring.dump(group, in: database) { try spool.add(key, in: database) }
                pace.pass(max(0, spool.recordBytes - before))
                progress.show(min(1, Double(spool.keyCount) / Double(total)), bytes: UInt64(spool.recordBytes))
            }
        }
    }
}

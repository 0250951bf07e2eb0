import TorcFlags
import TorcModel
import TorcRDB
import TorcUV

/// The arguments of EXPORT.
struct ExportOptions: Equatable {
    var path: String = ""
    var dialect: RDBFileWriter.Dialect = .redis
    var bytesPerSecond: Int = 0

    /// - Returns: nil if the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> ExportOptions? {
        let set: FlagSet<ExportOptions> = FlagSet(
            program: "torc EXPORT", summary: "writes the ring to an RDB file", operands: "FILE",
            flags: [
                .value("for", "redis|valkey", \.dialect, .name, "which of them is to load hash fields that expire"),
                .value("rate", "BYTES", \.bytesPerSecond, .bytes, "in a second at most"),
            ])
        guard case (var options, let operands)? = try set.read(words, of: "EXPORT", into: ExportOptions()) else { return nil }
        guard operands.count == 1, !operands[0].isEmpty else { throw UsageError("EXPORT takes one file, or -; HELP EXPORT") }
        options.path = operands[0]
        return options
    }
}

/// EXPORT: writes the ring's keys and libraries to an RDB file. Each key is as it was at some moment of the export.
///
/// Invariant: no key is written twice, since Redis refuses such a file.
struct ExportCommand {
    private let options: ExportOptions
    private let ring: RingServer
    private let records: Spool
    private var writer: RDBFileWriter
    private var pace: Pace
    private var progress: ProgressLine = ProgressLine()
    private var keyCount: Int = 0

    /// - Parameter only: nil means all databases.
    static func run(_ options: ExportOptions, _ place: RingPlace, only: Database?) throws(CLIError) -> TransferReport {
        let (loop, file): (Loop, BackupFile) = (try Loop.make(), try BackupFile.create(options.path))
        defer { loop.close() }
        do throws(CLIError) {
            var command: ExportCommand = ExportCommand(
                options: options, ring: RingServer(place, on: loop), records: try Spool(),
                writer: RDBFileWriter(for: options.dialect),
                pace: Pace(bytesPerSecond: options.bytesPerSecond))
            return try command.write(only.map { [Int($0.number)] } ?? Array(0..<Database.count), to: file)
        } catch {
            file.discard()
            throw error
        }
    }

    private init(options: ExportOptions, ring: RingServer, records: Spool, writer: RDBFileWriter, pace: Pace) {
        (self.options, self.ring, self.records, self.writer, self.pace) = (options, ring, records, writer, pace)
    }

    private mutating func write(_ databases: [Int], to file: BackupFile) throws(CLIError) -> TransferReport {
        defer { progress.end() }
        let counts: [Int] = try databases.map(ring.keyCount)
        let libraries: [[UInt8]] = try ring.libraries()
        for text in libraries { writer.add(library: text) }
        spoolRecords()
        let filled: [Int] = zip(databases, counts).filter { $1 > 0 }.map(\.0)
        for database in filled { try add(database, of: counts.reduce(0, +)) }
        let size: UInt64 = try assemble(in: file)
        var text: String =
            Amount.count(keyCount, "key")
            + (libraries.isEmpty ? "" : " and \(Amount.count(libraries.count, "library")) of functions")
        text += " in \(file.name) (\(Amount.bytes(size)))"
        if writer.hasFieldExpiries {
            text +=
                options.dialect == .redis
                ? "; hash fields expire, so it needs Redis 7.4 or later (or export -for valkey)"
                : "; hash fields expire, so it needs Valkey 9 or later"
        }
        if let last = filled.last, last > 15 { text += "; start Redis with --databases \(last + 1)" }
        return TransferReport(
            text: text, entries: UInt64(keyCount), bytes: size, fileBytes: size, isOnOutput: options.path == "-")
    }

    private mutating func add(_ database: Int, of total: Int) throws(CLIError) {
        var seen: Set<SIMD2<Int>> = []
        try ring.scan(database) { page throws(CLIError) in
            for group in try ring.groups(
                of: page.filter { seen.insert(KeyName(database, $0).fingerprint).inserted }, in: database)
            {
                for case let key? in try ring.dump(group, in: database) { try add(key, in: database) }
                spoolRecords()
                try records.check()
                progress.show(min(1, Double(keyCount) / Double(total)), bytes: UInt64(records.count))
            }
        }
    }

    private mutating func add(_ key: DumpedKey, in database: Int) throws(CLIError) {
        do throws(RDBError) {
            try writer.add(key: key.name, in: database, expiry: key.expiry, payload: key.payload)
            keyCount += 1
        } catch {
            throw .refused("\(KeyName(database, key.name)) cannot be exported: \(error.words)")
        }
    }

    private mutating func spoolRecords() {
        let bytes: [UInt8] = writer.takeRecords()
        bytes.withUnsafeBytes(records.append)
        pace.pass(bytes.count)
    }

    /// - Returns: the size of the file.
    private func assemble(in file: BackupFile) throws(CLIError) -> UInt64 {
        var (trailer, piece): (RDBFileWriter.Trailer, [UInt8]) = (RDBFileWriter.Trailer(), writer.header)
        let size: Int = piece.count + records.count + trailer.bytes.count
        while !piece.isEmpty {
            trailer.add(piece)
            try file.write(piece)
            piece = try records.take(atMost: 1 << 20)
        }
        try file.write(trailer.bytes)
        try file.finish()
        return UInt64(size)
    }
}

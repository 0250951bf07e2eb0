import TorcBackupFiles
import TorcConsole
import TorcRDB
import TorcSnapshot

/// The RDB data at the start of a file. Only its largest value has to fit in memory.
final class FileSnapshot: Snapshot {
    /// In bytes, with the checksum.
    private(set) var length: Int
    /// Is called after each piece of the checksum pass.
    var onWindow: () -> Void = {}
    private let file: MappedFile
    private var isVerified: Bool = false
    /// The reader of the latest complete pass.
    private var finished: RDBFileReader?

    /// As `RDBFileReader.streamDatabase`, after `forEach`.
    var streamDatabase: Int { finished?.streamDatabase ?? 0 }

    /// As `RDBFileReader.protectedKeyCount`, after `forEach`.
    var protectedKeyCount: Int { finished?.protectedKeyCount ?? 0 }

    var isAOFBase: Bool {
        var reader: RDBFileReader? = try? makeReader()
        _ = try? reader?.next()
        return reader?.isAOFBase == true
    }

    /// Exactly the first `count` bytes of a file.
    init(_ file: BackupFile, count: Int, named name: String) throws(CLIError) {
        (self.file, length) = (try MappedFile(file, count: count, named: name), count)
    }

    /// Other bytes may follow the RDB data.
    /// - Returns: nil if the file does not start with any.
    init?(atStartOf file: MappedFile) throws(CLIError) {
        guard file.bytes.starts(with: "REDIS".utf8) || file.bytes.starts(with: "VALKEY".utf8) else { return nil }
        (self.file, length) = (file, file.bytes.count)
        // A matching checksum at the end of the file saves the search for the end.
        isVerified = (try? verifyChecksum()) == true
        if !isVerified { length = try scan { _, _ in } }
    }

    func forEach(_ take: (RDBRecord, Double) throws(CLIError) -> Void) throws(CLIError) {
        try forEachWithOffset { record, offset throws(CLIError) in try take(record, Double(offset) / Double(length)) }
    }

    func forEachWithOffset(_ take: (RDBRecord, Int) throws(CLIError) -> Void) throws(CLIError) {
        if !isVerified { _ = try verifyChecksum() }
        isVerified = true
        guard try scan(take) == length else {
            throw .refused("\(file.name) holds several snapshots: import them one by one with -merge")
        }
    }

    /// Reads a key again, after `forEachWithOffset`. The result's database is undefined.
    func key(at offset: Int) -> RDBKey? {
        var reader: RDBFileReader? = finished
        reader?.seek(to: offset)
        guard case .key(let key)? = try? reader?.next() else { return nil }
        return key
    }

    /// - Returns: where the RDB data ends.
    private func scan(_ take: (RDBRecord, Int) throws(CLIError) -> Void) throws(CLIError) -> Int {
        var (reader, released): (RDBFileReader, Int) = (try makeReader(), 0)
        while case let offset = reader.offset, let record = try next(from: &reader) {
            try take(record, offset)
            if reader.offset - released > MappedFile.windowBytes {
                released = reader.offset
                file.release(through: released)
            }
        }
        finished = reader
        return reader.offset
    }

    private func makeReader() throws(CLIError) -> RDBFileReader {
        let bytes: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: file.bytes[..<length])
        do throws(RDBError) { return try RDBFileReader(bytes, valueBytesMax: DumpedKey.memoryMax) } catch { throw failure(error) }
    }

    private func verifyChecksum() throws(CLIError) -> Bool {
        let reader: RDBFileReader = try makeReader()
        do throws(RDBError) {
            return try reader.verifyChecksum(inPiecesOf: MappedFile.windowBytes) { offset in
                file.release(through: offset)
                onWindow()
            }
        } catch {
            throw failure(error)
        }
    }

    private func failure(_ error: RDBError) -> CLIError {
        .refused("\(file.name) cannot be imported: \(error.words); make a new one with SAVE or redis-cli --rdb")
    }

    private func next(from reader: inout RDBFileReader) throws(CLIError) -> RDBRecord? {
        do throws(RDBError) {
            return try reader.next()
        } catch {
            let place: String = reader.currentKey.map { "\(KeyName(reader.database, $0))" } ?? "byte \(reader.offset)"
            let advice: String =
                if case .damaged = error { "make a new one with SAVE or redis-cli --rdb" } else {
                    "import from the running server with -scan -skip-unsupported, which leaves out only such keys"
                }
            throw .refused("\(file.name) cannot be read past \(place): \(error.words); \(advice)")
        }
    }
}

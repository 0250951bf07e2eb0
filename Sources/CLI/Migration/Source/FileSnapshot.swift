import Glibc
import TorcRDB

/// An RDB file, mapped into memory. Pages that have been read are given back, so only the largest value has to fit.
final class FileSnapshot: Snapshot {
    private static let windowBytes: Int = 16 << 20

    /// As `RDBFileReader.streamDatabase`, after `forEach`.
    private(set) var streamDatabase: Int = 0
    private let name: String
    private let bytes: UnsafeRawBufferPointer

    /// - Parameter path: `-` is the standard input.
    convenience init(path: String) throws(BackupError) {
        let file: BackupFile = try BackupFile.read(path, twice: true)
        var status: stat = stat()
        guard fstat(file.descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
            throw .refused("\(path) is not a regular file: name an RDB file, or pipe one to -")
        }
        try self.init(file, count: Int(status.st_size), named: file.name)
    }

    /// The first `count` bytes of a file.
    init(_ file: BackupFile, count: Int, named name: String) throws(BackupError) {
        guard count > 0 else { throw .refused("\(name) is empty") }
        guard let start = mmap(nil, count, PROT_READ, MAP_SHARED, file.descriptor, 0), start != MAP_FAILED else {
            throw BackupFile.failure("cannot read \(name)")
        }
        (self.name, bytes) = (name, UnsafeRawBufferPointer(start: start, count: count))
    }

    deinit { munmap(UnsafeMutableRawPointer(mutating: bytes.baseAddress), bytes.count) }

    func forEach(_ take: (RDBRecord, Double) throws(BackupError) -> Void) throws(BackupError) {
        var (reader, released): (RDBFileReader, Int) = (try makeReader(), 0)
        while let record = try next(from: &reader) {
            try take(record, Double(reader.offset) / Double(bytes.count))
            if reader.offset - released > Self.windowBytes {
                released = reader.offset
                release(through: released)
            }
        }
        streamDatabase = reader.streamDatabase ?? 0
    }

    private func makeReader() throws(BackupError) -> RDBFileReader {
        do throws(RDBError) {
            let reader: RDBFileReader = try RDBFileReader(bytes, valueBytesMax: DumpedKey.memoryMax)
            try reader.verifyChecksum(inPiecesOf: Self.windowBytes, release(through:))
            return reader
        } catch {
            throw .refused("\(name) cannot be imported: \(error.words); make a new one with SAVE or redis-cli --rdb")
        }
    }

    private func next(from reader: inout RDBFileReader) throws(BackupError) -> RDBRecord? {
        do throws(RDBError) {
            return try reader.next()
        } catch {
            let place: String = reader.currentKey.map { "\(KeyName(reader.database, $0))" } ?? "byte \(reader.offset)"
            throw .refused("\(name) cannot be read past \(place): \(error.words)")
        }
    }

    private func release(through offset: Int) {
        madvise(UnsafeMutableRawPointer(mutating: bytes.baseAddress), offset, MADV_DONTNEED)
    }
}

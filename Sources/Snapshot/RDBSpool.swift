import TorcBase
import TorcConsole
import TorcModel
import TorcRDB

/// An RDB file in the making. Its records wait in a temporary file, since its header is known only at the end.
///
/// Its calls block on the disk. One thread at a time may use it.
package final class RDBSpool: @unchecked Sendable {
    private static let unspooledBytesMax: Int = 256 << 10
    private static let partBytes: Int = 1 << 20

    package private(set) var keyCount: Int = 0
    package private(set) var lastDatabase: Int = 0
    private let dialect: RDBFileWriter.Dialect
    private let records: Spool
    private let image: SlotImage
    private var writer: RDBFileWriter
    private var unspooledBytes: Int = 0
    /// Nil until the header has been taken.
    private var trailer: RDBFileWriter.Trailer?
    private var isTaken: Bool = false

    /// - Parameter folder: for the temporary files; nil for the usual one.
    package init(for dialect: RDBFileWriter.Dialect, in folder: String? = nil) throws(CLIError) {
        (self.dialect, writer) = (dialect, RDBFileWriter(for: dialect))
        (records, image) = (try Spool(in: folder), try SlotImage(in: folder))
    }

    package var hasFieldExpiries: Bool { writer.hasFieldExpiries }
    package var hasCompactStreams: Bool { writer.hasCompactStreams }
    package var recordBytes: Int { records.count + unspooledBytes }

    /// Drops what was added before.
    package func begin(with libraries: [[UInt8]]) {
        records.skip(records.count)
        image.clear()
        (writer, keyCount, lastDatabase) = (RDBFileWriter(for: dialect), 0, 0)
        for text in libraries { writer.add(library: text) }
    }

    package func add(_ key: DumpedKey, in database: Int) throws(CLIError) {
        do throws(RDBError) { try writer.add(key: key.name, in: database, expiry: key.expiry, payload: key.payload) } catch {
            throw .corrupt(KeyName(database, key.name))
        }
        (keyCount, lastDatabase) = (keyCount + 1, max(lastDatabase, database))
        unspooledBytes += key.name.count + key.payload.count
        if unspooledBytes >= Self.unspooledBytesMax { try spoolRecords() }
    }

    /// Adds the keys of a page at a cut, except those that have expired by `time`. Large values follow with the slot's last page.
    package func add(_ page: SlotPiece, at time: Timestamp, where isWanted: (Database) -> Bool = { _ in true }) throws(CLIError) {
        try image.add(page, at: time, where: isWanted) { key, database throws(CLIError) in try add(key, in: Int(database.number))
        }
    }

    private func spoolRecords() throws(CLIError) {
        writer.takeRecords().withUnsafeBytes(records.append)
        unspooledBytes = 0
        try records.check()
    }

    /// The next bytes of the finished file; empty after its end.
    package func takePart() throws(CLIError) -> [UInt8] {
        guard !isTaken else { return [] }
        try spoolRecords()
        let part: [UInt8] = trailer == nil ? writer.header : try records.take(atMost: Self.partBytes)
        var sum: RDBFileWriter.Trailer = trailer ?? RDBFileWriter.Trailer()
        sum.add(part)
        (trailer, isTaken) = (sum, part.isEmpty)
        return isTaken ? sum.bytes : part
    }

    /// - Returns: the size of the file.
    @discardableResult
    package func write(to file: BackupFile) throws(CLIError) -> UInt64 {
        var size: Int = 0
        while case let part = try takePart(), !part.isEmpty {
            try file.write(part)
            size += part.count
        }
        try file.finish()
        return UInt64(size)
    }
}

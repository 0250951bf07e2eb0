import TorcBase
import TorcModel
import TorcStore

/// A start: opens RocksDB, fills the table from it, and does the rest of the log again.
///
/// A large database is left to `TableLoader`, so that the node serves as soon as the log is replayed.
///
/// Where the two may not fit into memory together, the log goes to RocksDB first instead. The table then gets only entries that may
/// leave it, and the expiry index is built from final ones.
struct DiskOpening {
    /// What an entry may take in the table beyond its key and its record.
    private static let overheadBytes: Int = 48

    let database: RocksDatabase
    let log: Log
    let table = Table()
    let expiries: ExpiryIndex
    /// The last batch of the log.
    let last: UInt64
    /// The last batch that all of the database has; the rest is in the table, and the database gets it from the log.
    let stored: UInt64
    let redo: LogRedo

    init(
        path: String, mustExist: Bool, policy: SyncPolicy, tuning: DiskTuning, wake: @escaping @Sendable () -> Void
    ) throws(StoreError) {
        do throws(FileSystem.Failure) {
            try FileSystem.makeFolder(path)
        } catch {
            throw StorageFailure.system(error).error(log: path, database: path)
        }
        let database: RocksDatabase = try RocksDatabase.open(at: "\(path)/db", mustExist: mustExist, tuning: tuning.rocks)
        self.database = database
        expiries = ExpiryIndex(ExpiryDatabase(beside: database, tuning: tuning, wake: wake))
        var opened: Log?
        do throws(StoreError) {
            let format = try database.checkFormat()
            let (least, greatest) = try DatabaseWriter.positions(of: database)
            let folder = "\(path)/log"
            var recovery = LogRecovery(
                folder: folder, mustExist: mustExist && format >= DiskStore.formatOfFirstLog, stored: least, storedMax: greatest)
            var redo: LogRedo?
            if Self.surelyFits(database, logIn: folder, into: Self.roomBytes(tuning) - table.bytes) {
                if Self.mayLoadLater(database, tuning) {
                    table.beginLoading()
                    redo = try LogRedo(table, latestVersions: Array(repeating: .zero, count: Slot.count), over: database)
                } else {
                    redo = try Self.fill(table, expiries, from: database, batch: least, tuning)
                }
                recovery.replay = redo?.replay
            }
            do throws(StorageFailure) {
                (log, last) = try Self.recover(recovery, &redo, policy, tuning)
            } catch {
                throw error.error(log: folder, database: database.path)
            }
            opened = log
            if format < DiskStore.format {
                do throws(RocksError) { try FormatUpgrade(database: database).run(from: format) } catch {
                    throw .cannotOpen(error, at: database.path)
                }
            }
            if let redo {
                (self.redo, stored) = (redo, least)
            } else {
                try Self.writeBack(log, behind: least, through: last, to: database, tuning)
                (self.redo, stored) = (try Self.fill(table, expiries, from: database, batch: last, tuning), last)
            }
        } catch {
            expiries.close()
            opened?.close()
            database.close()
            throw error
        }
    }

    /// Leaving begins where the table is full.
    private static func roomBytes(_ tuning: DiskTuning) -> Int { tuning.memoryBytesMax / 8 * 7 }

    /// Without stored tallies, the node has to count all records before it serves.
    private static func mayLoadLater(_ database: RocksDatabase, _ tuning: DiskTuning) -> Bool {
        database.totals(of: .data).count >= tuning.laterLoadedEntriesMin
            && (try? database.keys(.meta, from: StorageKey.tallies.from, to: StorageKey.tallies.to, countMax: 1))?.isEmpty
                == false
    }

    /// Judges by the sizes of the files. An entry takes at most twice as much in the table as in the log.
    private static func surelyFits(_ database: RocksDatabase, logIn folder: String, into room: Int) -> Bool {
        let (count, bytes): (Int, Int) = database.totals(of: .data)
        let logBytes: Int = LogSegment.firsts(of: FileSystem.names(in: folder)).reduce(0) {
            $0 + (FileSystem.size(of: "\(folder)/\(LogSegment.name(first: $1))") ?? 0)
        }
        return bytes + count * overheadBytes + 2 * logBytes < room
    }

    private static func writeBack(
        _ log: Log, behind stored: UInt64, through last: UInt64, to database: RocksDatabase, _ tuning: DiskTuning
    ) throws(StoreError) {
        guard stored < last else { return }
        var tail: LogTail = LogTail(log, behind: stored, pieceBytes: tuning.tailPieceBytes)
        var writer: DatabaseWriter = DatabaseWriter(database, behind: stored, replayTo: last, tuning: tuning)
        do throws(StorageFailure) {
            while tail.last < last {
                try tail.read(upTo: last, for: writer.replay) { sequence, bytes, range throws(StorageFailure) in
                    _ = try writer.take(sequence, bytes, range)
                    guard writer.isFull else { return true }
                    try writer.write()
                    tuning.onStep?(.writtenBack)
                    return true
                }
            }
            try writer.write()
            try writer.flush()
        } catch {
            throw error.error(log: log.folder, database: database.path)
        }
        log.removeSegments(through: last, keepsSpares: false)
    }

    private static func recover(
        _ recovery: LogRecovery, _ redo: inout LogRedo?, _ policy: SyncPolicy, _ tuning: DiskTuning
    ) throws(StorageFailure) -> (Log, UInt64) {
        do throws(FileSystem.Failure) { try FileSystem.makeFolder(recovery.folder) } catch { throw .system(error) }
        let found = try recovery.run { sequence, bytes, range throws(StorageFailure) in
            try redo?.redo(sequence, bytes, range)
        }
        do throws(FileSystem.Failure) {
            // What is there counts as synced from now on, and the database gets it.
            try LogRenewal(folder: recovery.folder, synced: found.synced).run(found.firsts)
            let log = try Log(
                folder: recovery.folder, last: found.last, firsts: found.firsts, isWrittenBySync: policy == .always,
                tuning: tuning)
            return (log, found.last)
        } catch {
            throw .system(error)
        }
    }

    /// Puts what there is room for into the table, and the expiries of the rest into the index.
    private static func fill(
        _ table: Table, _ expiries: ExpiryIndex, from database: RocksDatabase, batch: UInt64, _ tuning: DiskTuning
    ) throws(StoreError) -> LogRedo {
        var latest = [Version](repeating: .zero, count: Slot.count)
        let roomBytes: Int = roomBytes(tuning)
        let records = ReadAhead(database, .data, to: StorageKey.position)
        try records.forEach { rawKey, record throws(StoreError) in
            guard let (slot, view) = try StorageRecord.entry(rawKey, record, in: database.path) else { return }
            latest[slot.index] = max(latest[slot.index], view.version)
            guard table.bytes >= roomBytes else { return table.put(view, in: slot, batch: batch) }
            table.setPartial(slot)
            guard let expiry = view.expiry else { return }
            expiries.waitForRoom()
            expiries.add(expiry, of: view.key, in: slot)
        }
        if let failure = expiries.failure { throw failure }
        return try LogRedo(table, latestVersions: latest, over: database)
    }
}

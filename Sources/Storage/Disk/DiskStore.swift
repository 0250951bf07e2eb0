import TorcBase
import TorcModel
import TorcStore

/// The store of `-storage rocksdb` (docs/design/storage.md), three layers deep: a table in memory answers, a log makes
/// durable, and RocksDB is where the data lives.
///
/// A change goes into the table at once and into the open batch. `commit` appends the batch to the log on the loop
/// thread, without a sync. One sync covers all batches that wait, and with `always` it also writes them. It is either a direct write
/// (`DirectSync`), or done by the sync thread, which then calls `wake`. The write-back thread brings the log to RocksDB. At a start the
/// table gets what RocksDB has, and the rest of the log.
///
/// Where the table has all of a slot no read asks the disk, for what is not there either. Beyond `memoryBytesMax` entries leave
/// the table that are in the database and were not looked at lately; a look-up of one asks the database: on another thread
/// where it is foreseen (`DiskStore+Preparing`) or can wait (`DiskStore+Cold`), else on the loop thread.
/// Invariant: of each key the table has what was last done to it, or the database has that, and then the table has nothing of it
/// or the same; in a slot of which anything has left, a removal stays in the table until the database knows it.
package final class DiskStore: Store {
    /// Of the database: what this version writes. Format 3 had no log beside it, format 4 no digests of large values, format 5 no names
    /// longer than keys, format 6 no spaces and no replies of procedures, format 7 no locks and no users,
    /// format 8 a record for each remembered request (`FormatUpgrade`), format 9 no keys above 4 KiB or values above 16 MiB,
    /// format 11 no patches and no references to log entries, format 13 no paged strings and no padding in the log,
    /// format 14 no shared log entries and no tallies of slots, format 15 no compact changes and no request ids by reference,
    /// format 16 no votes.
    static let format: UInt32 = 18
    static let formatOfFirstLog: UInt32 = 4
    static let oldestFormat: UInt32 = 3

    /// Buckets that are looked at for what may leave the table with each batch, and one more for so many of its bytes.
    private static let bucketsPerBatch = 2_048
    private static let batchBytesPerBucket: Int = 16
    /// About a millisecond; also what a tick looks at.
    private static let bucketsMax: Int = 32_768

    /// Once entries have left the table, RocksDB's cache gets one part of so many of the memory: without indexes and filters at
    /// hand a look-up reads some blocks of every level.
    private static let cacheShare = 16

    let path: String
    let database: RocksDatabase
    let table: Table
    var batch = LogBatch()
    var segmentEntries: SegmentEntries = SegmentEntries()
    /// True while the changes are those of a log entry.
    var isApplying: Bool = false
    /// `LogEntry.patchedBytes` of the entries that the open batch applies.
    var patchedBytes: Int = 0
    /// The number of the open batch.
    private(set) var sequence: UInt64
    package let memoryBytesMax: Int
    /// What is left of that for the table at the moment.
    private var tableBytesMax: Int
    /// What RocksDB's cache has got of it; nil: no entry has left the table yet.
    private var cacheBytes: Int?
    let copyBehindBytesMax: Int
    let admittedBytesMax: Int
    private let workers: Workers = Workers(count: LookUps.threads)
    /// Batches wait for the look-ups of their writes, but not for those of reads.
    let writeLookUps: LookUps
    let readLookUps: LookUps
    let expiries: ExpiryIndex
    let stretches: Stretches
    /// Nil unless the table is still being filled.
    var loader: TableLoader?
    /// Of the batch that was closed last.
    private(set) var lastTicket: Ticket = 0
    private let log: Log
    let thread: SyncThread
    private let times: SyncTimes
    /// Nil if every sync needs the thread.
    package let directSync: DirectSync?
    let writeBack: WriteBack
    private let tidier: Tidier
    private let room: DiskRoom
    let gauges: DiskGauges
    let wake: @Sendable () -> Void
    private(set) var isOpen = true
    /// What the start found in the log; nil once something has changed.
    private(set) var redone: LogRedo?

    package let isPersistent = true
    /// Bytes that have come to the log.
    private(set) var logBytes = 0
    /// The same as `WriteBack` counts them.
    private var notedBytes: Int = 0
    /// Keys that were asked of the database on the loop thread.
    var loopLookUps: UInt64 = 0

    /// The store of a node's data folder.
    /// - Parameters:
    ///   - memoryBytesMax: what the table may take; 0: no limit.
    ///   - openTablesMax: files of RocksDB that may be open at a time.
    ///   - syncsDirectly: true if the caller will drive `directSync`.
    ///   - wake: called when `durable` has grown later than in `commit`, when something was fetched, and when `failure`
    ///     is set; mostly on another thread, and never after `close`.
    package convenience init(
        in folder: DataFolder, policy: SyncPolicy, memoryBytesMax: Int = 0, openTablesMax: Int = 256, syncsDirectly: Bool = false,
        wake: @escaping @Sendable () -> Void
    ) throws(StoreError) {
        var tuning = DiskTuning(diskBytes: FileSystem.space(folder.path)?.total ?? .max)
        if memoryBytesMax > 0 { tuning.limitMemory(to: memoryBytesMax) }
        tuning.allowsDirectWrites = syncsDirectly
        tuning.rocks.openFilesMax = Int32(clamping: openTablesMax)
        try self.init(path: folder.path, mustExist: folder.ring != nil, policy: policy, tuning: tuning, wake: wake)
    }

    /// - Parameters:
    ///   - path: the folder in which `db` and `log` lie.
    ///   - mustExist: whether a missing database is an error, for it was there before.
    init(
        path: String, mustExist: Bool = false, policy: SyncPolicy, tuning: DiskTuning = DiskTuning(),
        wake: @escaping @Sendable () -> Void
    ) throws(StoreError) {
        let began: ContinuousClock.Instant = .now
        let opening = try DiskOpening(path: path, mustExist: mustExist, policy: policy, tuning: tuning, wake: wake)
        let (database, log) = (opening.database, opening.log)
        let times = SyncTimes()
        let thread = SyncThread(
            policy: policy, room: tuning.behindBytesMax, sync: { times.measure { Self.sync(log) } },
            canWriteDirectly: { log.canWriteDirectly }, wake: wake)
        let room = DiskRoom(path: path)
        let tidier = Tidier(tuning.rocks.tidying) { removals in
            (try? database.tidy(removals: removals, isUrgent: room.isShort, fits: room.fits)) ?? true
        }
        let gauges: DiskGauges = DiskGauges(database, logFolder: log.folder)
        let writeBack = WriteBack(
            log, stored: opening.stored, last: opening.last, bytes: opening.redo.bytes, room: room, gauges: gauges, tuning: tuning
        )
        self.path = path
        self.database = database
        self.log = log
        self.thread = thread
        self.times = times
        directSync = DirectSync(log, thread, times)
        self.tidier = tidier
        self.room = room
        self.gauges = gauges
        self.writeBack = writeBack
        self.wake = wake
        table = opening.table
        redone = opening.redo
        sequence = opening.last + 1
        memoryBytesMax = tuning.memoryBytesMax
        tableBytesMax = tuning.memoryBytesMax
        copyBehindBytesMax = tuning.copyBehindBytesMax
        admittedBytesMax = tuning.behindBytesMax / 4 * 3
        writeLookUps = LookUps(database, on: workers, tuning: tuning, stopsWhenFull: false, wake: wake)
        readLookUps = LookUps(database, on: workers, tuning: tuning, stopsWhenFull: true, wake: wake)
        expiries = opening.expiries
        stretches = Stretches(database, tuning: tuning, wake: wake)
        do throws(StoreError) {
            if table.isLoading { loader = try TableLoader(table, from: database, stored: opening.stored, wake: wake) }
        } catch {
            abandon()
            throw error
        }
        if let error = thread.start() {
            abandon()
            throw error
        }
        // The rest of a start, up to the election of leaders, takes about as long as the opening did, and needs the processors.
        let error = writeBack.start(
            database, after: opening.redo.bytes > tuning.writeBackBytes ? min(.now - began, .seconds(10)) : .zero,
            noteRemovals: { tidier.note(removals: $0, isUrgent: room.isShort) },
            onRead: { thread.makeRoom(to: $0 + tuning.behindBytesMax) },
            onFailure: { failure in
                if thread.fail(failure.error(log: log.folder, database: database.path)) { wake() }
            })
        if let error {
            thread.stop()
            abandon()
            throw error
        }
        tidier.start()
    }

    deinit { close() }

    private func abandon() {
        isOpen = false
        loader.take()?.stop()
        expiries.close()
        log.close()
        database.close()
    }

    private static func sync(_ log: Log) -> StoreError? {
        do throws(FileSystem.Failure) {
            try log.sync()
            return nil
        } catch {
            return StorageFailure.system(error).error(log: log.folder, database: "")
        }
    }

    /// Syncs what is committed, whatever the policy says, writes it back and closes the files; `failure` tells whether
    /// that went well. An open batch is dropped. Nothing can be read or made durable afterwards.
    package func close() {
        guard isOpen else { return }
        thread.stop()
        workers.stop()
        writeLookUps.removeAll()
        readLookUps.removeAll()
        stretches.stop()
        database.stopTidying()
        tidier.stop()
        writeBack.stop(isWhole: thread.failure == nil)
        abandon()
    }

    package var shortage: Shortage? {
        guard room.isShort else { return nil }
        return room.isNearlyFull ? .endOfDisk : .disk
    }

    package var durable: Ticket {
        guard table.hasOverflowed, let awaited = writeLookUps.awaited else { return thread.durable }
        return min(thread.durable, awaited - 1)
    }

    /// How long syncs of the log took.
    package var syncTimes: DurationHistogram { times.latest }
    package var position: UInt64 { log.ends.synced }
    package var failure: StoreError? { thread.failure }

    package func onTick() {
        table.tidy()
        if isOpen {
            _ = takeFetched()
            makeRoom(bucketsMax: Self.bucketsMax)
            expiries.onTick()
            if case let padding = log.takePaddingBytes(), padding > 0 { notedBytes = writeBack.note(bytes: padding) }
            if let error = expiries.failure, thread.fail(error) { wake() }
        }
        stretches.onTick()
        thread.awaitAll()
    }

    package var hasDeferredWork: Bool { loader != nil || !table.isTidy || table.bytes > tableBytesMax - (cacheBytes ?? 0) }

    package func commit(mustSync: Bool) -> Ticket { commit(mustSync: mustSync, isAwaited: true) }

    package func commitUnawaited() -> Ticket { commit(mustSync: false, isAwaited: false) }

    /// After a failure nothing is written; the changes stay in the table, so that reads still see them.
    private func commit(mustSync: Bool, isAwaited: Bool) -> Ticket {
        guard isOpen, thread.failure == nil else {
            batch.removeAll()
            return thread.close(hasChanges: true, mustSync: true)
        }
        let hasChanges = !batch.isEmpty
        let bytes: Int = batch.count + Swift.exchange(&patchedBytes, with: 0)
        if hasChanges {
            do throws(StorageFailure) {
                logBytes += batch.count
                try log.append(&batch)
                sequence += 1
                if log.isSegmentFull { segmentEntries = SegmentEntries() }
                notedBytes = writeBack.note(bytes: bytes + log.takePaddingBytes())
            } catch {
                batch.removeAll()
                if thread.fail(error.error(log: log.folder, database: database.path)) { wake() }
            }
            redone = nil
        }
        if table.hasOverflowed {
            writeBack.forbidPauses()
            beginLookUps()
            takeFindings()
        }
        makeRoom(bucketsMax: min(Self.bucketsPerBatch + bytes / Self.batchBytesPerBucket, Self.bucketsMax))
        lastTicket = thread.close(hasChanges: hasChanges, mustSync: mustSync, isAwaited: isAwaited, end: notedBytes)
        return lastTicket
    }

    /// Others take so much of the memory at the moment; they get up to half of it.
    package func lend(bytes: Int) { tableBytesMax = memoryBytesMax - min(bytes, memoryBytesMax / 2) }

    /// Looks at so many buckets of the table for what may leave it, if it takes too much.
    func makeRoom(bucketsMax: Int) {
        guard !table.isLoading else { return }
        if table.hasOverflowed, cacheBytes == nil { cacheBytes = database.growCache(to: memoryBytesMax / Self.cacheShare) }
        let bytesMax = tableBytesMax - (cacheBytes ?? 0)
        guard table.bytes > bytesMax else { return }
        writeBack.hurry()
        evict(bytesMax: bytesMax, bucketsMax: bucketsMax)
    }

    /// The database has every batch up to here.
    var stored: UInt64 { writeBack.stored }

    func checkOpen() throws(StoreError) {
        guard isOpen else { throw StoreError("the store in \(path) is closed") }
    }
}

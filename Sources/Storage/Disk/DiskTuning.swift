/// How much the layers of a store on disk gather.
struct DiskTuning: Sendable {
    var rocks = RocksTuning()
    /// A segment of the log that has so many is followed by another.
    var segmentBytes = 16 << 20
    /// While megabytes of entries are pending, a segment may be this many times as long.
    var segmentGrowthMax: Int = 1
    /// So many bytes may wait to be written by the next sync. Beyond, whoever appends writes them: a disk that stands still is
    /// not to fill the memory.
    var waitingBytesMax = 64 << 20
    /// Whether the store's owner drives `DiskStore.directSync`, so that small syncs need no thread.
    var allowsDirectWrites: Bool = false
    /// The write-back reads the log whenever it has grown by this much.
    var writeBackBytes = 4 << 20
    /// It holds a quarter of that in memory at a time.
    var tailPieceBytes: Int { max(writeBackBytes / 4, LogFrame.headBytes) }
    /// How often it checks whether the log is quiet: then it writes a checkpoint.
    var writeBackSeconds = 1
    /// Under load it writes one when the changed records take this much memory,
    var checkpointBytes: Int = 48 << 20
    /// or after this much log,
    var checkpointLogBytes: Int = 192 << 20
    /// or after this long.
    var checkpointSeconds: Int = 30
    /// A stop writes back for so long. The log has what is left, and the next start does that again.
    var stopSeconds = 1
    /// RocksDB is made to write its tables to disk, so that segments can go, after so many bytes of log. With
    /// `checkpointLogBytes` it bounds what a start replays.
    var flushBytes = 64 << 20
    /// So many bytes of log may be not in the database. Beyond, answers to writers wait.
    var behindBytesMax = 1 << 30
    /// Beyond so many more the loop waits, too; nil: a quarter of that.
    var behindSlackBytes: Int?
    /// A log that grows this fast is in a burst (`BurstWatch`).
    var burstBytesPerSecond: Double = 24e6
    /// What threads have read for writes may take this much until the loop puts it into the table. The same for reads, and in
    /// each tick for expired entries.
    var findingBytesMax: Int = 4 << 20
    /// From so many on copies wait: fewer than `waitingBytesMax`, so that no copy makes the loop write.
    var copyBehindBytesMax = 48 << 20
    /// Whether the write-back leaves the disk to a burst of writes (`BurstWatch`).
    private(set) var pausesForBursts: Bool = true
    /// What is read at a time ahead of who goes through a slot that is not whole.
    var stretchBytes = 4 << 20
    /// What the table may take, as far as what is not in the database yet lets it.
    var memoryBytesMax = Int.max
    /// A database with so many entries is loaded while the node serves. A smaller one takes less than a tenth of a second.
    var laterLoadedEntriesMin: Int = 100_000
    /// Told on any thread.
    var onStep: (@Sendable (StorageStep) -> Void)?
    /// Is shown each direct write that has ended, and may replace its outcome.
    var onDirectWrite: DirectWriter.Observer?
    /// Called by the write-back each time that it rests for a burst.
    var onPause: (@Sendable () -> Void)?
    /// Told on a thread that is about to read what the loop will need: tests hold it there.
    var onReadAhead: (@Sendable () -> Void)?
}

extension DiskTuning {
    /// For a disk of so many bytes: on a small one less is gathered at a time, so that it fits into what is kept free there
    /// (`DiskRoom`).
    init(diskBytes: UInt64) {
        func part(_ share: UInt64, of usual: Int) -> Int { min(usual, max(Int(clamping: diskBytes / share), 1 << 20)) }
        segmentBytes = part(128, of: segmentBytes)
        segmentGrowthMax = part(128, of: 8 * segmentBytes) / segmentBytes
        writeBackBytes = part(128, of: writeBackBytes)
        checkpointLogBytes = part(64, of: checkpointLogBytes)
        flushBytes = part(32, of: flushBytes)
        rocks.writeBufferBytes = part(64, of: rocks.writeBufferBytes)
        rocks.tableBytes = part(256, of: rocks.tableBytes)
        rocks.mergedBytesMax = part(48, of: rocks.mergedBytesMax)
        // A burst would otherwise fill the disk with log, and be refused although the data fits.
        limitUnreadLog(to: Int(clamping: diskBytes / 8))
    }

    /// Scales what may pile up to `-memory`. An entry cannot leave the table before it is written back, so the write-back must stay
    /// within a part of the memory.
    mutating func limitMemory(to bytes: Int) {
        memoryBytesMax = bytes
        checkpointBytes = min(checkpointBytes, max(bytes / 16, writeBackBytes))
        behindSlackBytes = min(behindSlackBytes ?? behindBytesMax / 4, max(bytes / 2, 64 << 20))
        limitUnreadLog(to: bytes / 4)
    }

    /// Makes writers wait for the write-back sooner, which therefore must not pause.
    private mutating func limitUnreadLog(to bytes: Int) {
        guard bytes < behindBytesMax else { return }
        pausesForBursts = false
        behindSlackBytes = behindSlackBytes ?? behindBytesMax / 4
        behindBytesMax = min(behindBytesMax, max(bytes, 4 * writeBackBytes))
        copyBehindBytesMax = min(copyBehindBytesMax, behindBytesMax / 2)
    }
}

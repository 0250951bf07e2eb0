/// The steps of the `WriteBack` thread, and the state that only this thread touches.
struct WriteBackWork {
    let log: Log
    let room: DiskRoom
    let tuning: DiskTuning
    /// Hears how many more bytes of log were read.
    let noteRead: (Int) -> Void
    /// Hears the last batch of a checkpoint.
    let noteCheckpoint: (UInt64) -> Void
    /// May wait for RocksDB. False if the thread is to end now.
    let mayGoOn: () -> Bool
    let urgency: () -> WriteBackUrgency
    let noteFlush: () -> Void
    var tail: LogTail
    var writer: DatabaseWriter
    /// Bytes of log since the last checkpoint, with a part of what their patches make.
    var gathered: Int = 0
    /// Bytes of log that RocksDB has in its memory only.
    var unflushed: Int = 0

    /// A byte that a patch makes replays several times faster than a byte of log, and each checkpoint has the bases read again. So it
    /// counts less, as long as a start does not find the write-back too far behind.
    private var patchDiscount: Int { min(max(tuning.behindBytesMax / 2 / tuning.checkpointLogBytes, 1), 2) }

    private var gatheredMax: Int { urgency().checkpointLogBytes(pendingBytes: writer.entries.bytes, tuning: tuning) }

    /// Reads all of the log that is there, and writes the checkpoints that become due.
    /// - Parameter isCheckpointDue: write one at the end in any case.
    mutating func read(isCheckpointDue: Bool) throws(StorageFailure) {
        defer { writer.releaseMemory() }
        var ends: (appended: UInt64, synced: UInt64) = log.ends
        if ends.synced < ends.appended {
            // The database has nothing that a power cut could take from the log.
            do throws(FileSystem.Failure) { try log.sync() } catch { throw .system(error) }
            ends = log.ends
        }
        while tail.last < ends.synced, mayGoOn() {
            let (wanted, discount): (Int, Int) = (gatheredMax, urgency().isHurried ? 1 : patchDiscount)
            let patchedBefore: Int = writer.replay.patchedBytes
            var (frameBytes, patched): (Int, Int) = (0, 0)
            try tail.read(upTo: ends.synced, for: writer.replay) { sequence, segment, range throws(StorageFailure) in
                let isWritten: Bool = try writer.take(sequence, segment, range)
                frameBytes += LogFrame.headBytes + range.count
                patched = writer.replay.patchedBytes - patchedBefore
                return !writer.isFull && gathered + frameBytes + patched / discount < wanted && (!isWritten || mayGoOn())
            }
            gathered += frameBytes + patched / discount
            noteRead(frameBytes + patched)
            if writer.isFull || gathered >= gatheredMax { try checkpoint() }
        }
        guard isCheckpointDue || urgency().isHurried else { return }
        tail.releaseMemory()
        try checkpoint()
    }

    private mutating func checkpoint() throws(StorageFailure) {
        guard gathered > 0, mayGoOn() else { return }
        try writer.write()
        tuning.onStep?(.writtenBack)
        noteCheckpoint(writer.last)
        unflushed += gathered
        gathered = 0
        // The log gives its room back then.
        if unflushed >= (room.isAmple ? tuning.flushBytes : tuning.writeBackBytes) { try flush() }
    }

    mutating func finish() throws(StorageFailure) {
        guard mayGoOn() else { return }
        try read(isCheckpointDue: true)
        if writer.last > 0, writer.last == log.ends.appended, mayGoOn() { try flush() }
    }

    mutating func flush() throws(StorageFailure) {
        try writer.flush()
        tuning.onStep?(.flushed)
        unflushed = 0
        noteFlush()
        log.removeSegments(through: writer.last, keepsSpares: room.isAmple)
    }
}

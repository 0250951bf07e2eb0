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
    /// True if checkpoints must not be put off.
    let isHurried: () -> Bool
    let noteFlush: () -> Void
    var tail: LogTail
    var writer: DatabaseWriter
    /// Bytes of log since the last checkpoint.
    var gathered: Int = 0
    /// Bytes of log that RocksDB has in its memory only.
    var unflushed: Int = 0

    /// Reads all of the log that is there, and writes the checkpoints that become due.
    /// - Parameter isCheckpointDue: write one at the end in any case.
    mutating func read(isCheckpointDue: Bool) throws(StorageFailure) {
        var ends: (appended: UInt64, synced: UInt64) = log.ends
        if ends.synced < ends.appended {
            // The database has nothing that a power cut could take from the log.
            do throws(FileSystem.Failure) { try log.sync() } catch { throw .system(error) }
            ends = log.ends
        }
        while tail.last < ends.synced, mayGoOn() {
            let gatheredMax: Int = isHurried() ? tuning.writeBackBytes : tuning.checkpointLogBytes
            var bytes: Int = 0
            try tail.read(upTo: ends.synced, for: writer.replay) { sequence, segment, range throws(StorageFailure) in
                let patchedBefore: Int = writer.replay.patchedBytes
                let isWritten: Bool = try writer.take(sequence, segment, range)
                bytes += LogFrame.headBytes + range.count + writer.replay.patchedBytes - patchedBefore
                return !writer.isFull && gathered + bytes < gatheredMax && (!isWritten || mayGoOn())
            }
            gathered += bytes
            noteRead(bytes)
            if writer.isFull || gathered >= gatheredMax { try checkpoint() }
        }
        guard isCheckpointDue || isHurried() else { return }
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

import Glibc
import Synchronization
import TorcCluster

/// The thread that writes the log back to RocksDB: it reads the log behind the one who writes it, as a start would, and
/// removes the segments that are not needed any more.
///
/// Reading the log again costs a copy from the page cache; for that the loop thread hands nothing over, nothing waits in
/// memory when RocksDB is slow, and replay is what runs all the time.
final class WriteBack: Sendable {
    private struct State {
        /// Bytes of log that are not written back.
        var bytes = 0
        var since: timespec?
        /// Bytes of log that have come, and that were read again.
        var (noted, read) = (0, 0)
        /// When the room on the disk is to be looked at.
        var nextLook = timespec.now
        /// When the thread is to end, if everything is not written back before.
        var end: timespec?
        /// The thread has ended; nobody reads the log any more.
        var isOver = false
    }

    private enum Task {
        case writeBack
        case look
        case end
    }

    /// Between two looks at whether RocksDB is still behind with merging.
    private static let lookMilliseconds = 20
    /// Just before that it gets so much. It is slowed down little by little, since a halt lasts for a whole merge, many seconds,
    /// and where the log is full no write is answered meanwhile.
    private static let slowestBytesPerMillisecond = 16 << 10

    private let log: Log
    private let room: DiskRoom
    private let tuning: DiskTuning
    private let state = Monitor(State())
    private let thread = Thread()
    private let storedBatch: Atomic<UInt64>
    /// Bytes of log that are in table files, of those that have come in all.
    private let flushed = Atomic(0)
    private let replayedTo: UInt64

    /// - Parameters:
    ///   - stored: the last batch that is in the database.
    ///   - last: with which the log ended at the start; of what is up to there the database may have parts.
    ///   - bytes: of the log, from behind `stored` to `last`.
    init(_ log: Log, stored: UInt64, last: UInt64, bytes: Int, room: DiskRoom, tuning: DiskTuning) {
        self.log = log
        self.room = room
        self.tuning = tuning
        replayedTo = last
        storedBatch = Atomic(stored)
        state.withLock { state in
            state.bytes = bytes
            state.noted = bytes
            if bytes > 0 { state.since = .now }
        }
    }

    /// Every batch up to here is in the database.
    var stored: UInt64 { storedBatch.load(ordering: .acquiring) }

    /// Bytes of log that the database has not got yet.
    var behindBytes: Int { state.withLock { $0.noted - $0.read } }

    /// What no table file has yet, and what RocksDB has to merge.
    private func look(_ database: RocksDatabase) {
        room.look(waiting: state.withLock { $0.noted } - flushed.load(ordering: .relaxed) + database.unmergedBytes)
    }

    /// Starts the thread. Returns what went wrong.
    /// - Parameters:
    ///   - onRead: told, on this thread, how many bytes of log were read again in all.
    ///   - onFailure: called once, on this thread, which ends then.
    func start(
        _ database: RocksDatabase, noteRemovals: @escaping @Sendable (Int) -> Void, onRead: @escaping @Sendable (Int) -> Void,
        onFailure: @escaping @Sendable (StorageFailure) -> Void
    ) -> StoreError? {
        thread.start(isPatient: true) { [self] in
            let last = stored
            var work = Work(
                log: log, room: room, tuning: tuning,
                noteRead: { [self] in
                    noteRead(bytes: $0, stored: $1, onRead)
                    look(database)
                    rest(milliseconds: $0 / Self.slowestBytesPerMillisecond * database.percentBehind / 100)
                },
                mayGoOn: { [self] in mayGoOn(database) },
                noteFlush: { [self] in flushed.store(state.withLock { $0.read }, ordering: .relaxed) },
                tail: LogTail(log, behind: last),
                writer: DatabaseWriter(database, behind: last, replayTo: replayedTo, tuning: tuning, noteRemovals: noteRemovals))
            do throws(StorageFailure) {
                while case let task = state.wait(nextTask), task != .end {
                    if task == .writeBack {
                        if room.isAmple { log.prepareSpare() }
                        try work.writeBack()
                    }
                    look(database)
                    guard room.isShort else { continue }
                    // The log gives its room back, and so do deletes.
                    noteRemovals(0)
                    guard work.unflushed > 0 else { continue }
                    try work.flush()
                    look(database)
                }
                try work.finish()
            } catch {
                onFailure(error)
            }
            state.withLock { $0.isOver = true }
            state.signal()
        }
    }

    /// So many bytes came to the log. Waits where RocksDB is far behind, a few megabytes at a time: else the log would fill
    /// the disk. Who waits for answers has stopped long before (`SyncLedger.makeRoom`).
    /// - Returns: how many have come in all.
    func note(bytes: Int) -> Int {
        room.take(bytes)
        let (isNews, isFull, noted) = state.withLock { state in
            let before = state.bytes
            state.bytes += bytes
            state.noted += bytes
            if before == 0 { state.since = .now }
            let isNews = before == 0 || (before < tuning.writeBackBytes && state.bytes >= tuning.writeBackBytes)
            return (isNews, mustWait(state), state.noted)
        }
        if isNews { state.signal() }
        guard isFull else { return noted }
        // The thread does not wait meanwhile, so a signal is for this one.
        state.wait { state in state.isOver || !mustWait(state) ? .done(()) : .wait(deadline: nil) }
        return noted
    }

    private func mustWait(_ state: State) -> Bool { state.noted - state.read > tuning.behindBytesMax / 4 * 5 }

    private func noteRead(bytes: Int, stored: UInt64, _ onRead: (Int) -> Void) {
        storedBatch.store(stored, ordering: .releasing)
        let read = state.withLock { state in
            state.read += bytes
            return state.read
        }
        state.signal()
        onRead(read)
    }

    /// Waits while RocksDB is behind with merging: the log keeps what it does not get.
    /// - Returns: false: the thread is to end now.
    private func mayGoOn(_ database: RocksDatabase) -> Bool {
        while true {
            let isStopping = state.withLock { state in state.end.map { !timespec.now.isBefore($0) } }
            if let isLate = isStopping { return !isLate }
            guard database.isBehind else { return true }
            // The log grows meanwhile.
            look(database)
            rest(milliseconds: Self.lookMilliseconds)
        }
    }

    /// A stop cuts it short.
    private func rest(milliseconds: Int) {
        let next = timespec.now.adding(milliseconds: min(milliseconds, 1_000))
        state.wait { state in state.end != nil || !timespec.now.isBefore(next) ? .done(()) : .wait(deadline: next) }
    }

    /// Ends the thread.
    /// - Parameter isWhole: whether as much as there is time for is to be in the database before, so that the next start has
    ///   little to replay.
    func stop(isWhole: Bool) {
        state.withLock { $0.end = timespec.now.adding(milliseconds: isWhole ? tuning.stopSeconds * 1_000 : 0) }
        state.signal()
        thread.join()
    }

    private func nextTask(_ state: inout State) -> Monitor<State>.Step<Task> {
        if state.end != nil { return .done(.end) }
        let now = timespec.now
        let due = state.since?.adding(milliseconds: tuning.writeBackSeconds * 1_000)
        if state.bytes >= tuning.writeBackBytes || due.map({ !now.isBefore($0) }) ?? false {
            state.bytes = 0
            state.since = nil
            return .done(.writeBack)
        }
        guard now.isBefore(state.nextLook) else {
            state.nextLook = now.adding(milliseconds: 1_000)
            return .done(.look)
        }
        return .wait(deadline: due.map { $0.isBefore(state.nextLook) ? $0 : state.nextLook } ?? state.nextLook)
    }

    /// What the thread has for itself.
    private struct Work {
        let log: Log
        let room: DiskRoom
        let tuning: DiskTuning
        let noteRead: (Int, UInt64) -> Void
        let mayGoOn: () -> Bool
        let noteFlush: () -> Void
        var tail: LogTail
        var writer: DatabaseWriter
        var unflushed = 0

        mutating func writeBack() throws(StorageFailure) {
            var ends = log.ends
            if ends.synced < ends.appended {
                // The database has nothing that a power cut could take from the log.
                do throws(FileSystem.Failure) { try log.sync() } catch { throw .system(error) }
                ends = log.ends
            }
            let synced = ends.synced
            while tail.last < synced, mayGoOn() {
                var read = 0
                // Said soon, since a writer may wait for it.
                func written(_ read: inout Int) {
                    tuning.onStep?(.writtenBack)
                    noteRead(read, writer.last)
                    unflushed += read
                    read = 0
                }
                try tail.read(upTo: synced) { sequence, bytes, range throws(StorageFailure) in
                    let isWritten = try writer.take(sequence, bytes, range)
                    if isWritten { written(&read) }
                    read += LogFrame.headBytes + range.count
                    return !isWritten || mayGoOn()
                }
                try writer.write()
                written(&read)
                // The log gives its room back then.
                if unflushed >= (room.isAmple ? tuning.flushBytes : tuning.writeBackBytes) { try flush() }
            }
        }

        mutating func finish() throws(StorageFailure) {
            guard mayGoOn() else { return }
            try writeBack()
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
}

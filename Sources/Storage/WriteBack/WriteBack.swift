import Glibc
import Synchronization
import TorcBase
import TorcStore

/// The thread that writes the log back to RocksDB: it reads the log behind the one who writes it, as a start would, and
/// removes the segments that are not needed any more.
///
/// The log is durable already, so RocksDB needs only a checkpoint from time to time. Under load the thread gathers many seconds of
/// changes, of which only the last one of each record is written. It writes sooner when the log is quiet, when the table needs to
/// evict, and when the disk is tight.
///
/// A patch counts for the log's size as the record that it makes, since that is the work and the memory that it takes.
///
/// Reading the log again costs a copy from the page cache, or a read from the disk after a direct write or a pause. In return the
/// loop hands nothing over, nothing waits in memory when RocksDB is slow, and replay is what runs all the time.
final class WriteBack: Sendable {
    private struct State {
        /// Bytes of log that have come since the thread last began to read.
        var bytes = 0
        /// Bytes of log that have come, that were read again, and that RocksDB has. Padding may be read before it is noted.
        var noted: Int = 0
        /// `noted` after the latest very large batch.
        var veryLargeEnd: Int = 0
        var read: Int = 0
        var written: Int = 0
        /// When to check whether the log is quiet, and `noted` at the last check.
        var review: (due: timespec, noted: Int)
        /// For how long changes have waited for a checkpoint, as of that check.
        var waitedSeconds: Int = 0
        /// When the room on the disk is to be looked at.
        var nextLook = timespec.now
        /// When the thread is to end, if everything is not written back before.
        var end: timespec?
        /// The thread has ended; nobody reads the log any more.
        var isOver = false
        var gauge: UrgencyGauge
    }

    private enum Task {
        case read
        case checkpoint
        case look
        case end
    }

    /// Between two looks at whether RocksDB is still behind with merging.
    private static let lookMilliseconds = 20
    /// Just before that it gets so much. It is slowed down little by little, since a halt lasts for a whole merge, many seconds,
    /// and where the log is full no write is answered meanwhile.
    private static let slowestBytesPerMillisecond = 2 << 10

    /// A log that grows by less between two checks is quiet.
    private static let quietBytes: Int = 64 << 10

    private let log: Log
    private let room: DiskRoom
    private let gauges: DiskGauges
    private let tuning: DiskTuning
    private let state: Monitor<State>
    private let thread = Thread()
    private let storedBatch: Atomic<UInt64>
    /// Bytes of log that are in table files, of those that have come in all.
    private let flushed = Atomic(0)
    private let replayedTo: UInt64

    /// - Parameters:
    ///   - stored: the last batch that is in the database.
    ///   - last: with which the log ended at the start; of what is up to there the database may have parts.
    ///   - bytes: of the log, from behind `stored` to `last`.
    init(_ log: Log, stored: UInt64, last: UInt64, bytes: Int, room: DiskRoom, gauges: DiskGauges, tuning: DiskTuning) {
        self.log = log
        self.room = room
        self.gauges = gauges
        self.tuning = tuning
        replayedTo = last
        storedBatch = Atomic(stored)
        let due: timespec = timespec.now.adding(.milliseconds(tuning.writeBackSeconds * 1_000))
        state = Monitor(State(bytes: bytes, noted: bytes, review: (due, bytes), gauge: UrgencyGauge(tuning)))
    }

    /// Every batch up to here is in the database.
    var stored: UInt64 { storedBatch.load(ordering: .acquiring) }

    /// Bytes of log that the database has not got yet.
    var behindBytes: Int { state.withLock { max(0, $0.noted - $0.written) } }

    /// Those of them that the thread has not even read.
    var unreadBytes: Int { state.withLock { $0.noted - $0.read } }

    /// Asks for a checkpoint after the next read: only what RocksDB has can leave the table.
    func hurry() { state.withLock { $0.gauge.isTableFull = true } }

    func forbidPauses() { state.withLock { $0.gauge.forbidPauses() } }

    var urgency: WriteBackUrgency {
        let isDiskTight: Bool = !room.isAmple
        return state.withLock { state in
            state.gauge.urgency(logBytes: state.noted, unreadBytes: state.noted - state.read, isDiskTight: isDiskTight, at: .now)
        }
    }

    private var isFarBehind: Bool { state.withLock { $0.gauge.isFarBehind(unreadBytes: $0.noted - $0.read) } }

    /// What no table file has yet, and what RocksDB has to merge.
    private func look(_ database: RocksDatabase) {
        room.look(waiting: state.withLock { $0.noted } - flushed.load(ordering: .relaxed) + database.mergeSpaceBytes)
        gauges.refresh(database)
    }

    /// Starts the thread. Returns what went wrong.
    /// - Parameters:
    ///   - delay: before which it reads nothing unless it is hurried.
    ///   - onRead: told, on this thread, how many bytes of log were read again in all.
    ///   - onFailure: called once, on this thread, which ends then.
    func start(
        _ database: RocksDatabase, after delay: Duration, noteRemovals: @escaping @Sendable (Int) -> Void,
        onRead: @escaping @Sendable (Int) -> Void, onFailure: @escaping @Sendable (StorageFailure) -> Void
    ) -> StoreError? {
        thread.start { [self] in
            hold(database, for: delay)
            let last = stored
            var work = WriteBackWork(
                log: log, room: room, tuning: tuning,
                noteRead: { [self] in
                    pace(bytes: $0, database, onRead)
                    look(database)
                },
                noteCheckpoint: { [self] in noteCheckpoint(stored: $0) },
                mayGoOn: { [self] in mayGoOn(database) },
                urgency: { [self] in urgency },
                noteFlush: { [self] in flushed.store(state.withLock { $0.written }, ordering: .relaxed) },
                tail: LogTail(log, behind: last, pieceBytes: tuning.tailPieceBytes),
                writer: DatabaseWriter(database, behind: last, replayTo: replayedTo, tuning: tuning, noteRemovals: noteRemovals))
            do throws(StorageFailure) {
                while case let task = state.wait(nextTask), task != .end {
                    if room.isAmple { log.prepareSpare() }
                    if task != .look || urgency.isHurried { try work.read(isCheckpointDue: task == .checkpoint) }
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

    private func hold(_ database: RocksDatabase, for delay: Duration) {
        let end: ContinuousClock.Instant = .now + delay
        while ContinuousClock.now < end, !urgency.isHurried, state.withLock({ $0.end == nil }) {
            rest(milliseconds: Self.lookMilliseconds)
            look(database)
        }
    }

    /// So many bytes came to the log. Waits where RocksDB is far behind, a few megabytes at a time: else the log would fill
    /// the disk. Who waits for answers has stopped long before (`SyncLedger.makeRoom`).
    /// - Returns: how many have come in all.
    func note(bytes: Int) -> Int {
        room.take(bytes)
        let isVeryLarge: Bool = bytes >= Limits.countedBytesMax && room.isAmple
        let (isNews, isFull, noted) = state.withLock { state in
            let before = state.bytes
            state.bytes += bytes
            state.noted += bytes
            if isVeryLarge { state.veryLargeEnd = state.noted }
            let isNews = before < tuning.writeBackBytes && state.bytes >= tuning.writeBackBytes
            return (isNews, mustWait(state), state.noted)
        }
        if isNews { state.signal() }
        guard isFull else { return noted }
        // The thread does not wait meanwhile, so a signal is for this one.
        state.wait { state in state.isOver || !mustWait(state) ? .done(()) : .wait(deadline: nil) }
        return noted
    }

    /// Waiting for a very large batch would block the loop for seconds. So while one is unread, the limit grows by what the largest
    /// command logs: four copies of its values, since they are staged and then applied, each time as a log entry and as data.
    private func mustWait(_ state: State) -> Bool {
        let extra: Int = state.read < state.veryLargeEnd ? 4 * Limits.effectBytesMax : 0
        return state.noted - state.read > tuning.behindBytesMax + (tuning.behindSlackBytes ?? tuning.behindBytesMax / 4) + extra
    }

    /// RocksDB has all that was read.
    private func noteCheckpoint(stored: UInt64) {
        storedBatch.store(stored, ordering: .releasing)
        state.withLock { ($0.written, $0.waitedSeconds, $0.gauge.isTableFull) = ($0.read, 0, false) }
    }

    /// Reports bytes as read, which makes room for writers. The further RocksDB is behind with merging, the longer that takes, and it
    /// is done in small steps: so writers slow down, and do not stop.
    private func pace(bytes: Int, _ database: RocksDatabase, _ onRead: (Int) -> Void) {
        var left: Int = bytes
        while left > 0 {
            let percent: Int = state.withLock { $0.end == nil } ? database.percentBehind : 0
            guard percent > 0 else { return noteRead(bytes: left, onRead) }
            let perMillisecond: Int = Self.slowestBytesPerMillisecond * 100 * 100 / (percent * percent)
            let step: Int = min(left, perMillisecond * Self.lookMilliseconds)
            noteRead(bytes: step, onRead)
            left -= step
            rest(milliseconds: step / perMillisecond)
        }
    }

    private func noteRead(bytes: Int, _ onRead: (Int) -> Void) {
        let read = state.withLock { state in
            state.read += bytes
            return state.read
        }
        state.signal()
        onRead(read)
    }

    /// Waits while RocksDB is behind with merging, and during a burst: the log keeps what RocksDB does not get.
    /// - Returns: false: the thread is to end now.
    private func mayGoOn(_ database: RocksDatabase) -> Bool {
        while true {
            let isStopping = state.withLock { state in state.end.map { !timespec.now.isBefore($0) } }
            if let isLate = isStopping { return !isLate }
            let isPaused: Bool = urgency == .paused
            // What comes now is read last, and would meanwhile push as much else out of the page cache.
            log.bypassCache(isPaused || isFarBehind)
            guard isPaused || database.isBehind else { return true }
            if isPaused { tuning.onPause?() }
            // The log grows meanwhile.
            look(database)
            rest(milliseconds: Self.lookMilliseconds)
        }
    }

    /// A stop cuts it short.
    private func rest(milliseconds: Int) {
        let next = timespec.now.adding(.milliseconds(min(milliseconds, 1_000)))
        state.wait { state in state.end != nil || !timespec.now.isBefore(next) ? .done(()) : .wait(deadline: next) }
    }

    /// Ends the thread.
    /// - Parameter isWhole: whether as much as there is time for is to be in the database before, so that the next start has
    ///   little to replay.
    func stop(isWhole: Bool) {
        state.withLock { $0.end = timespec.now.adding(.milliseconds(isWhole ? tuning.stopSeconds * 1_000 : 0)) }
        state.signal()
        thread.join()
    }

    private func nextTask(_ state: inout State) -> Monitor<State>.Step<Task> {
        if state.end != nil { return .done(.end) }
        let now = timespec.now
        if let task = review(&state, at: now) ?? (state.bytes >= tuning.writeBackBytes ? .read : nil) {
            state.bytes = 0
            return .done(task)
        }
        guard now.isBefore(state.nextLook) else {
            state.nextLook = now.adding(.milliseconds(1_000))
            return .done(.look)
        }
        return .wait(deadline: state.review.due.isBefore(state.nextLook) ? state.review.due : state.nextLook)
    }

    /// - Returns: `checkpoint` if the log has been quiet, or its changes have waited long enough.
    private func review(_ state: inout State, at now: timespec) -> Task? {
        guard !now.isBefore(state.review.due) else { return nil }
        let isQuiet: Bool = state.noted - state.review.noted < Self.quietBytes
        state.review = (now.adding(.milliseconds(tuning.writeBackSeconds * 1_000)), state.noted)
        guard state.noted > state.written else { return nil }
        state.waitedSeconds += tuning.writeBackSeconds
        return isQuiet || state.waitedSeconds >= tuning.checkpointSeconds ? .checkpoint : nil
    }
}

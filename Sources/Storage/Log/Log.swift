import Synchronization
import TorcBase

/// The end of the log, where batches are appended: one write and one sync for all that wait.
///
/// Batches have consecutive sequences. A full segment is followed by another, in a spare file if there is one (`SpareSegments`).
/// Nothing is ever written to a segment of an earlier process.
///
/// Only the loop appends. If nobody is answered before a sync, the sync also writes the batches, because a write may wait for
/// milliseconds while the file system commits its journal. Any thread may call `sync`, which blocks. The loop instead starts a
/// direct write where it can, which the kernel finishes by itself.
///
/// Invariants: `synced` ≤ `written` ≤ `appended`. Every batch up to `synced` is on the disk, and so is its segment's name. The batches
/// after `written` are, in order, those of the sync under way and then `waiting`. A direct write touches no block that holds an earlier
/// batch. After a failed write or sync nothing is written or synced any more, since the disk's contents are unknown.
final class Log: Sendable {
    private struct State {
        var file: SegmentFile
        /// Files that are full and perhaps not synced, to be closed then.
        var full: [SegmentFile] = []
        var isFolderDirty: Bool = false
        var appended: UInt64
        /// Of the segment that the last appended batch goes to.
        var appendedBytes: Int = LogSegment.headBytes
        var appendedCount: Int = 0
        var repeatedBytes: Int = 0
        /// Whether the next batch begins a segment. Only an append changes it.
        var isFull: Bool = false
        var written: UInt64
        var synced: UInt64
        /// Appended, and left to the next sync to be written; and the sum of their weights.
        var waiting: [LogBatch] = []
        var waitingBytes: Int = 0
        /// Empty ones, for their memory.
        var emptied: [LogBatch] = []
        /// Added since `takePaddingBytes`.
        var paddingBytes: Int = 0
        /// All segments, the current one last: their first sequences, and where those end that this process has filled; behind
        /// that a file may have more.
        var segments: [(first: UInt64, end: Int?)]
        /// Direct writes in a row that the kernel has declined in this segment.
        var declinedCount: Int = 0
        var allowsDirectWrites: Bool
        /// Set while large writes bypass the page cache.
        var uncachedWriter: UncachedWriter?
        var failure: FileSystem.Failure?

        /// Whether a segment that grows with each write should be left early for a spare.
        var wantsSpare: Bool { allowsDirectWrites && !file.isPadded && appendedCount >= Log.growingBatchesMax }

        /// Where the waiting batches can be written directly; nil if they cannot.
        var directDescriptor: Int32? {
            guard allowsDirectWrites, failure == nil, !isFolderDirty, declinedCount < Log.declinedMax, !waiting.isEmpty,
                waitingBytes <= DirectWriter.bytesMax, !waiting.contains(where: \.beginsSegment)
            else { return nil }
            return file.directDescriptor(for: waiting.reduce(0) { $0 + $1.count })
        }

        mutating func takeWaiting() -> [LogBatch] {
            waitingBytes = 0
            return exchange(&waiting, with: [])
        }
    }

    /// Batches are kept for their memory, so many: those of a turn and of the sync before.
    private static let emptiedMax: Int = 2
    private static let declinedMax: Int = 64
    /// A node that writes less than this does not need a spare.
    private static let growingBatchesMax: Int = 1_024
    /// Each segment repeats the entries that were pending at its start. It is made longer until they are only this fraction of it.
    private static let repeatedFraction: Int = 16

    let folder: String
    private let segmentBytes: Int
    private let segmentBytesMax: Int
    private let waitingBytesMax: Int
    private let isWrittenBySync: Bool
    private let directWriter: DirectWriter?
    private let spares: SpareSegments
    private let onStep: (@Sendable (StorageStep) -> Void)?
    private let state: Mutex<State>
    /// Held by whoever writes waiting batches or syncs. It has the batches of the direct write that is under way.
    private let syncing: Mutex<[LogBatch]> = Mutex([])

    /// Begins a new segment behind what is there.
    /// - Parameters:
    ///   - last: the last sequence that is there.
    ///   - firsts: of the segments that are there.
    ///   - isWrittenBySync: whether batches are written by the sync that follows, not when they are appended.
    init(
        folder: String, last: UInt64, firsts: [UInt64], isWrittenBySync: Bool = false, tuning: DiskTuning
    ) throws(FileSystem.Failure) {
        self.folder = folder
        self.isWrittenBySync = isWrittenBySync
        (segmentBytes, segmentBytesMax) = (tuning.segmentBytes, tuning.segmentBytes * tuning.segmentGrowthMax)
        waitingBytesMax = tuning.waitingBytesMax
        onStep = tuning.onStep
        directWriter = isWrittenBySync && tuning.allowsDirectWrites ? DirectWriter(observer: tuning.onDirectWrite) : nil
        let isDirect: Bool = directWriter != nil
        spares = SpareSegments(folder: folder, tuning: tuning, uncached: isDirect)
        let file: SegmentFile = try SegmentFile(first: last + 1, in: folder, spare: spares.take(), allowsDirectWrites: isDirect)
        try FileSystem.syncFolder(folder)
        state = Mutex(
            State(
                file: file, appended: last, written: last, synced: last, segments: (firsts + [last + 1]).map { ($0, nil) },
                allowsDirectWrites: isDirect))
    }

    /// The first sequence of the segment that has, or will have, that batch.
    func segment(of sequence: UInt64) -> UInt64 {
        state.withLock { state in state.segments.last { $0.first <= sequence }?.first ?? state.file.segment.first }
    }

    /// How much of the file of a segment is to be read: at least all batches that are written. Nil: all of it.
    func end(ofSegment first: UInt64) -> Int? {
        state.withLock { state in
            first == state.file.segment.first ? state.file.bytes : state.segments.last { $0.first == first }?.end
        }
    }

    func path(first: UInt64) -> String { "\(folder)/\(LogSegment.name(first: first))" }

    /// The sequence of the last batch that was appended, and of the last that is synced.
    var ends: (appended: UInt64, synced: UInt64) { state.withLock { ($0.appended, $0.synced) } }

    /// Whether the next batch will begin a new segment.
    var isSegmentFull: Bool { state.withLock { $0.isFull } }

    /// How many bytes of padding the frames have got since the last call.
    func takePaddingBytes() -> Int { state.withLock { exchange(&$0.paddingBytes, with: 0) } }

    /// For the time in which nobody reads the log. It has no effect if the loop does the writes, since it must not wait for the disk.
    func bypassCache(_ isBypassed: Bool) {
        guard isWrittenBySync else { return }
        state.withLock { $0.uncachedWriter = isBypassed ? $0.uncachedWriter ?? UncachedWriter() : nil }
    }

    // MARK: Appending

    /// Puts the batch, which is empty afterwards, behind all others; syncs nothing.
    func append(_ batch: inout LogBatch) throws(StorageFailure) {
        guard batch.isFrame else { throw .tooLarge }
        let (bytes, repeated): (Int, Int) = (batch.count, batch.repeatedBytes)
        batch.beginsSegment = state.withLock { state in
            if state.isFull { (state.appendedBytes, state.appendedCount, state.repeatedBytes) = (LogSegment.headBytes, 0, 0) }
            state.appendedBytes += bytes
            state.appendedCount += 1
            state.repeatedBytes += repeated
            let wanted: Int = min(max(segmentBytes, state.repeatedBytes * Self.repeatedFraction), segmentBytesMax)
            let isFull: Bool = state.appendedBytes >= wanted || state.wantsSpare && !spares.isEmpty
            return exchange(&state.isFull, with: isFull)
        }
        do throws(FileSystem.Failure) {
            if isWrittenBySync {
                try trying { () throws(FileSystem.Failure) in enqueue(&batch) }
                guard state.withLock({ $0.waitingBytes > waitingBytesMax }) else { return }
                try syncing.withLock { flight throws(FileSystem.Failure) in try writeWaiting(after: &flight) }
            } else {
                try trying { () throws(FileSystem.Failure) in
                    try withUnsafeMutablePointer(to: &batch) { batch throws(FileSystem.Failure) in
                        try write(UnsafeMutableBufferPointer(start: batch, count: 1))
                    }
                }
                batch.removeAll()
            }
        } catch {
            throw .system(error)
        }
    }

    private func enqueue(_ batch: inout LogBatch) {
        batch = state.withLock { state in
            state.appended += 1
            state.waiting.append(batch)
            state.waitingBytes += batch.weight
            return state.emptied.popLast() ?? LogBatch()
        }
    }

    // MARK: Writing

    /// Writes the batches that wait now. Those that come meanwhile must not put off the sync.
    private func writeWaiting(after flight: inout [LogBatch]) throws(FileSystem.Failure) {
        _ = finish(&flight)
        try trying { () throws(FileSystem.Failure) in
            var batches: [LogBatch] = state.withLock { $0.takeWaiting() }
            try batches.withUnsafeMutableBufferPointer { all throws(FileSystem.Failure) in
                var start: Int = 0
                for end in all.indices.map({ $0 + 1 }) where end == all.count || all[end].beginsSegment {
                    try write(UnsafeMutableBufferPointer(rebasing: all[start..<end]))
                    start = end
                }
            }
            recycle(&batches)
        }
    }

    /// Writes batches of one segment, without a sync.
    private func write(_ batches: UnsafeMutableBufferPointer<LogBatch>) throws(FileSystem.Failure) {
        if batches.first?.beginsSegment == true { try beginSegment() }
        let file: SegmentFile = seal(batches)
        let isLarge: Bool = batches.reduce(0) { $0 + $1.count } > DirectWriter.bytesMax
        if isLarge, let writer = state.withLock({ $0.uncachedWriter }) {
            try writer.write(batches.map(\.output), to: file.descriptor, at: file.bytes)
        } else {
            try FileSystem.write(batches.map(\.output), to: file.descriptor, at: file.bytes)
        }
        noteWritten(batches)
        onStep?(.appended)
    }

    /// Makes them the next frames of the current segment, and returns that.
    private func seal(_ batches: UnsafeMutableBufferPointer<LogBatch>) -> SegmentFile {
        let count: Int = batches.reduce(0) { $0 + $1.count }
        let (file, written, synced): (SegmentFile, UInt64, UInt64) = state.withLock { state in
            state.paddingBytes += state.file.padding(after: count)
            state.appendedBytes += state.file.padding(after: count)
            return (state.file, state.written, state.synced)
        }
        for index in batches.indices {
            if index == batches.count - 1 { batches[index].pad(by: file.padding(after: count)) }
            batches[index].seal(sequence: written + 1 + UInt64(index), synced: synced, salt: file.segment.salt)
        }
        return file
    }

    private func noteWritten(_ batches: some Collection<LogBatch>) {
        let (count, bytes): (Int, Int) = (batches.count, batches.reduce(0) { $0 + $1.count })
        state.withLock { state in
            state.written += UInt64(count)
            state.appended = max(state.appended, state.written)
            state.file.bytes += bytes
        }
    }

    private func recycle(_ batches: inout [LogBatch]) {
        for index in batches.indices.prefix(Self.emptiedMax) { batches[index].removeAll() }
        state.withLock { $0.emptied += batches.prefix(Self.emptiedMax - $0.emptied.count) }
        batches = []
    }

    /// Does what may fail, unless something has failed before.
    private func trying(_ body: () throws(FileSystem.Failure) -> Void) throws(FileSystem.Failure) {
        if let failure = state.withLock({ $0.failure }) { throw failure }
        do throws(FileSystem.Failure) {
            try body()
        } catch {
            state.withLock { $0.failure = error }
            throw error
        }
    }

    private func beginSegment() throws(FileSystem.Failure) {
        let (first, isDirect): (UInt64, Bool) = state.withLock { ($0.written + 1, $0.allowsDirectWrites) }
        let spare: String? = spares.take()
        let file: SegmentFile = try SegmentFile(first: first, in: folder, spare: spare, allowsDirectWrites: isDirect)
        state.withLock { state in
            if spare != nil, !file.isPadded { state.allowsDirectWrites = false }
            state.segments[state.segments.count - 1].end = state.file.bytes
            state.full.append(exchange(&state.file, with: file))
            state.isFolderDirty = true
            state.declinedCount = 0
            state.segments.append((first, nil))
        }
        onStep?(.begunSegment)
    }

    // MARK: Syncing on a thread that may wait

    /// Syncs everything that was appended before the call. Does not hold up `append`.
    func sync() throws(FileSystem.Failure) {
        try syncing.withLock { flight throws(FileSystem.Failure) in
            try writeWaiting(after: &flight)
            try trying(syncWritten)
        }
        onStep?(.synced)
    }

    private func syncWritten() throws(FileSystem.Failure) {
        let (written, full, current, isFolderDirty): (UInt64, [SegmentFile], Int32, Bool) = state.withLock {
            ($0.written, exchange(&$0.full, with: []), $0.file.descriptor, exchange(&$0.isFolderDirty, with: false))
        }
        defer { full.forEach { $0.close() } }
        for file in full { try FileSystem.sync(file.descriptor) }
        try FileSystem.sync(current)
        if isFolderDirty { try FileSystem.syncFolder(folder) }
        state.withLock { $0.synced = max($0.synced, written) }
    }

    // MARK: Syncing without waiting

    /// An eventfd that becomes readable when a direct write has ended; nil if there will be none.
    var completions: Int32? { directWriter?.completions }

    /// Whether `startDirectWrite` will probably succeed, once no other sync is under way.
    var canWriteDirectly: Bool { directWriter != nil && state.withLock { $0.directDescriptor != nil } }

    /// Starts to write and sync everything that was appended.
    /// - Returns: false if that needs a call of `sync`.
    func startDirectWrite() -> Bool {
        syncing.withLockIfAvailable { flight in
            guard let directWriter, flight.isEmpty else { return false }
            let taken: (descriptor: Int32, batches: [LogBatch])? = state.withLock { state in
                // A direct write syncs only itself.
                guard state.written == state.synced, let descriptor = state.directDescriptor else { return nil }
                return (descriptor, state.takeWaiting())
            }
            guard let descriptor = taken?.descriptor else { return false }
            flight = (consume taken)?.batches ?? []
            let file: SegmentFile = flight.withUnsafeMutableBufferPointer { seal($0) }
            guard let outcome = directWriter.start(flight, to: descriptor, at: file.bytes) else { return true }
            return end(&flight, with: outcome)
        } ?? false
    }

    /// Does not wait.
    /// - Returns: nil while the direct write is under way; false if only a call of `sync` can make sure of its batches.
    func finishDirectWrite() -> Bool? {
        syncing.withLockIfAvailable { flight in
            flight.isEmpty || directWriter?.hasEnded == true ? finish(&flight) : nil
        } ?? false
    }

    /// Waits for the direct write, if one is under way.
    private func finish(_ flight: inout [LogBatch]) -> Bool {
        guard let directWriter, !flight.isEmpty else { return false }
        return end(&flight, with: directWriter.finish())
    }

    /// - Returns: whether the batches are durable. Otherwise they wait again.
    private func end(_ flight: inout [LogBatch], with outcome: DirectWriter.Outcome) -> Bool {
        guard outcome == .durable else {
            let batches: [LogBatch] = exchange(&flight, with: [])
            state.withLock { state in
                state.waiting.insert(contentsOf: batches, at: 0)
                state.waitingBytes += batches.reduce(0) { $0 + $1.weight }
                state.declinedCount += 1
                if outcome == .unsupported { state.allowsDirectWrites = false }
                if case .failed(let code) = outcome { state.failure = FileSystem.Failure(code: code) }
            }
            return false
        }
        noteWritten(flight)
        state.withLock { ($0.synced, $0.declinedCount) = ($0.written, 0) }
        recycle(&flight)
        onStep?(.writtenDirectly)
        return true
    }

    // MARK: Spare files

    /// Lets go of the segments of which nothing is needed by who has everything up to `sequence`.
    /// - Parameter keepsSpares: some of the files wait for segments to come; else none does.
    func removeSegments(through sequence: UInt64, keepsSpares: Bool = true) {
        let old = state.withLock { state in
            // A segment ends where the next one begins; who has read no batch of that one is still at the end of this.
            let count = state.segments.dropFirst().prefix { $0.first <= sequence }.count
            defer { state.segments.removeFirst(count) }
            return state.segments.prefix(count).map(\.first)
        }
        let uncached: Bool = state.withLock { $0.allowsDirectWrites }
        for first in old {
            // One that stays is removed at the next start.
            if keepsSpares {
                spares.recycle(path(first: first), uncached: uncached)
            } else {
                FileSystem.remove(path(first: first))
            }
            onStep?(.removedSegment)
        }
        if !keepsSpares { spares.removeAll() }
    }

    /// Makes a file for a segment to come, where there is none and one will be needed soon. For a thread that may wait.
    func prepareSpare() {
        guard spares.isEmpty, state.withLock({ $0.file.bytes > segmentBytes / 4 || $0.wantsSpare }) else { return }
        spares.makeOne(uncached: state.withLock { $0.allowsDirectWrites })
        onStep?(.preparedSpare)
    }

    /// Syncs nothing. Nobody may use it any more.
    func close() {
        syncing.withLock { _ = finish(&$0) }
        state.withLock { state in
            guard !state.segments.isEmpty else { return }
            (state.full + [state.file]).forEach { $0.close() }
            (state.full, state.segments) = ([], [])
        }
    }
}

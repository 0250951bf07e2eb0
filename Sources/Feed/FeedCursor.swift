import TorcBase
import TorcDefects
import TorcModel
import TorcRequests

/// Merges the logs of a ring into one feed (docs/design/feed.md). It does no I/O: its driver asks nodes about `wanted`, and hands it the
/// answers.
///
/// Each log is read up to its next cut mark. Once all wait there, the lowest of these marks is a point, and its logs go on.
///
/// Invariants:
/// - A log that follows a split or merge is read only after all logs before it have been read to their ends.
/// - It holds at most one answer for each log.
/// - All marks before a point, and those at which the logs wait there, belong to one history.
package struct FeedCursor {
    private struct Reader {
        var log: FeedProgress.Log
        var pending: ArraySlice<LogEntry> = []
        /// The mark that the first pending entry raises.
        var nextMark: CutMark?
        /// Set once the log has been read to its end.
        var junction: FeedAnswer.Junction?
    }

    private static let chunkBytes: Int = 1 << 20

    /// True if the ring's history no longer includes what this cursor has read. It gives out nothing more then.
    package private(set) var hasLostHistory: Bool = false
    private let filter: FeedFilter
    private let defect: Defect?
    private var readers: [Reader]
    private var records: ByteWriter = ByteWriter()
    private var spans: [FeedSpan] = []
    private var latestWrite: Timestamp

    package init(at progress: FeedProgress, filter: FeedFilter = FeedFilter(), defect: Defect? = nil) {
        self.defect = defect
        (self.filter, readers, latestWrite) = (filter, progress.logs.map { Reader(log: $0) }, progress.latestWrite)
    }

    /// How far it has turned entries into records.
    package var progress: FeedProgress { FeedProgress(readers.map(\.log)) }

    /// The positions after which it needs more.
    package var wanted: [FeedPosition] { readers.filter { $0.pending.isEmpty && $0.junction == nil }.map(\.log.position) }

    /// - Returns: whether the answer brings the log any further.
    @discardableResult
    package mutating func take(_ answer: FeedAnswer, after position: FeedPosition) -> Bool {
        guard let index = readers.firstIndex(where: { $0.log.position == position && $0.pending.isEmpty }) else { return false }
        switch answer {
        case .entries(let entries) where !entries.isEmpty: readers[index].pending = entries[...]
        case .junction(let junction) where junction.ends.contains(position):
            readers[index].junction = junction
            crossIfReached(junction)
        case .entries, .junction, .lost, .unknown: return false
        }
        return true
    }

    private mutating func crossIfReached(_ junction: FeedAnswer.Junction) {
        let ended: [Reader] = readers.filter { junction.ends.contains($0.log.position) && $0.pending.isEmpty }
        guard ended.count == junction.ends.count else { return }
        // The new shards have the highest mark of the old ones.
        let marks: [UInt64] = ended.map(\.log.mark)
        let mark: UInt64 = marks.contains(0) ? 0 : marks.max() ?? 0
        // Their lineage continues that of the first.
        let branch: Lineage.Branch? = ended.min { $0.log.position.log.shard < $1.log.position.log.shard }?.log.branch
        readers.removeAll { junction.ends.contains($0.log.position) }
        readers += junction.starts.map { Reader(log: FeedProgress.Log(at: $0, mark: mark, branch: branch)) }
        spans += FeedSpan.spans(of: junction)
    }

    /// - Returns: nil until it gets more answers.
    package mutating func next() -> FeedChunk? {
        for index in readers.indices {
            while readers[index].nextMark == nil, let entry = readers[index].pending.first {
                let mark: CutMark? = Self.mark(in: entry)
                if let mark, let branch = readers[index].log.branch, !mark.lineage.includes(branch) {
                    hasLostHistory = true
                    return nil
                }
                if mark?.number ?? 0 > readers[index].log.mark {
                    readers[index].nextMark = mark
                } else {
                    consumeEntry(of: index, with: mark)
                }
                if records.count >= Self.chunkBytes { return finishChunk(at: nil) }
            }
        }
        guard readers.allSatisfy({ $0.nextMark != nil || $0.junction != nil }) else { return nil }
        followClockBack()
        guard let point = reachedPoint else { return nil }
        let chunk: FeedChunk = finishChunk(at: point)
        for index in readers.indices where readers[index].nextMark?.number == point.cut {
            readers[index].log.mark = point.cut
            consumeEntry(of: index, with: readers[index].nextMark.take())
        }
        return chunk
    }

    /// A mark follows all writes of its log. If even the latest is much older than one of them, the ring's clock has been set back.
    private mutating func followClockBack() {
        guard let present = readers.compactMap(\.pending.first?.timestamp).max(), defect != .keepFutureWrites,
            ClockStep(from: latestWrite, to: present) == .back
        else { return }
        latestWrite = present
    }

    /// A log that has ended lies before every mark of the logs that it is about to merge with.
    private var reachedPoint: FeedChunk.Point? {
        let marks: [CutMark] = readers.compactMap(\.nextMark)
        guard let cut = marks.map(\.number).min(), let time = readers.compactMap(\.pending.first?.timestamp).min() else {
            return nil
        }
        let isConsistent: Bool =
            readers.allSatisfy { $0.log.mark > 0 } && !marks.contains { $0.forbidsSnapshot || $0.isAmidFlush }
        return FeedChunk.Point(
            cut: cut, time: time, latestWrite: latestWrite, isConsistent: isConsistent,
            isFinal: isConsistent && marks.count == readers.count && marks.allSatisfy(\.isFinal))
    }

    private mutating func finishChunk(at point: FeedChunk.Point?) -> FeedChunk {
        var chunk: FeedChunk = FeedChunk(endingAt: progress)
        (chunk.records, chunk.point, chunk.progress.latestWrite) = (records.bytes, point, latestWrite)
        chunk.spans = exchange(&spans, with: [])
        records = ByteWriter(reserving: min(records.count, Self.chunkBytes))
        return chunk
    }

    // MARK: Entries

    private static func mark(in entry: LogEntry) -> CutMark? {
        var found: CutMark?
        entry.forEachPlacedChange { change, slot in
            if Space(of: change.key, in: slot) == .cutMark { found = change.value.flatMap { CutMark($0) } ?? found }
        }
        return found
    }

    /// A flush comes first, since the keys that its own entry sets survive it.
    private mutating func consumeEntry(of index: Int, with mark: CutMark?) {
        guard let entry = readers[index].pending.popFirst() else { return }
        if let mark { readers[index].log.branch = mark.lineage.branches.last }
        let (version, sizeBefore): (Version, Int) = (entry.version, records.count)
        readers[index].log.position.version = version
        entry.forEachPlacedChange { change, slot in
            guard Space(of: change.key, in: slot) == .flush, let value = change.value,
                FlushMarker(Entry(value: Array(value), version: version, timestamp: entry.timestamp, expiry: nil))?.version
                    == version,
                let database = FlushMarker.database(ofName: change.key, in: slot), !filter.skipped.contains(database.number),
                database != .zero || readers.count == 1
            else { return }
            records.write(FeedRecord(.flush, of: [database.number], in: slot, at: version))
        }
        var isPlain: Bool = true
        entry.forEachPlacedChange { change, slot in
            guard filter.wants(change.key, in: slot) else { return isPlain = false }
            FeedRecord.write(change, in: slot, at: version, to: &records)
        }
        let bytes: Int = records.count - sizeBefore
        if bytes > 0 { latestWrite = max(latestWrite, entry.timestamp) }
        let role: FeedSpan.Role = isPlain ? .plain : FeedSpan.Role(of: entry, defect: defect)
        add(FeedSpan(in: readers[index].log.position.log, at: entry.timestamp, role, bytes: bytes))
    }

    /// Of the entries without records, only the prepares matter.
    private mutating func add(_ span: FeedSpan) {
        if case .prepare = span.role { return spans.append(span) }
        guard span.bytes > 0 else { return }
        guard let last = spans.last, (last.log, last.time, last.role) == (span.log, span.time, span.role) else {
            return spans.append(span)
        }
        spans[spans.count - 1].bytes += span.bytes
    }
}

extension LogEntry {
    /// Shows each change of an entry, patches included.
    func forEachPlacedChange(_ body: (ChangeView, Slot) -> Void) {
        let isShown: Bool = forEachView { change in
            if let slot = change.slot { body(change, slot) }
            return true
        }
        guard !isShown, case .several(let changes) = change else { return }
        for item in changes where item.change != .nothing {
            guard let slot = item.slot else { continue }
            item.key.withUnsafeBytes { key in
                guard case .set(let content, let expiry) = item.change else { return body(ChangeView(key: key), slot) }
                content.bytes.withUnsafeBytes {
                    body(ChangeView(key: key, value: $0, expiry: expiry, isCollection: content.isCollection), slot)
                }
            }
        }
    }
}

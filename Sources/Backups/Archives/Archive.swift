import TorcBackupFiles
import TorcConsole
import TorcFeed
import TorcModel
import TorcProtocol

/// Reads an archive, which `torc archive` may be writing meanwhile.
package final class Archive {
    /// A state consists of the chunks up to `point`, and of what `cut` keeps of those from there to `end`.
    private struct Selection {
        let point: FeedChunk.Point
        var rest: (cut: TimeCut, end: FeedChunk.Point)?
        let time: Timestamp
    }

    /// A `TimeCut` lies in the middle of the second that a restore may lack, which leaves room for the leaders' clocks to differ.
    private static let cutLeadMilliseconds: UInt64 = 500
    private static let windowsShownMax: Int = 10

    package let folder: String
    package let store: BackupStore
    package private(set) var catalog: ArchiveCatalog

    package init(_ folder: String, in store: BackupStore) throws(CLIError) {
        (self.folder, self.store, catalog) = (folder, store, ArchiveCatalog(names: try store.list(folder).map(\.name)))
    }

    package func segment(_ name: SegmentName) throws(CLIError) -> Segment { try Segment(name, in: folder, of: store) }

    var availableTimes: String {
        let windows: [String] = catalog.windows.map { "\($0.times.lowerBound.rfc3339) to \($0.times.upperBound.rfc3339)" }
        guard windows.count > Self.windowsShownMax else {
            return windows.isEmpty ? "no time yet" : windows.joined(separator: ", ")
        }
        return "\(windows[0]), …, " + windows.suffix(Self.windowsShownMax - 1).joined(separator: ", ")
    }

    /// Reads and checks all files that the state of that time needs.
    /// - Parameter takesFirst: matters if the ring's clock has shown the time more than once.
    package func state(at wanted: RestoreTime, takesFirst: Bool = false) throws(CLIError) -> any SavedState {
        let (time, plan): (Timestamp, ArchiveCatalog.Plan) = try plan(for: wanted, takesFirst: takesFirst)
        let segments: [SegmentName] = plan.segments
        let searched: [SegmentName] = Array(segments.drop { $0 != plan.candidates.first })
        let selection: Selection = try select(time, isInclusive: wanted == .latest, in: searched)
        let base: BackupChain = try BackupChain([path(ofSnapshot: plan.snapshot)], in: store)
        for name in searched.prefix(1) { try check(base.digest, isSnapshotOf: segmentOrJoined(name)) }
        let replay: ArchiveReplay = try ArchiveReplay(over: base, named: folder, asOf: selection.time, encrypts: store.encrypts)
        try forEachChunk(of: segments, ring: base.head.ring, in: selection, replay.add)
        return replay
    }

    private func plan(for wanted: RestoreTime, takesFirst: Bool) throws(CLIError) -> (Timestamp, ArchiveCatalog.Plan) {
        guard !catalog.isEmpty else { throw .refused("\(folder) is no archive: it has no file that torc ARCHIVE has written") }
        guard wanted != .latest || catalog.restoresPresent || catalog.windows.isEmpty else {
            throw .refused(
                "\(folder) lacks a snapshot or a file for its latest changes; with -at it can restore \(availableTimes)")
        }
        let time: Timestamp? = if case .at(let time) = wanted { time } else { catalog.windows.last?.times.upperBound }
        let plans: [ArchiveCatalog.Plan] = time.map(catalog.plans) ?? []
        guard let time, let plan = takesFirst && wanted != .latest ? plans.first : plans.last else {
            throw .refused("\(folder) does not have that time; it can restore \(availableTimes)")
        }
        if plans.count > 1, wanted != .latest, !takesFirst {
            RingConfiguration.warn(
                "the ring's clock was set back, and has shown that time twice; this is the later state, and -first takes the earlier"
            )
        }
        return (time, plan)
    }

    package func path(ofSnapshot number: Int) -> String { BackupStore.path(of: SegmentName.ofSnapshot(number), in: folder) }

    /// - Parameter digest: of the file that has the name of the segment's snapshot.
    package func check(_ digest: ContentDigest?, isSnapshotOf segment: Segment) throws(CLIError) {
        guard let number = segment.name.snapshot, let wanted = segment.snapshotDigest, digest != wanted else { return }
        throw .refused("\(path(ofSnapshot: number)) is not the snapshot that the archive has written under that name")
    }

    /// Reads only the head of one of the archive's files.
    package func ring(of name: String) throws(CLIError) -> String {
        if let segment = SegmentName(name) { return try Segment(segment, in: folder, of: store, readsChunks: false).ring }
        return try store.reader(of: store.open(BackupStore.path(of: name, in: folder))).head.ring
    }

    /// Takes the last consistent point without a write after `time`. If that is too old, it adds a part of what follows.
    /// - Parameter isInclusive: whether to take the writes of that very millisecond, which may have been sent just after `time`.
    private func select(_ time: Timestamp, isInclusive: Bool, in segments: [SegmentName]) throws(CLIError) -> Selection {
        var (point, spans, end): (FeedChunk.Point?, [FeedSpan], FeedChunk.Point?) = (nil, [], nil)
        try forEachChunk(of: segments, ring: nil) { chunk in
            if end == nil { spans += chunk.spans }
            guard let next = chunk.point, next.isConsistent else { return }
            if next.latestWrite < time || next.latestWrite == time && (isInclusive || point == nil) {
                (point, spans, end) = (next, [], nil)
            } else if end == nil, next.isRecent(at: time) {
                end = next
            }
        }
        if let point, point.isRecent(at: time) {
            return Selection(point: point, time: min(max(point.time, point.latestWrite), time))
        }
        guard let point, let end else { throw .refused("\(folder) is damaged: its files lack the times that their names give") }
        let moment: Timestamp = Timestamp(milliseconds: time.milliseconds.less(Self.cutLeadMilliseconds))
        return Selection(point: point, rest: (TimeCut(before: moment, in: spans), end), time: min(moment, end.time))
    }

    private func forEachChunk(
        of names: [SegmentName], ring: String, in selection: Selection, _ body: (FeedChunk) throws(CLIError) -> Void
    ) throws(CLIError) {
        var (isPastPoint, cut): (Bool, TimeCut?) = (false, selection.rest?.cut)
        try forEachChunk(of: names, ring: ring) { chunk throws(CLIError) in
            if let kept = isPastPoint ? cut?.applied(to: chunk) : chunk { try body(kept) }
            isPastPoint = isPastPoint || chunk.point == selection.point
            if chunk.point == selection.rest?.end { cut = nil }
        }
    }

    func checkAllFiles() throws(CLIError) {
        // The oldest segments may name a snapshot that retention has deleted.
        let named: [Int] = catalog.segments.compactMap(\.snapshot).filter { $0 >= catalog.segments[0].numbers.lowerBound }
        for number in catalog.snapshots.union(named).sorted() {
            let digest: ContentDigest = try store.check(store.open(path(ofSnapshot: number))).check.digest
            guard let first = catalog.segments.first(where: { $0.snapshot == number }) else { continue }
            try check(digest, isSnapshotOf: segmentOrJoined(first))
        }
        for (earlier, later) in zip(catalog.segments, catalog.segments.dropFirst())
        where later.numbers.lowerBound != earlier.numbers.upperBound + 1 {
            throw .refused("\(folder) lacks the file after \(earlier); it can restore \(availableTimes)")
        }
        let ring: String? = try catalog.segments.last.map { name throws(CLIError) in try segmentOrJoined(name).ring }
        try forEachChunk(of: catalog.segments, ring: ring) { chunk throws(CLIError) in
            guard (try? chunk.decodedRecords()) != nil else { throw .refused("\(folder) has changes that this torc cannot read") }
        }
    }

    /// Checks that each segment continues the one before it.
    private func forEachChunk(of names: [SegmentName], ring: String?, _ body: (FeedChunk) throws(CLIError) -> Void)
        throws(CLIError)
    {
        var (previous, progress, bytes): (Segment?, ProgressLine, UInt64) = (nil, ProgressLine("reading changes"), 0)
        defer { progress.end() }
        for (index, name) in names.enumerated() {
            let isRead: Bool = name.numbers.upperBound <= previous?.name.numbers.upperBound ?? 0
            guard !isRead else { continue }
            var next: Segment = try segmentOrJoined(name)
            let chunks: ArraySlice<FeedChunk> = Self.chunks(of: next, after: previous)
            let follows: Bool = next.name.numbers.lowerBound - 1 == previous?.name.numbers.upperBound
            guard next.ring == ring ?? next.ring, !follows || previous.map(next.continues) == true else {
                throw .refused("\(next.name) does not continue the file before it: two programs may have written to \(folder)")
            }
            for chunk in chunks {
                try body(chunk)
                bytes += UInt64(chunk.records.count)
            }
            next.chunks = next.chunks.suffix(1)
            previous = next
            progress.show(Double(index + 1) / Double(names.count), bytes: bytes)
        }
    }

    /// A file that was joined meanwhile may begin with chunks that have been read already.
    private static func chunks(of segment: Segment, after previous: Segment?) -> ArraySlice<FeedChunk> {
        guard let previous, segment.name.numbers.lowerBound <= previous.name.numbers.upperBound,
            let last = segment.chunks.firstIndex(where: { $0 == previous.chunks.last })
        else { return segment.chunks[...] }
        return segment.chunks[(last + 1)...]
    }

    private func segmentOrJoined(_ name: SegmentName) throws(CLIError) -> Segment {
        do throws(CLIError) { return try segment(name) } catch {
            catalog = ArchiveCatalog(names: try store.list(folder).map(\.name))
            guard let joined = catalog.segments.first(where: { $0.numbers.contains(name.numbers.lowerBound) }), joined != name
            else {
                throw error
            }
            return try segment(joined)
        }
    }
}

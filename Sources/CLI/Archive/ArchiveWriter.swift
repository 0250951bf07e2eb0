import TorcBackupFiles
import TorcFeed
import TorcModel

/// Writes the feed into an archive's segments, joins small ones, and deletes the files that are not needed any more.
///
/// Invariants:
/// - A segment names a snapshot only if it has no gap since that began, and all its points lie at or after the snapshot's cut.
/// - A call that throws has changed nothing in memory, and can be repeated.
/// - In a store without a lock, at most one of two writers keeps a segment of the same number: each lists it after writing it.
final class ArchiveWriter {
    private static let segmentBytes: Int = 16 << 20
    /// Small segments are joined up to these limits, so that a week is thousands of files instead of hundreds of thousands.
    private static let joinedBytesMax: Int = 8 << 20
    private static let joinedCountMax: Int = 150

    private let folder: String
    private let store: BackupStore
    private let isLocked: Bool
    /// True once this writer has stored a segment, or from the start if the folder is locked. Until then it may be the second one.
    private(set) var ownsFolder: Bool
    /// True if another writer has taken a segment's number. This one cannot go on then.
    private(set) var hasRival: Bool = false
    private(set) var catalog: ArchiveCatalog
    private var open: Segment
    private var openBytes: Int = 0
    /// The latest small segments, as one.
    private var joined: (segment: Segment, bytes: Int)?
    /// A complete snapshot whose cut the feed may not have reached yet.
    private var awaited: (number: Int, cut: UInt64)?
    private var reachedCut: UInt64 = 0

    init(_ archive: Archive, ring: String, skipping skipped: Set<UInt8>, isLocked: Bool = true) throws(CLIError) {
        (self.isLocked, ownsFolder) = (isLocked, isLocked)
        (folder, store, catalog) = (archive.folder, archive.store, archive.catalog)
        let name: SegmentName = SegmentName(numbers: catalog.nextNumber...catalog.nextNumber, snapshot: nil, times: nil)
        open = Segment(name: name, ring: ring, skipped: skipped, start: FeedProgress([]))
        guard let last = try catalog.segments.last.map(archive.segment) else { return }
        guard last.ring == ring else {
            throw .refused("\(folder) is the archive of another ring, \(last.ring): name a new folder")
        }
        guard last.skipped == skipped else { return }
        (open.start, open.name.snapshot) = (last.end, last.name.snapshot.flatMap { catalog.snapshots.contains($0) ? $0 : nil })
    }

    /// Where the feed has to go on; nil if it starts anew.
    var progress: FeedProgress? { open.end.logs.isEmpty ? nil : open.end }
    /// Where a restart would go on; nil if it would start anew.
    var storedProgress: FeedProgress? { open.start.logs.isEmpty ? nil : open.start }
    var hasChunks: Bool { !open.chunks.isEmpty }
    var isFull: Bool { openBytes >= Self.segmentBytes }
    /// The one that the present state is restored from, or soon will be.
    var snapshot: Int? { awaited?.number ?? open.name.snapshot }
    /// The number for a snapshot that begins now.
    var nextSnapshot: Int { open.name.numbers.lowerBound }
    /// The latest time that can be restored.
    var latestTime: Timestamp? { catalog.segments.last.flatMap { $0.snapshot == nil ? nil : $0.times?.upperBound } }

    func add(_ chunk: FeedChunk) throws(CLIError) {
        if chunk.isStart {
            try flush()
            (open.name.snapshot, awaited, reachedCut) = (nil, nil, 0)
        } else if let (number, cut) = awaited, max(reachedCut, chunk.point?.cut ?? 0) >= cut {
            try flush()
            (open.name.snapshot, awaited) = (number, nil)
        }
        open.chunks.append(chunk)
        openBytes += chunk.size
        guard let point = chunk.point else { return }
        reachedCut = point.cut
        if case let time = max(point.time, point.latestWrite), point.isConsistent, point.isRecent(at: time) {
            open.name.include(time)
        }
    }

    /// The file is stored, and was begun after the latest chunk that `isStart`.
    func add(snapshot number: Int, at cut: UInt64) {
        catalog.add(snapshot: number)
        awaited = (number, cut)
    }

    func flush() throws(CLIError) {
        guard hasChunks else { return }
        if let (segment, bytes) = joined, !continues(segment) || bytes + openBytes > Self.joinedBytesMax {
            if segment.name.numbers.count > 1 { try put(segment) }
            joined = nil
        }
        try put(open)
        if var (segment, bytes) = joined.take() {
            segment.name.numbers = segment.name.numbers.lowerBound...open.name.numbers.upperBound
            for case let time? in [open.name.times?.lowerBound, open.name.times?.upperBound] { segment.name.include(time) }
            segment.chunks += open.chunks
            bytes += openBytes
            joined = (segment, bytes)
        } else if openBytes < Self.joinedBytesMax / 2 {
            joined = (open, openBytes)
        }
        (open.name.numbers, open.name.times) = (catalog.nextNumber...catalog.nextNumber, nil)
        (open.start, open.chunks, openBytes) = (open.end, [], 0)
    }

    private func continues(_ segment: Segment) -> Bool {
        segment.name.snapshot == open.name.snapshot && open.chunks.first?.isStart != true
            && segment.name.numbers.count < Self.joinedCountMax
    }

    private func put(_ segment: Segment) throws(CLIError) {
        if !ownsFolder { try checkForRival(of: segment.name) }
        let file: any ByteSink = try store.create(BackupStore.path(of: segment.name.description, in: folder))
        do throws(CLIError) {
            try segment.write(to: file)
            try file.finish()
        } catch {
            file.discard()
            throw error
        }
        if !isLocked, segment.name.numbers.count == 1 { try checkForRival(of: segment.name) }
        ownsFolder = true
        catalog.add(segment.name)
    }

    /// Takes its own file back if there is one.
    private func checkForRival(of name: SegmentName) throws(CLIError) {
        let found: [BackupStore.Item] = try store.list(folder, startingWith: name.start)
        guard found.contains(where: { $0.name != name.description && SegmentName($0.name) != nil }) else { return }
        for own in found where own.name == name.description { try store.remove(own.path) }
        hasRival = true
        throw .refused("another torc ARCHIVE is writing to \(folder)")
    }

    func retain(from time: Timestamp) { catalog.retain(from: time) }

    /// - Returns: false if there was none to delete.
    func deleteObsoleteFile() throws(CLIError) -> Bool {
        guard let name = catalog.nextObsolete else { return false }
        try store.remove(BackupStore.path(of: name, in: folder))
        catalog.noteDeleted()
        return true
    }
}

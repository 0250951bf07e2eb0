import TorcBackupFiles
import TorcBackups
import TorcConsole
import TorcFeed
import TorcModel

/// Writes the feed into an archive's segments, joins small ones, and deletes the files that are not needed any more.
///
/// Invariants:
/// - A segment names a snapshot only if it has no gap since that began, and all its points lie at or after the snapshot's cut.
/// - The ring's clock does not jump within a segment.
/// - It deletes no file of another ring.
/// - A call that throws has changed nothing in memory, and can be repeated.
/// - In a store without a lock, at most one of two writers keeps a segment of the same number: each lists it after writing it.
final class ArchiveWriter {
    private static let segmentBytes: Int = 16 << 20
    /// Small segments are joined up to these limits, so that a week is thousands of files instead of hundreds of thousands.
    private static let joinedBytesMax: Int = 8 << 20
    private static let joinedCountMax: Int = 150

    private let archive: Archive
    private var folder: String { archive.folder }
    private var store: BackupStore { archive.store }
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
    private var awaited: SnapshotJob.Snapshot?
    private var reachedCut: UInt64 = 0
    /// The files that this writer has stored, and not yet deleted.
    private var ownFiles: Set<String> = []
    /// False while the stored files lack a change, or a point after it.
    private(set) var isSettled: Bool = false
    private var awaitsPoint: Bool = true
    /// The latest point that can be restored once it is stored, and the cut of the latest one that is.
    private(set) var latestPoint: FeedChunk.Point?
    private(set) var storedCut: UInt64 = 0
    /// Why it cannot go on where the files end.
    private(set) var startProblem: String?

    init(_ archive: Archive, ring: String, skipping skipped: Set<UInt8>, isLocked: Bool = true) throws(CLIError) {
        (self.isLocked, ownsFolder) = (isLocked, isLocked)
        (self.archive, catalog) = (archive, archive.catalog)
        let name: SegmentName = SegmentName(numbers: catalog.nextNumber...catalog.nextNumber, snapshot: nil, times: nil)
        open = Segment(name: name, ring: ring, skipped: skipped, start: FeedProgress([]))
        try checkRing()
        do throws(CLIError) {
            guard let last = try catalog.segments.last.map(archive.segment), last.skipped == skipped else { return }
            open.start = last.end
            (open.name.snapshot, open.snapshotDigest) = (last.name.snapshot, last.snapshotDigest)
        } catch {
            guard error.isDamage else { throw error }
            startProblem = error.message
        }
    }

    /// Goes by the latest segment that can be read, or else by a snapshot.
    private func checkRing() throws(CLIError) {
        var damage: CLIError?
        for name in catalog.segments.reversed().map(\.description) + catalog.snapshots.sorted(by: >).map(SegmentName.ofSnapshot) {
            let ring: String
            do throws(CLIError) { ring = try archive.ring(of: name) } catch {
                guard error.isDamage else { throw error }
                damage = damage ?? error
                continue
            }
            guard ring == open.ring else {
                throw .refused("\(folder) is the archive of another ring, \(ring): name a new folder")
            }
            return
        }
        if let damage {
            throw .refused("\(damage.message), and no other file shows whose archive \(folder) is: name a new folder")
        }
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
    /// Nil while no snapshot goes with the latest segment.
    var claim: ArchiveAudit.Claim? {
        guard let last = catalog.segments.last, let snapshot = last.snapshot, snapshot == open.name.snapshot else { return nil }
        return ArchiveAudit.Claim(snapshot: snapshot, lastSegment: last.numbers.upperBound)
    }

    func add(_ chunk: FeedChunk) throws(CLIError) {
        let time: Timestamp? = chunk.point?.restorableTime
        if chunk.isStart {
            try flush()
            dropSnapshot()
            reachedCut = 0
        } else if let snapshot = awaited, max(reachedCut, chunk.point?.cut ?? 0) >= snapshot.cut {
            try flush()
            (open.name.snapshot, open.snapshotDigest, awaited) = (snapshot.number, snapshot.digest, nil)
            (awaitsPoint, isSettled) = (true, false)
        } else if Self.isJump(from: open.name, to: time) {
            try flush()
        }
        open.chunks.append(chunk)
        openBytes += chunk.size
        if !chunk.records.isEmpty { (awaitsPoint, isSettled) = (true, false) }
        if let point = chunk.point { reachedCut = point.cut }
        guard let time else { return }
        open.name.include(time)
        (awaitsPoint, latestPoint) = (false, chunk.point)
    }

    private static func isJump(from name: SegmentName, to time: Timestamp?) -> Bool {
        guard let last = name.times?.upperBound, let time else { return false }
        return ClockStep(from: last, to: time) != .small
    }

    /// The changes from here on need a new snapshot.
    func dropSnapshot() {
        (open.name.snapshot, open.snapshotDigest, awaited) = (nil, nil, nil)
        (awaitsPoint, isSettled, storedCut) = (true, false, 0)
    }

    /// The file is stored, and was begun after the latest call of `dropSnapshot`.
    func add(_ snapshot: SnapshotJob.Snapshot) {
        catalog.add(snapshot: snapshot.number)
        ownFiles.insert(SegmentName.ofSnapshot(snapshot.number))
        awaited = snapshot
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
        if open.name.snapshot != nil, open.name.times != nil { storedCut = latestPoint?.cut ?? 0 }
        isSettled = !awaitsPoint
        (open.name.numbers, open.name.times) = (catalog.nextNumber...catalog.nextNumber, nil)
        (open.start, open.chunks, openBytes) = (open.end, [], 0)
    }

    private func continues(_ segment: Segment) -> Bool {
        segment.name.snapshot == open.name.snapshot && open.chunks.first?.isStart != true
            && segment.name.numbers.count < Self.joinedCountMax
            && !Self.isJump(from: segment.name, to: open.name.times?.lowerBound)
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
        ownFiles.insert(segment.name.description)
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

    func retain(_ span: Duration) { catalog.retain(span) }

    /// - Returns: false if there was none to delete.
    func deleteObsoleteFile() throws(CLIError) -> Bool {
        guard let name = catalog.nextObsolete else { return false }
        let path: String = BackupStore.path(of: name, in: folder)
        if ownFiles.contains(name) ? true : try !isForeign(name) {
            try store.remove(path)
        } else {
            RingConfiguration.warn("\(path) is kept, since it is another ring's, or needs another key")
        }
        ownFiles.remove(name)
        catalog.noteDeleted()
        return true
    }

    private func isForeign(_ name: String) throws(CLIError) -> Bool {
        do throws(CLIError) { return try archive.ring(of: name) != open.ring } catch {
            guard error.isDamage || error.isAboutKey else { throw error }
            return error.isAboutKey
        }
    }
}

extension CLIError {
    /// Of a failure to read a file: true if the file itself is at fault, and not the store, a permission or the key.
    fileprivate var isDamage: Bool { code != .unavailable && !isDenied && !isAboutKey }
}

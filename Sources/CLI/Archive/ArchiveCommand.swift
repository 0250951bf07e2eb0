import Glibc
import TorcBackupFiles
import TorcBase
import TorcFeed
import TorcModel
import TorcS3

/// ARCHIVE: keeps writing the ring's changes to a folder, and a snapshot now and then. The folder is all its state.
final class ArchiveCommand {
    private static let segmentSpan: Duration = .seconds(2)
    private static let retainEvery: Duration = .seconds(60)
    private static let reportEvery: Duration = .seconds(10)
    private static let retryAfter: Duration = .seconds(30)
    /// A snapshot is also due after this many bytes of changes, or after four times its own size if that is more. That bounds a restore's work.
    private static let changeBytesMin: UInt64 = 1 << 30

    private let options: ArchiveOptions
    private let place: RingPlace
    private let printer: Printer
    private let filter: FeedFilter
    private let queue: FeedQueue
    private let writer: ArchiveWriter
    private let lock: BackupFile?
    private var job: SnapshotJob?
    private var snapshotDueAt: ContinuousClock.Instant = .now
    private var changeBytesLeft: UInt64 = changeBytesMin
    private var flushAt: ContinuousClock.Instant = .now
    private var retainAt: ContinuousClock.Instant = .now
    private var reportAt: ContinuousClock.Instant = .now
    private var isRestorable: Bool = false

    init(_ options: ArchiveOptions, of place: RingPlace, printer: Printer) throws(CLIError) {
        (self.options, self.place, self.printer) = (options, place, printer)
        filter = FeedFilter(skipping: Set(options.skipped.map { UInt8($0) }))
        lock = S3Location.isLocation(options.folder) ? nil : try Self.claim(options.folder)
        let archive: Archive = try Archive(options.folder, in: BackupStore(keyFile: options.backup.keyFile))
        queue = try FeedQueue(encrypts: archive.store.encrypts)
        writer = try ArchiveWriter(archive, ring: place.id, skipping: filter.skipped, isLocked: lock != nil)
        // A running archive stores its next segment first, so it is this one that gives up.
        if lock == nil, !archive.catalog.isEmpty { flushAt += Self.segmentSpan + .seconds(1) }
        let first: Timestamp? = archive.catalog.segments.first { $0.snapshot == writer.snapshot && $0.times != nil }?.times?
            .lowerBound
        guard writer.snapshot != nil, let first else { return }
        snapshotDueAt += snapshotSpan - .milliseconds(BackupCommand.now.milliseconds.less(first.milliseconds))
    }

    /// The archive holds up to this much more than its window.
    private var snapshotSpan: Duration { min(max(options.window / 7, .seconds(5)), .seconds(86_400)) }

    /// Makes the folder, locks it, and deletes the files that an earlier process did not finish.
    private static func claim(_ folder: String) throws(CLIError) -> BackupFile {
        guard mkdir(folder, 0o700) == 0 || errno == EEXIST else { throw BackupFile.failure("cannot make \(folder)") }
        let lock: BackupFile = try BackupFile.read(folder)
        guard flock(lock.descriptor, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK else {
            throw .refused("another torc ARCHIVE is writing to \(folder)")
        }
        for name in BlockingFile.names(in: folder) ?? [] where name.hasSuffix(".partial") {
            let whole: String = String(name.dropLast(".partial".count))
            if SegmentName(whole) != nil || SegmentName.snapshot(named: whole) != nil { unlink("\(folder)/\(name)") }
        }
        return lock
    }

    func run() throws(CLIError) -> ExitCode {
        let tap: FeedTap = try FeedTap(of: place, from: writer.progress, filter: filter, into: queue)
        defer { job?.cancel() }
        return try Interruption.watch { () throws(CLIError) in
            while !Interruption.isRequested {
                let chunk: FeedChunk? = try tap.next(within: .milliseconds(100))
                if let chunk { try add(chunk) }
                if writer.isFull || writer.hasChunks && .now >= flushAt { try flush() }
                tap.noteStored(writer.storedProgress)
                guard writer.ownsFolder else { continue }
                try superviseSnapshots()
                if chunk == nil || !writer.hasChunks { tidy() }
            }
            while let chunk = try tap.next(within: .zero) {
                try add(chunk)
                if writer.isFull { try flush() }
            }
            try flush()
            if let time = writer.latestTime { printer.line("stopped; the archive reaches to \(time.rfc3339)") }
            return .ok
        }
    }

    private func add(_ chunk: FeedChunk) throws(CLIError) {
        if chunk.isStart {
            job?.cancel()
            (snapshotDueAt, isRestorable) = (.now, false)
        }
        try persistently { () throws(CLIError) in try writer.add(chunk) }
        changeBytesLeft = changeBytesLeft.less(UInt64(chunk.records.count))
    }

    private func flush() throws(CLIError) {
        flushAt = .now + Self.segmentSpan
        try persistently(writer.flush)
        guard let time = writer.latestTime else { return }
        if !exchange(&isRestorable, with: true) {
            printer.line("\(options.folder) can restore \(time.rfc3339), and follows the ring")
        }
        guard .now >= reportAt else { return }
        reportAt = .now + Self.reportEvery
        try Background.start { [place] in place.report(.archive, asOf: time) }
    }

    /// Waits for a store that has worked before. The feed queues up meanwhile.
    private func persistently(_ write: () throws(CLIError) -> Void) throws(CLIError) {
        var hasWarned: Bool = false
        while true {
            do throws(CLIError) {
                try write()
                if hasWarned { printer.error("\(options.folder) takes files again") }
                return
            } catch {
                guard !Interruption.isRequested, !writer.catalog.isEmpty, !writer.hasRival else { throw error }
                if !exchange(&hasWarned, with: true) { printer.error("\(error.message); trying again until it works") }
                sleep(1)
            }
        }
    }

    private func superviseSnapshots() throws(CLIError) {
        if let job {
            guard let result = job.result else { return }
            self.job = nil
            guard !job.isCancelled else { return }
            do throws(CLIError) {
                let (cut, bytes): (UInt64, UInt64) = try result.get()
                writer.add(snapshot: job.number, at: cut)
                (snapshotDueAt, changeBytesLeft) = (.now + snapshotSpan, max(4 * bytes, Self.changeBytesMin))
            } catch {
                guard error.code == .unavailable || !writer.catalog.windows.isEmpty else { throw error }
                printer.error("the snapshot has failed, and will be tried again: \(error.message)")
                (snapshotDueAt, changeBytesLeft) = (.now + Self.retryAfter, Self.changeBytesMin)
            }
        } else if writer.progress != nil, .now >= snapshotDueAt || changeBytesLeft == 0,
            writer.snapshot != writer.nextSnapshot
        {
            job = try SnapshotJob(writer.nextSnapshot, of: place, options, filter)
        }
    }

    /// Deletes files for a moment at most, so that the next segment is not late.
    private func tidy() {
        guard .now >= retainAt || writer.catalog.nextObsolete != nil && isRestorable else { return }
        if .now >= retainAt, let latest = writer.latestTime {
            writer.retain(from: Timestamp(milliseconds: latest.milliseconds.less(options.window.wholeMilliseconds)))
            (retainAt, isRestorable) = (.now + min(Self.retainEvery, snapshotSpan), true)
        }
        let end: ContinuousClock.Instant = .now + .milliseconds(300)
        while .now < end, (try? writer.deleteObsoleteFile()) == true {}
    }
}

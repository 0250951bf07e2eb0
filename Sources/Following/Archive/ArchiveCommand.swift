import Glibc
import TorcBackupFiles
import TorcBackups
import TorcBase
import TorcConsole
import TorcFeed
import TorcModel
import TorcRingAccess
import TorcS3

/// ARCHIVE: keeps writing the ring's changes to a folder, and a snapshot now and then. The folder is all its state.
package final class ArchiveCommand {
    private static let segmentSpan: Duration = .seconds(2)
    /// An object store bills each request. So there, an idle archive stores a segment less often, and checks its files less often.
    private static let idleSpanInS3: Duration = .seconds(120)
    private static let auditSpan: (folder: Duration, s3: Duration) = (.seconds(5), .seconds(60))
    /// How long a stop waits for the ring's last writes.
    private static let stopPatience: Duration = .seconds(10)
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
    private var idleFlushAt: ContinuousClock.Instant = .now
    private var retainAt: ContinuousClock.Instant = .now
    private var reportAt: ContinuousClock.Instant = .now
    private var isRestorable: Bool = false

    package init(_ options: ArchiveOptions, of place: RingPlace, printer: Printer) throws(CLIError) {
        (self.options, self.place, self.printer) = (options, place, printer)
        Printer.beginTimestamps()
        filter = FeedFilter(skipping: Set(options.skipped.map { UInt8($0) }))
        lock = S3Location.isLocation(options.folder) ? nil : try Self.claim(options.folder)
        let archive: Archive = try Archive(options.folder, in: BackupStore(keyFile: options.backup.keyFile))
        queue = try FeedQueue(encrypts: archive.store.encrypts)
        writer = try ArchiveWriter(archive, ring: place.id, skipping: filter.skipped, isLocked: lock != nil)
        if let problem = writer.startProblem { printer.error("\(problem), so a new snapshot is needed") }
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

    package func run() throws(CLIError) -> ExitCode {
        let tap: FeedTap = try FeedTap(of: place, from: writer.progress, filter: filter, into: queue)
        let files: Archive = try Archive(options.folder, in: BackupStore(keyFile: options.backup.keyFile))
        let audit: AuditThread = try AuditThread(
            ArchiveAudit(files, ring: place.id), every: lock == nil ? Self.auditSpan.s3 : Self.auditSpan.folder)
        defer { job?.cancel() }
        return try Interruption.watch { () throws(CLIError) in
            while !Interruption.isRequested {
                let chunk: FeedChunk? = try tap.next(within: .milliseconds(100))
                if let chunk { try add(chunk) }
                if writer.isFull || writer.hasChunks && .now >= (writer.isSettled ? idleFlushAt : flushAt) { try flush() }
                tap.noteStored(writer.storedProgress)
                guard writer.ownsFolder else { continue }
                if case .success(let problem)? = audit.finding(for: writer.claim) { onAudit(finding: problem) }
                try superviseSnapshots()
                if .now >= reportAt { try Background.start(report()) }
                if chunk == nil || !writer.hasChunks { tidy() }
            }
            return try stop(after: tap, audit)
        }
    }

    private func onAudit(finding problem: String?) {
        if let problem {
            printer.error("\(options.folder) cannot restore the present, so a new snapshot is needed: \(problem)")
            writer.dropSnapshot()
            needSnapshot()
        } else if let time = writer.latestTime, !exchange(&isRestorable, with: true) {
            printer.line("\(options.folder) can restore \(time.rfc3339), and follows the ring")
            reportAt = .now
        }
    }

    /// Stores the feed up to a point that has every write acknowledged before now.
    private func stop(after tap: FeedTap, _ audit: AuditThread) throws(CLIError) -> ExitCode {
        let (end, present): (ContinuousClock.Instant, Monitor<UInt64>) = (.now + Self.stopPatience, Monitor(.max))
        try Background.start { [place] in
            if let cut = try? SlotSource(place.connect()).presentCut() { present.withLock { $0 = cut } }
        }
        var isComplete: Bool { writer.storedCut >= present.withLock { $0 } }
        // What is queued is stored however long that takes.
        while !isComplete, case let chunk = try tap.next(within: .milliseconds(20)), chunk != nil && tap.isBehind || .now < end {
            if let chunk { try add(chunk) }
            if writer.isFull || writer.latestPoint?.cut ?? 0 >= present.withLock({ $0 }) { try flush() }
            if writer.ownsFolder { try superviseSnapshots() }
        }
        try flush()
        guard let time = writer.latestTime, isComplete || writer.latestPoint?.isFinal == true else {
            let reach: String =
                writer.catalog.windows.last.map { "reaches to \($0.times.upperBound.rfc3339)" } ?? "has no snapshot yet"
            throw CLIError(message: "stopped without the ring's last writes; the archive \(reach)", code: .unavailable)
        }
        if let claim = writer.claim, let problem = try audit.problem(with: claim) {
            throw CLIError(message: "stopped, and \(options.folder) cannot restore the present: \(problem)", code: .unavailable)
        }
        report()()
        printer.line("stopped; the archive reaches to \(time.rfc3339)")
        return .ok
    }

    private func needSnapshot() {
        job?.cancel()
        (snapshotDueAt, isRestorable) = (.now, false)
    }

    private func add(_ chunk: FeedChunk) throws(CLIError) {
        if chunk.isStart { needSnapshot() }
        try persistently { () throws(CLIError) in try writer.add(chunk) }
        changeBytesLeft = changeBytesLeft.less(UInt64(chunk.records.count))
    }

    private func flush() throws(CLIError) {
        flushAt = .now + Self.segmentSpan
        // Writes to skipped databases look like idle time, but fill the nodes' backlog.
        idleFlushAt = lock == nil && filter.skipped.isEmpty ? .now + Self.idleSpanInS3 : flushAt
        try persistently(writer.flush)
    }

    /// - Returns: the request that tells the ring how far the archive reaches. While nothing changes, that is the present.
    private func report() -> () -> Void {
        reportAt = .now + Self.reportEvery
        let present: Timestamp? = writer.isSettled && writer.latestTime != nil ? writer.latestPoint?.time : nil
        guard let time = present ?? writer.catalog.windows.last?.times.upperBound else { return {} }
        return { [place, gaps = writer.catalog.gapCount] in place.report(.archive, asOf: time, gaps: gaps) }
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
                let snapshot: SnapshotJob.Snapshot = try result.get()
                writer.add(snapshot)
                (snapshotDueAt, changeBytesLeft) = (.now + snapshotSpan, max(4 * snapshot.bytes, Self.changeBytesMin))
            } catch {
                guard error.code == .unavailable || !writer.catalog.windows.isEmpty else { throw error }
                printer.error("the snapshot has failed, and will be tried again: \(error.message)")
                (snapshotDueAt, changeBytesLeft) = (.now + Self.retryAfter, Self.changeBytesMin)
            }
        } else if writer.hasChunks, .now >= snapshotDueAt || changeBytesLeft == 0,
            writer.snapshot != writer.nextSnapshot
        {
            job = try SnapshotJob(writer.nextSnapshot, of: place, options, filter)
        }
    }

    /// Deletes files for a moment at most, so that the next segment is not late.
    private func tidy() {
        guard .now >= retainAt || writer.catalog.nextObsolete != nil && isRestorable else { return }
        if .now >= retainAt, isRestorable {
            writer.retain(options.window)
            retainAt = .now + min(Self.retainEvery, snapshotSpan)
        }
        let end: ContinuousClock.Instant = .now + .milliseconds(300)
        while .now < end, (try? writer.deleteObsoleteFile()) == true {}
    }
}

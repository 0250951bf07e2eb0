import Glibc
import TorcBackupFiles
import TorcBackups
import TorcBase
import TorcConsole
import TorcFeed
import TorcModel
import TorcProtocol
import TorcRequests
import TorcRingAccess

/// STANDBY: keeps a ring a copy of another. The standby stores how far it has come, so this process has no state of its own.
package final class StandbyCommand {
    /// A run of changes without a consistent point is applied in parts of this size.
    private static let batchBytesMax: Int = 64 << 20
    /// A follower that is behind passes points, up to this many bytes and this much of the source's time. Readers wait for each batch.
    private static let catchUpBytesMax: Int = 4 << 20
    private static let catchUpMillisecondsMax: UInt64 = 10_000
    private static let copyBytes: Int = 4 << 20

    private let options: StandbyOptions
    private let ring: StandbyRing
    private let source: RingPlace
    private let printer: Printer
    private lazy var configuration: StandbyConfiguration = StandbyConfiguration(of: ring, printer: printer)
    /// The source's users at the last `checkProtection`.
    private var checkedUsers: [SavedUser]?
    private var isFollowing: Bool = false

    package init(_ options: StandbyOptions, at place: RingPlace, from source: RingPlace, printer: Printer) throws(CLIError) {
        (self.options, ring, self.source, self.printer) = (options, try StandbyRing(place), source, printer)
        guard place.id != source.id else { throw .refused("that is the same ring: name the standby with -server") }
        // These refuse a ring or a user that cannot take part, before anything is changed.
        try source.checkCanBeFollowed()
        _ = try FeedClient(source).start()
        try checkProtection()
    }

    package func run() throws(CLIError) -> ExitCode {
        try Interruption.watch { () throws(CLIError) in
            while !Interruption.isRequested {
                do throws(CLIError) {
                    try follow(from: prepare())
                } catch {
                    guard let state = overtakingState() else { throw error }
                    // Otherwise the ring has finished a batch by itself, while this process stood still.
                    guard state.phase == .promoted else { continue }
                    printer.line("the standby has been promoted")
                    break
                }
            }
            return .ok
        }
    }

    /// Invariant: the standby gets no data that the source keeps from clients without a login, while it would show that to them.
    private func checkProtection() throws(CLIError) {
        guard try ring.place.isReadableByAnyone(), try !source.isReadableByAnyone() else { return }
        throw .refused(
            "the source is protected, but anybody may read the standby: run torc -server \(ring.place.servers[0]) CONFIG SET requirepass PASSWORD, "
                + "and log in there with -password-file")
    }

    private func follow(from start: FeedProgress?) throws(CLIError) {
        var progress: FeedProgress? = start
        try adopt(FollowedConfiguration(from: ConfigurationClient(source)))
        let watcher: SourceWatcher = try SourceWatcher(source)
        while !Interruption.isRequested {
            // No part of a change is applied while the rest could still be lost with the source.
            let queue: FeedQueue = try FeedQueue(awaitsPoints: true)
            try follow(FeedTap(of: source, from: progress.take(), filter: .ofStandby, into: queue), watcher)
            if !Interruption.isRequested { printer.error("the standby's data does not fit the changes, so it is copied again") }
        }
    }

    /// - Returns: where to go on; nil if a snapshot is needed.
    private func prepare() throws(CLIError) -> FeedProgress? {
        _ = try FeedClient(ring.place).start()
        if let state = ring.state, state.source == source.id, state.phase != .promoted, try ring.mode() == .yes {
            try ring.takeOver()
            guard let state = ring.state, state.phase != .copying else { return nil }
            return FeedProgress(stored: state.progress)
        }
        let keys: KeyWriter = KeyWriter(ring.place)
        for database in options.flushes ? [] : [.zero] + Database.others {
            guard let key = try keys.anyKey(in: database) else { continue }
            throw CLIError(message: "the ring has keys of its own, such as \(key): -flush deletes them", code: .keyNotFound)
        }
        guard options.flushes || ring.state?.phase != .promoted else {
            throw CLIError(message: "the ring has been promoted: -flush makes it a standby again", code: .keyNotFound)
        }
        try ring.store(StandbyState(source: source.id, mask: Self.newMask))
        try ring.set(.yes)
        return nil
    }

    private static var newMask: PageMask { PageMask(high: .random(in: 0...UInt64.max), low: .random(in: 0...UInt32.max)) }

    /// The state of whoever has shut this process out, if anybody has. A promotion does that a moment before it ends.
    /// If it was the ring, this waits until that has finished the batch. Otherwise the two could keep shutting each other out.
    private func overtakingState() -> StandbyState? {
        let serial: UInt64? = ring.state?.serial
        var looksLeft: Int = 25
        while looksLeft > 0 {
            guard (try? ring.reload()) != nil, let state = ring.state, state.serial != serial else { return nil }
            let isOfRing: Bool = state.writer == StandbyState.ringWriter
            if state.phase == .promoted || isOfRing && (!state.hasStepsLeft || Interruption.isRequested) { return state }
            if !isOfRing { looksLeft -= 1 }
            usleep(200_000)
        }
        return nil
    }

    /// Returns if the user interrupts, or the standby's data does not fit.
    private func follow(_ tap: FeedTap, _ watcher: SourceWatcher) throws(CLIError) {
        var batch: MirrorBatch = MirrorBatch(mask: ring.state?.mask ?? Self.newMask)
        while !Interruption.isRequested {
            guard var chunk = try tap.next(within: .seconds(1)) else {
                // This notices a promotion while the source is gone.
                try ring.update { ($0.stepCount, $0.stepsDone) = (0, 0) }
                continue
            }
            if chunk.isStart {
                tap.noteStored(chunk.progress)
                // During the download, the ring would take the last batch for an abandoned one.
                try ring.update { ($0.stepCount, $0.stepsDone) = (0, 0) }
                guard let end = try copy(beside: tap), let mask = ring.state?.mask else { return }
                (chunk, batch) = (end, MirrorBatch(mask: mask))
            }
            do throws(DecodeError) { for record in try chunk.decodedRecords() { try batch.add(record) } } catch { return }
            guard chunk.point?.isConsistent == true || batch.bytes >= Self.batchBytesMax, let next = state(after: chunk) else {
                continue
            }
            if tap.continuesWithoutGap, mayGrow(batch, beyond: next) { continue }
            guard try ring.apply(batch.takeSteps(), reaching: next) else { return }
            tap.noteStored(chunk.progress)
            // The batch has shown that the source is still the same ring, and that nobody has taken over. PROMOTE makes the last copy.
            if next.phase != .final, let latest = watcher.takeLatest() { try adopt(latest) }
            guard next.phase != .partial, BackupCommand.now.milliseconds.less(next.time.milliseconds) < 2_000 else { continue }
            if !exchange(&isFollowing, with: true) { printer.line("the standby has caught up, and follows ring \(source.id)") }
        }
    }

    /// A batch takes several round trips however small it is, so with one for each point a slow standby would never catch up.
    private func mayGrow(_ batch: MirrorBatch, beyond next: StandbyState) -> Bool {
        guard let stored = ring.state, stored.phase == .consistent else { return false }
        return batch.bytes < Self.catchUpBytesMax
            && next.time.milliseconds.less(stored.time.milliseconds) < Self.catchUpMillisecondsMax
    }

    private func adopt(_ latest: FollowedConfiguration) throws(CLIError) {
        let copied: [UInt64] = configuration.copy(latest)
        // Without the list of users, only a new probe shows that the source has been protected since.
        if case let users = try? latest.users.get(), users == nil || users != checkedUsers {
            do throws(CLIError) {
                try checkProtection()
                checkedUsers = users
            } catch { if !error.isPassing { throw error } }
        }
        if copied != ring.state?.copiedLogins { try ring.update { $0.copiedLogins = copied } }
    }

    private func state(after chunk: FeedChunk) -> StandbyState? {
        guard var state = ring.state else { return nil }
        var progress: ByteWriter = ByteWriter()
        progress.write(chunk.progress)
        (state.progress, state.phase) = (progress.bytes, .partial)
        if let point = chunk.point, point.isConsistent {
            (state.time, state.phase) = (point.time, point.isFinal ? .final : .consistent)
        }
        return state
    }

    /// Downloads all of a snapshot before it deletes anything, so the standby keeps its state if the source is lost meanwhile.
    /// - Returns: the end of the snapshot in the feed, without records; nil if the user has interrupted.
    private func copy(beside tap: FeedTap) throws(CLIError) -> FeedChunk? {
        isFollowing = false
        while !Interruption.isRequested {
            printer.line("copying ring \(source.id)")
            let file: BackupFile = try BackupFile.temporary()
            var copy: RingCopy = RingCopy(of: source, with: RingConfiguration(), bytesPerSecond: options.bytesPerSecond)
            copy.isCancelled = { Interruption.isRequested }
            guard let end = try tap.skip(toCut: copy.write(to: file).cut) else { return nil }
            guard let point = end.point else { continue }
            try load(BackupChain(files: [file]))
            return FeedChunk(
                [], endingAt: end.progress, point: .init(cut: point.cut, time: point.time, latestWrite: point.latestWrite))
        }
        return nil
    }

    /// A new mask keeps the new pages apart from those of an earlier copy, which are being collected.
    private func load(_ snapshot: BackupChain) throws(CLIError) {
        var state: StandbyState = StandbyState(source: source.id, mask: Self.newMask)
        state.copiedLogins = ring.state?.copiedLogins ?? []
        try ring.store(state)
        var (write, bytes, total): (MirrorWrite, Int, UInt64) = (MirrorWrite(.copy, mask: state.mask), 0, 0)
        var progress: ProgressLine = ProgressLine("loading")
        defer { progress.end() }
        func send() throws(CLIError) {
            _ = try ring.send(exchange(&write, with: MirrorWrite(.copy, mask: state.mask)))
            (total, bytes) = (total + UInt64(bytes), 0)
        }
        write.flushed = [.zero] + Database.others
        try send()
        write.changes = [Space.functionsName, Space.functionsSHAName].map { MirrorChange(.delete, of: $0, in: Space.scriptSlot) }
        try send()
        var orphans: OrphanedPages = OrphanedPages()
        try snapshot.forEachEntry { item, slot throws(CLIError) in
            if let id = item.pagesID(in: slot) { orphans.add(id, isHead: item.entry.isCollection, in: slot) }
            write.changes.append(MirrorChange(.set(item.entry.content), of: item.key, in: slot, expiry: item.entry.expiry))
            bytes += 16 + item.key.count + item.entry.value.count
            if bytes >= Self.copyBytes { try send() }
        } progress: {
            progress.show($0, bytes: total)
        }
        write.changes += orphans.markers()
        try send()
    }
}

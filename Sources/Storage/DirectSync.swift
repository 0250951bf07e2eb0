import TorcStore

/// The loop's part in syncing the log. It starts the syncs that can be direct writes, and hands the others to the sync thread.
///
/// The loop calls `start` at the end of each turn, and `finish` when `completions` is readable.
package final class DirectSync {
    /// An eventfd that lives as long as this object.
    package let completions: Int32
    /// How many syncs were direct writes.
    private(set) var count: UInt64 = 0
    private let log: Log
    private let thread: SyncThread
    private let times: SyncTimes
    private var underWay: (ticket: Ticket, since: SuspendingClock.Instant)?

    init?(_ log: Log, _ thread: SyncThread, _ times: SyncTimes) {
        guard let completions = log.completions else { return nil }
        (self.completions, self.log, self.thread, self.times) = (completions, log, thread, times)
    }

    /// Starts the next sync, if a batch waits for one and none is under way.
    package func start() {
        guard underWay == nil, let ticket = thread.claim() else { return }
        let now: SuspendingClock.Instant = .now
        if log.startDirectWrite() { underWay = (ticket, now) } else { thread.release(ticket, isSynced: false) }
    }

    /// Does nothing unless a direct write has ended. `DiskStore.durable` may have grown afterwards.
    package func finish() {
        guard let (ticket, since) = underWay, let isSynced = log.finishDirectWrite() else { return }
        underWay = nil
        thread.release(ticket, isSynced: isSynced)
        guard isSynced else { return }
        count += 1
        times.note(since: since)
    }
}

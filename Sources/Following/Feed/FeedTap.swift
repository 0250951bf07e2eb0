import Glibc
import TorcBackups
import TorcBase
import TorcConsole
import TorcFeed
import TorcModel
import TorcRingAccess

/// Reads the change feed on a thread of its own, and queues it in a temporary file. So a consumer that is busy with a snapshot, or waits for
/// its store, loses nothing and takes no more memory.
///
/// Invariant: each chunk continues the one before it, unless it `isStart`.
package final class FeedTap {
    /// Only used under the monitor's lock.
    private final class Queue: @unchecked Sendable {
        let chunks: FeedQueue
        var failure: CLIError?
        var isStopped: Bool = false
        /// Nil if the follower stores no progress. It then needs only what it has not read.
        var stored: FeedProgress?

        init(_ chunks: FeedQueue, stored: FeedProgress?) { (self.chunks, self.stored) = (chunks, stored) }
    }

    private static let pollMicroseconds: UInt32 = 50_000
    /// A healthy ring has a point twice a second.
    private static let otherNodeAfter: Duration = .milliseconds(700)
    private static let warnAfter: Duration = .seconds(10)

    private let queue: Monitor<Queue>

    /// - Parameter progress: nil starts at the present.
    package init(of place: RingPlace, from progress: FeedProgress?, filter: FeedFilter = FeedFilter(), into chunks: FeedQueue)
        throws(CLIError)
    {
        try place.checkCanBeFollowed()
        queue = Monitor(Queue(chunks, stored: progress))
        try Background.start { [queue] in
            do throws(CLIError) { try Self.read(FeedClient(place), from: progress, filter, into: queue) } catch {
                queue.withLock { $0.failure = error }
                queue.signal()
            }
        }
    }

    deinit { queue.withLock { $0.isStopped = true } }

    /// Call this when a restart would resume at `progress` or later. The nodes may then drop earlier changes sooner.
    func noteStored(_ progress: FeedProgress?) { queue.withLock { $0.stored = progress } }

    /// True if more waits in the queue than the ring sends at a time.
    package var isBehind: Bool { queue.withLock { $0.chunks.waitingBytes > 4 << 20 } }

    var continuesWithoutGap: Bool { queue.withLock { $0.chunks.continuesWithoutGap } }

    /// - Returns: nil if none has come in that time.
    package func next(within span: Duration) throws(CLIError) -> FeedChunk? {
        let deadline: timespec = timespec.now.adding(span)
        let bytes: Result<[UInt8]?, CLIError> = queue.wait { queue in
            do throws(CLIError) { if let bytes = try queue.chunks.take() { return .done(.success(bytes)) } } catch {
                return .done(.failure(error))
            }
            if let failure = queue.failure { return .done(.failure(failure)) }
            return timespec.now.isBefore(deadline) ? .wait(deadline: deadline) : .done(.success(nil))
        }
        guard let bytes = try bytes.get() else { return nil }
        guard let chunk: FeedChunk = BackupReader.decode(bytes) else {
            throw .refused("another program has changed a temporary file")
        }
        return chunk
    }

    /// Drops what a snapshot at that cut holds already.
    /// - Returns: the chunk that ends at the snapshot, or one that `isStart`; nil if the user has interrupted.
    package func skip(toCut cut: UInt64) throws(CLIError) -> FeedChunk? {
        while !Interruption.isRequested {
            if let chunk = try next(within: .milliseconds(100)), chunk.isStart || chunk.point?.cut ?? 0 >= cut { return chunk }
        }
        return nil
    }

    // MARK: On the thread

    private static func read(_ client: FeedClient, from progress: FeedProgress?, _ filter: FeedFilter, into queue: Monitor<Queue>)
        throws(CLIError)
    {
        var cursor: FeedCursor? = progress.map { FeedCursor(at: $0, filter: filter) }
        var (heardAt, movedAt, hasWarned): (ContinuousClock.Instant, ContinuousClock.Instant, Bool) = (.now, .now, false)
        while !queue.withLock({ $0.isStopped }) {
            if cursor == nil, let start = try client.start() {
                var chunk: FeedChunk = FeedChunk(endingAt: start)
                (chunk.isStart, cursor) = (true, FeedCursor(at: start, filter: filter))
                try add(chunk, to: queue)
            }
            var outcome: FeedClient.Outcome = .idle
            if var current = cursor.take() {
                outcome = try client.poll(for: &current, resumesAt: queue.withLock { $0.stored } ?? current.progress)
                while let chunk = current.next() {
                    try add(chunk, to: queue)
                    if exchange(&hasWarned, with: false) { RingConfiguration.warn("the ring's changes are arriving again") }
                    (heardAt, movedAt) = (.now, .now)
                }
                if current.hasLostHistory {
                    RingConfiguration.warn("the ring has been reset to older data or repaired, so a new snapshot is needed")
                } else if outcome == .gap {
                    RingConfiguration.warn(
                        "the nodes no longer have the next changes, or have been reset to older data, so a new snapshot is needed"
                    )
                } else {
                    cursor = current
                }
            }
            if .now - movedAt >= otherNodeAfter {
                client.preferNextNode()
                movedAt = .now - otherNodeAfter / 2
            }
            if .now - heardAt >= warnAfter, !exchange(&hasWarned, with: true) {
                let standby: String = "the ring has become a standby. Follow the ring that takes the writes now, or switch back"
                let reason: String = client.isOfStandby ? standby : client.trouble ?? "a shard has no leader, or is busy"
                RingConfiguration.warn("waiting for the ring's changes: \(reason)")
            }
            if outcome == .idle { usleep(pollMicroseconds) }
        }
    }

    private static func add(_ chunk: FeedChunk, to queue: Monitor<Queue>) throws(CLIError) {
        defer { queue.signal() }
        try queue.withLock { queue in Result { () throws(CLIError) in try queue.chunks.add(chunk) } }.get()
    }
}

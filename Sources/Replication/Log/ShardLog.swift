import TorcBase
import TorcModel

/// One member's log of one shard: the writes beyond `start`, in the leader's order.
///
///     start        commit            position
///       |  applied   |    pending       |
///       +------------+------------------+
///
/// Invariants: start ≤ commit ≤ position, durable ≤ position; the entries are exactly those of the
/// shard's order in (start, position]. What lies beyond `commit` is pending: it may yet be undone.
package struct ShardLog: ~Copyable {
    /// Up to this size the pending entries are searched one by one, without an index.
    private static let scannedBytesMax: Int = 1_024

    /// The version before the first entry that is still here.
    package private(set) var start: Version
    /// The last version of the log; `start` when it has no entries.
    package private(set) var position: Version
    /// The last version known to be committed; the table contains everything up to it.
    package private(set) var commit: Version
    /// How far the log is durable.
    package private(set) var durable: Version
    private var entries = Deque<LogEntry>()
    /// The number of committed entries.
    private var committedCount = UInt32(0)
    private var pendingSize = UInt32(0)
    private var latest = LatestPending()

    /// An empty log of a shard whose table contains everything up to `version`, durably.
    package init(at version: Version = .zero) {
        start = version
        position = version
        commit = version
        durable = version
    }

    /// The index of the first entry beyond `commit`.
    private var pending: Int {
        get { Int(committedCount) }
        set { committedCount = UInt32(newValue) }
    }

    /// The approximate size of the pending entries.
    package var pendingBytes: Int { Int(pendingSize) }

    @inline(__always)
    private static func pendingSize(of entry: LogEntry) -> UInt32 {
        UInt32(truncatingIfNeeded: min(entry.size, Limits.countedBytesMax))
    }

    package var count: Int { entries.count }
    /// Whether all that was written is committed and forgotten.
    package var isEmpty: Bool { entries.isEmpty && position == durable }
    package var pendingCount: Int { entries.count - pending }

    package func count(after version: Version) -> Int { entries.count - index(after: version) }

    /// The entries beyond `version`.
    package func entries(after version: Version) -> ArraySlice<LogEntry> { slice(index(after: version)..<entries.count) }

    /// Whether the entries in (`version`, `end`] take more than `bytes`, not counting the last one.
    func exceeds(_ bytes: Int, after version: Version, through end: Version) -> Bool {
        guard version < end else { return false }
        var left: Int = bytes
        for index in (index(after: version)..<index(after: end)).dropLast() {
            left -= entries[index].size
            if left < 0 { return true }
        }
        return false
    }

    /// As many entries as fit, and at least one if there is any.
    package func entries(after version: Version, bytesMax: Int) -> [LogEntry] {
        var (piece, bytes) = ([LogEntry](), 0)
        for index in index(after: version)..<entries.count {
            bytes += entries[index].size
            if bytes > bytesMax, !piece.isEmpty { break }
            piece.append(entries[index])
        }
        return piece
    }

    package subscript(index: Int) -> LogEntry { entries[index] }

    private func slice(_ range: Range<Int>) -> ArraySlice<LogEntry> { range.map { entries[$0] }[...] }

    /// Whether `version` is a point of this log from which the rest can be read: its start or an entry.
    package func reaches(_ version: Version) -> Bool {
        if version == start { return true }
        guard version > start, version <= position else { return false }
        let found = index(after: version)
        return found > 0 && entries[found - 1].version == version
    }

    /// The last pending entry that changes a record of that name, if there is one.
    /// - Parameter changesKey: tests the candidates, the latest first.
    @inline(__always)
    package mutating func lastPending(of key: UnsafeRawBufferPointer, where changesKey: (LogEntry) -> Bool) -> LogEntry? {
        guard pendingCount > 0 else { return nil }
        var end: Int = entries.count
        if pendingBytes > Self.scannedBytesMax {
            // The index still has the writes that were committed since.
            if latest.count > 2 * Swift.max(pendingCount, latest.firstCount) + 64 { latest = LatestPending() }
            latest.add(entries, in: index(after: Swift.max(latest.covered, commit))..<end)
            guard let version = latest.version(of: key), version > commit else { return nil }
            end = index(after: version)
        }
        for index in (pending..<end).reversed() where changesKey(entries[index]) { return entries[index] }
        return nil
    }

    /// - Precondition: it follows `position`.
    package mutating func append(_ entry: LogEntry) {
        invariant(entry.version > position, "a log only grows")
        entries.append(entry)
        position = entry.version
        pendingSize &+= Self.pendingSize(of: entry)
    }

    /// Marks everything up to `version` durable.
    package mutating func markDurable(through version: Version) {
        durable = Swift.max(durable, Swift.min(version, position))
    }

    /// Marks everything up to `version` committed.
    /// - Returns: the indices of the newly committed entries.
    package mutating func advanceCommit(to version: Version) -> Range<Int> {
        let target = Swift.min(version, position)
        guard target > commit else { return 0..<0 }
        let committed = pending..<index(after: target)
        commit = target
        pending = committed.upperBound
        for index in committed { pendingSize &-= Self.pendingSize(of: entries[index]) }
        if commit == position { latest = LatestPending() }
        return committed
    }

    /// Discards what lies beyond `version` and returns it.
    /// - Precondition: nothing of it is committed.
    package mutating func truncate(after version: Version) -> [LogEntry] {
        invariant(version >= commit, "what is committed stays")
        let discarded = Array(entries(after: version))
        for entry in discarded {
            _ = entries.popLast()
            pendingSize &-= Self.pendingSize(of: entry)
        }
        latest = LatestPending()
        position = entries.last?.version ?? start
        durable = Swift.min(durable, position)
        return discarded
    }

    /// Forgets committed entries up to `version`.
    /// - Parameter each: is told the version of each of them.
    package mutating func trim(through version: Version, _ each: (Version) -> Void) {
        while pending > 0, let first = entries.first?.version, first <= version {
            entries.prefetchObject(following: 0)
            each(first)
            _ = entries.popFirst()
            pending -= 1
            start = first
        }
        // An idle shard should not keep the memory of its busiest moment.
        entries.shrinkIfEmpty()
    }

    /// The first change that the next commit will make.
    @inline(__always)
    var nextCommit: ChangeView? { pending < entries.count ? firstChange(ofEntry: pending) : nil }

    /// Valid until the log changes; nil if there is none at hand.
    @inline(__always)
    func firstChange(ofEntry index: Int) -> ChangeView? {
        var first: ChangeView?
        _ = entries[index].forEachView {
            first = $0
            return false
        }
        return first
    }

    /// The index of the first entry beyond `version`.
    @inline(__always)
    private func index(after version: Version) -> Int {
        if version >= position { return entries.count }
        if version == commit { return pending }
        return (0..<entries.count).partition { entries[$0].version <= version }
    }
}

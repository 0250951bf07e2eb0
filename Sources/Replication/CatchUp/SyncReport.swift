import TorcModel

/// Counts what catch-up transfers, and summarizes it for the log.
package final class SyncReport {
    var counters = SyncCounters()
    private var reported = SyncCounters()
    /// The shards whose copies were dropped with their leader's permission since this node began to leave.
    package var provenDrops = ShardSet()

    /// Summarizes the transfers since the last call; nil if no shard was copied.
    func takeSummary() -> String? {
        guard counters.copiesTaken > reported.copiesTaken else { return nil }
        defer { reported = counters }
        let copies = counters.copiesTaken - reported.copiesTaken
        let entries = counters.entriesTaken - reported.entriesTaken
        let bytes = counters.bytesTaken - reported.bytesTaken
        let kept = counters.entriesKept - reported.entriesKept
        return "\(copies) slots copied or compared, \(entries) entries (\(bytes) bytes) taken, \(kept) kept"
    }
}

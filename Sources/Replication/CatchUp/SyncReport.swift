import TorcModel

/// Counts what sync moves, and says it once it is through.
package final class SyncReport {
    var counters = SyncCounters()
    private var reported = SyncCounters()
    /// Shards whose copies here were given up on the word of their leaders, since this node began to leave.
    package var provenDrops = ShardSet()

    /// What there is to say since it was said last; nil: no shard was copied.
    func takeWords() -> String? {
        guard counters.copiesTaken > reported.copiesTaken else { return nil }
        defer { reported = counters }
        let copies = counters.copiesTaken - reported.copiesTaken
        let entries = counters.entriesTaken - reported.entriesTaken
        let bytes = counters.bytesTaken - reported.bytesTaken
        let kept = counters.entriesKept - reported.entriesKept
        return "\(copies) slots copied or compared, \(entries) entries (\(bytes) bytes) taken, \(kept) kept"
    }
}

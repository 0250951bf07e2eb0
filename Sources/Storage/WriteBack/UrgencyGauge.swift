/// Derives the write-back's urgency from the log, the table and the disk.
///
/// Invariant: the write-back pauses only while nothing waits for it.
struct UrgencyGauge {
    private let nearLimitBytes: Int
    private let farBehindBytes: Int
    /// Nil if pauses are forbidden.
    private var burst: BurstWatch?
    /// Only what RocksDB has can leave the table.
    var isTableFull: Bool = false

    init(_ tuning: DiskTuning) {
        nearLimitBytes = max(tuning.behindBytesMax / 2, tuning.behindBytesMax - tuning.checkpointBytes)
        farBehindBytes = tuning.behindBytesMax / 2
        burst = tuning.pausesForBursts ? BurstWatch(tuning) : nil
    }

    /// For a table that has overflowed: its leader stops admitting writes before a pause would end.
    mutating func forbidPauses() { burst = nil }

    /// True if the log that is written now will be read so late that it is not worth a place in the page cache.
    /// Never where pauses are forbidden: there, writers soon wait for the write-back to read it.
    func isFarBehind(unreadBytes: Int) -> Bool { burst != nil && unreadBytes >= farBehindBytes }

    /// - Parameter logBytes: all that have come to the log.
    mutating func urgency(logBytes: Int, unreadBytes: Int, isDiskTight: Bool, at now: ContinuousClock.Instant)
        -> WriteBackUrgency
    {
        let wantsPause: Bool = burst?.wantsPause(logBytes: logBytes, unreadBytes: unreadBytes, at: now) ?? false
        if isTableFull || isDiskTight { return .awaited }
        if unreadBytes > nearLimitBytes { return .nearLimit }
        return wantsPause ? .paused : .normal
    }
}

/// How much the write-back hurries.
enum WriteBackUrgency: Comparable {
    /// It waits for the end of a burst.
    case paused
    case normal
    /// The log is near its limit. Writers soon wait for the thread, and a large checkpoint would stop them for a second at a time.
    case nearLimit
    /// Memory or disk space waits for the next checkpoint.
    case awaited

    /// True if checkpoints must not be put off.
    var isHurried: Bool { self > .normal }

    /// After how much log the next checkpoint is due.
    /// - Parameter pendingBytes: the size of the pending log entries. Each checkpoint writes them too, so even a hurried one should
    ///   cover several times as much.
    func checkpointLogBytes(pendingBytes: Int, tuning: DiskTuning) -> Int {
        switch self {
        case .paused, .normal: tuning.checkpointLogBytes
        case .nearLimit:
            max(tuning.writeBackBytes, min(4 * pendingBytes, tuning.checkpointBytes / 2, tuning.checkpointLogBytes / 8))
        case .awaited: tuning.writeBackBytes
        }
    }
}

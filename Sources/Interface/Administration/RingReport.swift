import TorcAdmin

/// A structured answer to an admin operation.
package enum RingReport: Equatable, Sendable {
    /// Number 0 means that the ring has stored no settings, so each node uses its flags.
    case settings(RingSettings)
    /// The ring's changes and its clients' flushes, oldest first.
    case history([RingHistory.Item], flushes: [RecordedFlush])
    case past(RingPast)
}

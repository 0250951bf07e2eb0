import TorcBase

/// How long reconfigurations kept shards closed to clients, since the last report and since the start.
package struct ReconfigurationTimes {
    package enum Kind: String, CaseIterable {
        /// This node remained the leader. Measured until the shard reopened.
        case kept
        /// Another node became the leader. Measured until this node learned of the decision.
        case given = "given away"
        /// This node became the leader. Measured from when it learned of the decision until the shard opened.
        case taken = "taken over"
    }

    private var times: [Kind: ClosedTimes] = [:]
    private var lastAt = Instant.zero
    /// Since the start.
    package private(set) var histograms: [Kind: DurationHistogram] = [:]

    mutating func add(_ kind: Kind, slots: Int, since: Instant, now: Instant) {
        times[kind, default: ClosedTimes()].add(now.since(since), slots: slots)
        histograms[kind, default: DurationHistogram()].note(now.since(since))
        lastAt = now
    }

    /// Summarizes and resets the times, once no shard has been reconfigured for `span`.
    mutating func takeSummary(now: Instant, quietFor span: Duration) -> String? {
        guard !times.isEmpty, now.since(lastAt) >= span else { return nil }
        let parts = Kind.allCases.compactMap { kind in
            times[kind].map { "\($0.count) slots \(kind.rawValue), closed for \($0.summary)" }
        }
        times = [:]
        return parts.joined(separator: "; ")
    }
}

import TorcBase
import TorcModel

/// Tells whether a ring that had a shard for each slot is still opening, moving and merging them (docs/design/storage.md#migration).
///
/// Invariant: only a decision about such a shard prolongs the activity. So it also ends in a ring that cannot merge, since a member is down.
struct MigrationActivity {
    /// Added to the timeouts of requests. A merge closes a thousand shards, and waits for the decision of each.
    static let allowance: Duration = .seconds(8)
    /// Longer than the pauses between merges, and than a merge that times out.
    private static let quietTime: Duration = .seconds(6)
    /// Copying the shards to a new member can take much longer than anything should wait.
    static let durationMax: Duration = .seconds(120)

    private var beganAt: Instant = .zero
    private var decidedAt: Instant?

    /// - Returns: true if the configuration is the first of such a shard in this turn.
    mutating func note(_ configuration: Configuration, at now: Instant, isCrowded: @autoclosure () -> Bool) -> Bool {
        // Only earlier releases founded shards of one slot.
        guard configuration.shapeEpoch == 0, configuration.slots.count == 1, decidedAt != now, isCrowded() else { return false }
        noteDecision(at: now)
        return true
    }

    mutating func noteDecision(at now: Instant) {
        if isQuiet(at: now) { beganAt = now }
        decidedAt = now
    }

    func isOngoing(at now: Instant) -> Bool { !isQuiet(at: now) && now.since(beganAt) < Self.durationMax }

    private func isQuiet(at now: Instant) -> Bool { decidedAt.map { now.since($0) >= Self.quietTime } ?? true }
}

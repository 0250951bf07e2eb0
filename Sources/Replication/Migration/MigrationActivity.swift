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
    private static let durationMax: Duration = .seconds(120)

    private var beganAt: Instant = .zero
    private(set) var decidedAt: Instant?

    mutating func noteDecision(at now: Instant) {
        if isQuiet(at: now) { beganAt = now }
        decidedAt = now
    }

    func isOngoing(at now: Instant) -> Bool { !isQuiet(at: now) && now.since(beganAt) < Self.durationMax }

    private func isQuiet(at now: Instant) -> Bool { decidedAt.map { now.since($0) >= Self.quietTime } ?? true }
}

extension Replicator {
    /// True while the thousands of shards of an upgraded ring are being reconfigured.
    package var isMigrating: Bool { migration.isOngoing(at: now) && hasCrowdedGroups }

    func noteIfMigrated(_ configuration: Configuration) {
        // Only earlier releases founded shards of one slot.
        guard configuration.shapeEpoch == 0, configuration.slots.count == 1, migration.decidedAt != now, hasCrowdedGroups else {
            return
        }
        migration.noteDecision(at: now)
        sizeAllowance.grant(MigrationActivity.allowance, now: now, timeout: settings.requestTimeout)
    }
}

import TorcBase
import TorcModel

/// Tells whether a ring that had a shard for each slot is still opening, moving and merging them (docs/design/storage.md#migration).
///
/// Invariant: only a decision about such a shard prolongs the activity. So it also ends in a ring that cannot merge, since a member is down.
struct MigrationActivity {
    /// Added to the timeouts of requests. A merge closes a thousand shards, and waits for the decision of each.
    static let allowance: Duration = .seconds(8)
    /// Longer than the pauses between merges.
    private static let quietTime: Duration = .seconds(5)

    var decidedAt: Instant?

    func isOngoing(at now: Instant) -> Bool { decidedAt.map { now.since($0) < Self.quietTime } ?? false }
}

extension Replicator {
    /// True while the thousands of shards of an upgraded ring are being reconfigured.
    package var isMigrating: Bool { migration.isOngoing(at: now) && hasCrowdedGroups }

    func noteIfMigrated(_ configuration: Configuration) {
        // Only earlier releases founded shards of one slot.
        guard configuration.shapeEpoch == 0, configuration.slots.count == 1, migration.decidedAt != now, hasCrowdedGroups else {
            return
        }
        migration.decidedAt = now
        sizeAllowance.grant(MigrationActivity.allowance, now: now, timeout: settings.requestTimeout)
    }
}

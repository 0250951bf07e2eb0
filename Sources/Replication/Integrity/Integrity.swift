import TorcBase
import TorcModel

/// Finds copies that do not hold what was written to them, keeps them from spreading, and repairs them from another member.
///
/// Three things find corruption: an entry's checksum when a write reads it (`+Checksums`), the scrub (`+Scrub`), and the comparison of the
/// members' digests (`+Vouch`). `+Mend` repairs a copy; `+Dispute` stops a shard whose right copy cannot be told.
package final class Integrity: ReplicationPart {
    var scrubs: ScrubRound
    /// Shards in which an entry has just failed its checksum.
    var corruptSlots: [ShardID] = []

    init(_ settings: ReplicatorSettings, now: Instant) {
        scrubs = ScrubRound(bytesPerSecond: settings.scrubBytesPerSecond, interval: settings.scrubInterval, now: now)
    }
}

import TorcModel

/// While the ring has a follower, keeps the latest committed entries in the shards' stored logs. The follower can then go on after all
/// nodes have restarted (docs/design/feed.md#restarts).
///
/// It only delays trimming, and yields to a full `Backlog`.
package final class FeedTail: ReplicationPart {
    /// Entries that are still in a log at a checkpoint are written to RocksDB, so this is small beside a checkpoint.
    private static let bytesMax: Int = 4 << 20

    /// Nil while the ring has no follower.
    private var entries: Backlog?
    /// The last entry of each shard that has left the tail.
    private var released: [ShardID: Version] = [:]

    /// It is stored in each shard's record, so it outlasts a restart.
    package var isKept: Bool { entries != nil }

    package func setKept(_ isWanted: Bool) {
        guard replicator.isPersistent, isWanted != isKept else { return }
        (entries, released) = (isWanted ? Backlog(limits: Self.bytesMax...Self.bytesMax) : nil, [:])
        for item in replicator.configurations.wideShards { replicator.saveRecord(of: replica(item.shard)) }
    }

    /// At a start, for a stored record that says `isKept`.
    func restore() { if !has(.forgetFeedTail) { entries = entries ?? Backlog(limits: Self.bytesMax...Self.bytesMax) } }

    func add(_ entry: LogEntry, of shard: ShardID) {
        entries?.add(entry, of: shard)
        guard entries?.bytes ?? 0 > Self.bytesMax else { return }
        entries?.shrink(prefetch: { _ in }, remove: { released[$0] = $1 })
    }

    /// How far the shard's log may be trimmed, up to `version`.
    @inline(never)
    func trimmable(of shard: ShardID, through version: Version) -> Version {
        isKept && !has(.trimFeedTail) ? min(version, released[shard] ?? .zero) : version
    }
}

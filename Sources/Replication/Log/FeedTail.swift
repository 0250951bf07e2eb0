import TorcModel

/// While the ring has a follower, keeps the committed entries that it has not stored in the shards' stored logs. It can then go on after
/// all nodes have restarted (docs/design/feed.md#restarts).
///
/// It only delays trimming, and yields to a full `Backlog`.
package final class FeedTail: OwnedByReplicator {
    /// This much stays whoever has stored it. Entries that are still in a log at a checkpoint are written to RocksDB, so it is small.
    private static let bytesMin: Int = 4 << 20
    /// Entries leave the tail in steps of this size, so that each shard trims many at once and can prefetch them.
    private static let stepBytes: Int = 256 << 10

    /// Nil while the ring has no follower.
    private var entries: Backlog?
    /// By shard index, the last entry that has left the tail.
    private var released: [Version] = []

    package let link: ReplicatorLink

    init(_ link: ReplicatorLink) { self.link = link }

    /// It is stored in each shard's record, so it outlasts a restart.
    package var isKept: Bool { entries != nil }

    package func setKept(_ isWanted: Bool) {
        guard replicator.isPersistent, isWanted != isKept else { return }
        if isWanted { begin() } else { (entries, released) = (nil, []) }
        for replica in replicator.configuredReplicas { replicator.saveRecord(of: replica) }
    }

    /// At a start, for a stored record that says `isKept`.
    func restore() { if !isKept, !has(.forgetFeedTail) { begin() } }

    private var bytesMax: Int { max(Self.bytesMin, settings.backlogBytesMax) }

    private func begin() {
        (entries, released) = (Backlog(limits: bytesMax...bytesMax), Array(repeating: .zero, count: ShardID.count))
    }

    func add(_ entry: LogEntry, of shard: ShardID) {
        entries?.add(entry, of: shard)
        guard entries?.bytes ?? 0 > bytesMax + Self.stepBytes else { return }
        entries?.shrink { released[$0.index] = $1 }
    }

    /// Lets the oldest entries go, as far as all followers have stored them.
    package func release(while isStored: (ShardID, Version) -> Bool) {
        guard entries?.bytes ?? 0 > Self.bytesMin + Self.stepBytes else { return }
        entries?.shrink(to: Self.bytesMin, while: isStored) { released[$0.index] = $1 }
    }

    /// How far the shard's log may be trimmed, up to `version`.
    @inline(never)
    func trimmable(of shard: ShardID, through version: Version) -> Version {
        isKept && !has(.trimFeedTail) ? min(version, released[shard.index]) : version
    }
}

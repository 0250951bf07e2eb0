import TorcModel

/// The committed log entries of all shards in the order in which they were committed, so that the oldest
/// can be trimmed when together they take too much.
struct Backlog {
    /// A shard's memory is prefetched this many entries before its removal.
    private static let aheadBy = 16

    private var entries: [(shard: ShardID, version: Version, size: Int)] = []
    private var head = 0
    private(set) var bytes = 0

    mutating func add(_ entry: LogEntry, of shard: ShardID) {
        entries.append((shard, entry.version, entry.size))
        bytes += entry.size
    }

    /// Removes the oldest entries until the rest fit into `bytesMax`.
    /// - Parameters:
    ///   - prefetch: gets each shard shortly before `remove` does.
    ///   - remove: gets each entry, which may have been trimmed already.
    mutating func shrink(to bytesMax: Int, prefetch: (ShardID) -> Void, remove: (ShardID, Version) -> Void) {
        while bytes > bytesMax, head < entries.count {
            let oldest = entries[head]
            head += 1
            bytes -= oldest.size
            if head + Self.aheadBy < entries.count { prefetch(entries[head + Self.aheadBy].shard) }
            remove(oldest.shard, oldest.version)
        }
        guard head > 1_024, head * 2 > entries.count else { return }
        entries.removeFirst(head)
        head = 0
    }
}

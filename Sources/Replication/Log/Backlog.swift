import TorcModel

/// The committed log entries of all shards in commit order, so that the oldest can be trimmed when together they take too much.
///
/// A member that has missed trimmed entries must compare its whole shard. So the limit grows with the node's largest shard.
struct Backlog {
    /// The limit is this fraction of the largest shard, within `limits`.
    private static let shardFraction: UInt64 = 4

    /// Consecutive entries of one shard share a run, up to a thousandth of the limit.
    private var runs: [(shard: ShardID, version: Version, size: Int)] = []
    private var head = 0
    private let limits: ClosedRange<Int>
    private var largest: ShardID?
    private(set) var bytes = 0
    private(set) var bytesMax: Int

    init(_ settings: ReplicatorSettings) {
        self.init(limits: settings.backlogBytesMax...max(settings.backlogBytesMax, settings.largeBacklogBytesMax))
    }

    init(limits: ClosedRange<Int>) { (self.limits, bytesMax) = (limits, limits.lowerBound) }

    mutating func add(_ entry: LogEntry, of shard: ShardID) {
        bytes += entry.size
        let last: Int = runs.count - 1
        if last >= head, runs[last].shard == shard, runs[last].size < bytesMax >> 10 {
            runs[last] = (shard, entry.version, runs[last].size + entry.size)
        } else {
            runs.append((shard, entry.version, entry.size))
        }
    }

    @inline(__always)
    mutating func noteSize(of replica: Replica) {
        let wanted: Int = Int(clamping: replica.bytes / Self.shardFraction)
        guard wanted > bytesMax || replica.shard == largest else { return }
        largest = replica.shard
        bytesMax = min(max(wanted, limits.lowerBound), limits.upperBound)
    }

    /// Removes the oldest runs until the rest fit into `bytesMax`.
    /// - Parameter remove: gets the last entry of each run, which may have been trimmed already.
    mutating func shrink(remove: (ShardID, Version) -> Void) { shrink(to: bytesMax, while: { _, _ in true }, remove: remove) }

    /// The same down to `target`, but it stops at a run whose last entry is not `isDispensable`.
    mutating func shrink(to target: Int, while isDispensable: (ShardID, Version) -> Bool, remove: (ShardID, Version) -> Void) {
        while bytes > target, head < runs.count, isDispensable(runs[head].shard, runs[head].version) {
            let oldest = runs[head]
            head += 1
            bytes -= oldest.size
            remove(oldest.shard, oldest.version)
        }
        guard head > 1_024, head * 2 > runs.count else { return }
        runs.removeFirst(head)
        head = 0
    }
}

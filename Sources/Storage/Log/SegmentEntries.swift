import TorcModel

/// Knows which log entries were put in the segment that is being written. Only those may be applied by reference, so that a segment can be
/// replayed without any other.
///
/// A shard's log grows only at its end. So an entry that it has is in the segment if it is not older than the oldest one put there.
struct SegmentEntries {
    private static let none: Version = Version(rawValue: .max)

    /// By shard.
    private var oldest: [Version] = [Version](repeating: none, count: ShardID.count)

    mutating func add(_ version: Version, of shard: ShardID) {
        if version < oldest[shard.index] { oldest[shard.index] = version }
    }

    /// - Precondition: the entry is in the shard's log.
    func contains(_ version: Version, of shard: ShardID) -> Bool { version >= oldest[shard.index] }

    mutating func removeAll(of shard: ShardID) { oldest[shard.index] = Self.none }
}

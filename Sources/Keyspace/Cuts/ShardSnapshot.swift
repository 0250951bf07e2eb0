import TorcModel

/// A shard as it was at `version`. Each of its slots gets a `SlotSnapshot` when it first changes.
///
/// Invariant: the snapshot is valid only if it has seen every applied write, that is while `through` equals the commit position.
package struct ShardSnapshot {
    package let version: Version
    package var through: Version
    /// The marker of the sharded database 0, and those of the others by their slots.
    package let flushOfZero: FlushMarker?
    package let flushes: [Slot: FlushMarker]

    package init(at version: Version, flushOfZero: FlushMarker?, flushes: [Slot: FlushMarker]) {
        (self.version, through, self.flushOfZero, self.flushes) = (version, version, flushOfZero, flushes)
    }
}

import TorcModel

/// A shard as it was at `version`. Each of its slots gets a `SlotSnapshot` when it first changes.
///
/// Invariant: the snapshot is valid only if it has seen every applied write, that is while `through` equals the commit position.
struct ShardSnapshot {
    let version: Version
    var through: Version
    /// The marker of the sharded database 0, and those of the others by their slots.
    let flushOfZero: FlushMarker?
    let flushes: [Slot: FlushMarker]
}

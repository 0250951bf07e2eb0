import TorcModel

/// The state of a slot that a backup reads.
struct SlotState {
    let version: Version
    let flush: FlushMarker?
    /// Nil if the backup reads the current table.
    let snapshot: SlotSnapshot?
}

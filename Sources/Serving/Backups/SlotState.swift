import TorcModel

/// The state of a slot that a backup reads.
struct SlotState {
    let version: Version
    let flush: FlushMarker?
    /// Nil if it is the table's.
    let snapshot: SlotSnapshot?
}

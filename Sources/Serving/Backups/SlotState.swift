import TorcModel

/// What a backup reads of a slot: its table, or a snapshot of it.
struct SlotState {
    let version: Version
    /// The markers that hide some of its keys.
    let flushes: [FlushMarker]
    let snapshot: SlotSnapshot?
}

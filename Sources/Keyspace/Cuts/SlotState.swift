import TorcModel

/// What a backup reads of a slot: its table, or a snapshot of it.
package struct SlotState {
    package let version: Version
    /// The markers that hide some of its keys.
    package let flushes: [FlushMarker]
    package let snapshot: SlotSnapshot?

    package init(version: Version, flushes: [FlushMarker], snapshot: SlotSnapshot?) {
        (self.version, self.flushes, self.snapshot) = (version, flushes, snapshot)
    }
}

import TorcModel

/// What a cross-slot transaction changes in one slot, or one piece of that.
package struct SlotEffects: Equatable, Sendable {
    package var changes: [LogEntry.KeyedChange] = []
    /// True if the slot's changes are too large for a vote, and wait in `Space.staged`. They then include timers and garbage.
    package var isStaged: Bool = false
    /// Whether a member that is short of disk or memory must refuse them.
    package var needsRoom: Bool = false

    package init() {}

    package func areOf(_ slot: Slot) -> Bool {
        changes.allSatisfy { slot.mayHold($0.key) || Space(of: $0.key, in: slot) == .timers }
    }
}

/// What a cross-slot transaction changes in one slot, or one piece of that.
package struct SlotEffects: Equatable, Sendable {
    package var changes: [LogEntry.KeyedChange] = []
    package var events: [NameEvent] = []
    /// True if the slot's changes are too large for its lock, and wait in `Space.staged`. They then include timers and garbage.
    package var isStaged: Bool = false
    /// Whether a member that is short of disk or memory must refuse them.
    package var needsRoom: Bool = false
    /// The transaction comes after every `Cut` up to this number. It is 0 if no other slot changes.
    package var cut: UInt64 = 0

    package init() {}

    package func areOf(_ slot: Slot) -> Bool {
        changes.allSatisfy { slot.mayHold($0.key) || Space(of: $0.key, in: slot) == .timers }
    }
}

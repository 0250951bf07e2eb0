import TorcBase
import TorcModel

/// What a primary keeps in memory about the locks and decisions of its slots. The next one finds all of it again in their entries.
struct Locks: ~Copyable {
    /// Slots that may have one of these.
    var slots = SlotSet()
    /// Those whose lock is not open any more.
    private var ending = SlotSet()
    /// Nil: there are none of those.
    private(set) var nextStepAt: Instant?
    /// True if requests wait for a slot that has become free.
    private var isAnyFreed: Bool = false
    /// When each was first seen here, or its driver last heard.
    var heardAt: [SlotLock.ID: Instant] = [:]

    mutating func noteEnding(_ slot: Slot, now: Instant) {
        ending.insert(slot)
        nextStepAt = nextStepAt ?? now + .milliseconds(1)
    }

    mutating func noteFreed(now: Instant) { (isAnyFreed, nextStepAt) = (true, now) }

    mutating func takeEnding() -> (slots: SlotSet, isAnyFreed: Bool) {
        defer { (ending, isAnyFreed, nextStepAt) = (SlotSet(), false, nil) }
        return (ending, isAnyFreed)
    }
}

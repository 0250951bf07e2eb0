import TorcBase
import TorcModel

/// Writes that were answered early and have been neither synced nor sent. They leave together, so one client's writes do not cost a
/// sync and two messages each.
struct UnsentWrites {
    /// So many are worth a batch by themselves.
    private static let countMax: Int = 256
    private static let bytesMax: Int = 256 << 10

    private var slots: SlotSet = SlotSet()
    private var count: Int = 0
    private var bytes: Int = 0
    /// Nil if there are none.
    private(set) var dueAt: Instant?

    mutating func add(bytes size: Int, of slot: Slot, now: Instant, delay: Duration) {
        slots.insert(slot)
        (count, bytes) = (count + 1, bytes + size)
        dueAt = count >= Self.countMax || bytes >= Self.bytesMax ? now : dueAt ?? now + delay
    }

    /// Somebody waits for the commit of what the slot has pending.
    mutating func hurry(_ slot: Slot, now: Instant) { if slots.contains(slot) { dueAt = now } }

    /// - Returns: the slots that had some.
    mutating func take() -> SlotSet {
        (count, bytes, dueAt) = (0, 0, nil)
        return slots.take()
    }
}

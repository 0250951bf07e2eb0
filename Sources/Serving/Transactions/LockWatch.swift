import TorcBase
import TorcModel

/// Chooses the slots that are checked for abandoned locks, and keeps the time at which each lock was last heard of.
///
/// A large MSET locks thousands of slots. To read them all in every check would leave the command too little time to
/// finish. So a slot whose locks only wait for their homes *rests*, and the resting slots take turns.
///
/// Invariant: a watched slot is either due in the next check or resting, and each resting slot gets its turn.
struct LockWatch {
    static let restingPerCheck: Int = 256

    private var due: SlotSet = SlotSet()
    private var resting: SlotSet = SlotSet()
    /// The index from which the next resting slot is chosen.
    private var cursor: Int = 0
    /// When each lock or decision was first seen here, or last renewed by its driver.
    private var heardAt: [Slot: [Version: Instant]] = [:]

    var isEmpty: Bool { due.isEmpty && resting.isEmpty }

    /// The slot has a lock or a decision.
    mutating func notice(_ slot: Slot) { if !resting.contains(slot) { due.insert(slot) } }

    /// The slot has a new lock, which may be a home's.
    mutating func wake(_ slot: Slot) {
        resting.remove(slot)
        due.insert(slot)
    }

    mutating func wakeAll() { due.formUnion(resting.take()) }

    /// Does nothing unless the slot is due.
    mutating func rest(_ slot: Slot) {
        guard due.contains(slot) else { return }
        due.remove(slot)
        resting.insert(slot)
    }

    /// Returns the slots of one check. They are no longer watched until they are noticed again.
    mutating func takeSlotsToCheck() -> SlotSet {
        for _ in 0..<Self.restingPerCheck {
            guard let slot = resting.first(from: cursor) ?? resting.first(from: 0) else { break }
            wake(slot)
            cursor = (slot.index + 1) % Slot.count
        }
        return due.take()
    }

    // MARK: Times

    /// Removes the slot's times, so that only those are kept that the check sets again.
    mutating func takeTimes(in slot: Slot) -> [Version: Instant] { heardAt.removeValue(forKey: slot) ?? [:] }

    mutating func set(_ id: SlotLock.ID, heardAt time: Instant) { heardAt[id.slot, default: [:]][id.version] = time }

    /// Does nothing for a lock that no check has seen.
    mutating func renew(_ id: SlotLock.ID, at now: Instant) { if heardAt[id.slot]?[id.version] != nil { set(id, heardAt: now) } }
}

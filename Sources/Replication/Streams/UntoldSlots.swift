import TorcModel

/// Slots that this node leads and whose members have yet to hear something: new log entries, or how far the log is committed.
struct UntoldSlots {
    /// To be told at the end of the turn.
    private var now = SlotSet()
    /// Slots with a commit that members hear of later: with the next write, when all complete members have what is committed, or
    /// in the next tick, whatever comes first.
    private var later = SlotSet()

    /// Whether members are to hear something in this turn.
    var isAnyDue: Bool { !now.isEmpty }
    mutating func insert(_ slot: Slot) { now.insert(slot) }
    mutating func takeDue() -> SlotSet { now.take() }

    mutating func insertCommit(of slot: Slot) { later.insert(slot) }
    func hasCommit(of slot: Slot) -> Bool { later.contains(slot) }
    mutating func removeCommit(of slot: Slot) { later.remove(slot) }
    mutating func hurryCommits() { if !later.isEmpty { now.formUnion(later) } }
}

import TorcModel

/// Collects what is pending, a few slots in each turn. Explaining thousands of slots at once would stall the clients.
package struct StatusWalk {
    /// The slots, by pending step and then by reason.
    private(set) var waiting: [String: [String: [Slot]]] = [:]
    private var rest: SlotSet.Iterator
    package private(set) var isOver = false

    init(_ slots: SlotSet) {
        rest = slots.makeIterator()
        isOver = slots.isEmpty
    }

    mutating func next() -> Slot? {
        let slot = rest.next()
        if slot == nil { isOver = true }
        return slot
    }

    mutating func note(_ slot: Slot, _ what: String, _ why: String) {
        waiting[what, default: [:]][why, default: []].append(slot)
    }
}

import TorcModel

/// Takes the questions of a `RingWalk` to slots.
package protocol SlotAsker: AnyObject {
    /// The walk is told the outcome with its tag, perhaps at once.
    func ask(_ operation: Operation, slot: Slot, tag: Int)
    /// Whether the walk is about this slot.
    func walksOver(_ slot: Slot) -> Bool
}

import TorcModel
import TorcStore

/// The slots of a shard that has several, and the tally of each. Only their sum is stored, so a start counts them again.
package final class SlotTallies {
    package let slots: SlotSet
    /// The slots with keys of the sharded database 0.
    package private(set) var occupied: SlotSet = SlotSet()
    /// By slot. Empty until the first one is set.
    private var tallies: [Tally] = []

    init(_ slots: SlotSet) { self.slots = slots }

    @inline(__always)
    subscript(slot: Slot) -> Tally {
        get { slot.index < tallies.count ? tallies[slot.index] : Tally(of: slot) }
        set {
            if tallies.isEmpty { tallies = Slot.all.map(Tally.init(of:)) }
            if newValue.keysOfZero > 0 { occupied.insert(slot) } else { occupied.remove(slot) }
            tallies[slot.index] = newValue
        }
    }
}

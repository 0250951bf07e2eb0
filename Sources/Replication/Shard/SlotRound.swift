import TorcModel

/// Goes round all slots, some at a time.
package struct SlotRound {
    /// The index of the slot that came last.
    private var cursor = 0

    package init() {}

    /// Advances by `count` slots, and returns those of them that are in `slots`.
    package mutating func next(_ count: Int, of slots: SlotSet) -> [Slot] {
        var found: [Slot] = []
        var position: Int = cursor + 1
        while position <= cursor + count {
            let index: Int = position % Slot.count
            let rest: UInt64 = slots.words[index >> 6] >> UInt64(index & 63)
            if rest & 1 != 0, let slot = Slot(index) { found.append(slot) }
            position += rest >> 1 == 0 ? 64 - (index & 63) : 1 + (rest >> 1).trailingZeroBitCount
        }
        cursor = (cursor + count) % Slot.count
        return found
    }
}

import TorcModel

/// How often requests have waited for cross-slot transactions at this node, and where.
package struct Contention {
    package private(set) var waits: UInt64 = 0
    private var lead: Int = 0
    /// A slot with many of the recent waits (the majority vote of Boyer and Moore).
    package private(set) var hotSlot: Slot?

    mutating func noteWait(in slot: Slot) {
        waits &+= 1
        if lead == 0 { hotSlot = slot }
        lead = min(lead + (slot == hotSlot ? 1 : -1), 256)
    }
}

import TorcModel

/// Slots that this node leads, and of which members have acknowledged something in this turn: each once, in the order in which
/// that was heard first.
struct AcknowledgedSlots {
    struct Item: SlotMessage { let slot: Slot }

    private var items: [Item] = []
    private var slots = SlotSet()

    var isEmpty: Bool { items.isEmpty }

    mutating func insert(_ slot: Slot) {
        guard !slots.contains(slot) else { return }
        slots.insert(slot)
        items.append(Item(slot: slot))
    }

    mutating func take() -> [Item] {
        for item in items { slots.remove(item.slot) }
        return exchange(&items, with: [])
    }
}

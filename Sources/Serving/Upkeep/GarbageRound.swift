import TorcBase
import TorcModel

/// The slots from which this node has pages to remove, each in its turn.
struct GarbageRound: ~Copyable {
    struct Item {
        let slot: Slot
        /// The table shows what is to be done once this is committed.
        var behind: Version
        /// The name of the last garbage that is done, or has to stay for now.
        var after: [UInt8]?
    }

    /// Between two steps: clients have most of the time.
    private static let pause = Duration.milliseconds(2)

    private var items = Deque<Item>()
    private var listed = SlotSet()
    /// Nil: there is nothing to do.
    private(set) var nextStepAt: Instant?

    mutating func note(_ slot: Slot, behind version: Version) { add(Item(slot: slot, behind: version)) }

    mutating func add(_ item: Item) {
        guard !listed.contains(item.slot) else { return }
        listed.insert(item.slot)
        items.append(item)
        nextStepAt = nextStepAt ?? .zero
    }

    var count: Int { items.count }

    func contains(_ slot: Slot) -> Bool { listed.contains(slot) }

    mutating func next() -> Item? {
        guard let item = items.popFirst() else { return nil }
        listed.remove(item.slot)
        return item
    }

    mutating func endStep(now: Instant, wasIdle: Bool) { nextStepAt = items.isEmpty ? nil : now + Self.pause * (wasIdle ? 5 : 1) }
}

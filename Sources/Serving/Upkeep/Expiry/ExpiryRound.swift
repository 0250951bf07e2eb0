import TorcModel
import TorcReplication

/// Slots in which something has expired, in the order in which they are seen to.
struct ExpiryRound {
    /// Every slot is looked at once in this time.
    private static let time = Duration.seconds(1)

    private var waiting: [Slot] = []
    private var round = ShardCursor()
    /// Those that are looked at in every tick.
    var urgent = SlotSet()
    /// Entries that were removed since the start of the node.
    private(set) var removed: UInt64 = 0

    var isEmpty: Bool { waiting.isEmpty }

    /// The slots that are looked at in one tick, which lasts so long.
    mutating func next(tick: Duration, of slots: SlotSet) -> [Slot] {
        round.next(Slot.count / Int(Self.time.wholeMicroseconds / tick.wholeMicroseconds) + 1, of: slots)
    }

    mutating func append(_ slot: Slot) { waiting.append(slot) }
    func first(_ count: Int) -> ArraySlice<Slot> { waiting.prefix(count) }
    mutating func removeFirst(_ count: Int) { waiting.removeFirst(count) }
    mutating func noteRemoval() { removed &+= 1 }
}

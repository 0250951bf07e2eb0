import CTorcProcessor
import TorcBase
import TorcModel
import TorcStore

/// The slots of a shard, and the tally of each. Their sum is stored with the shard, and they are stored beside it.
package final class SlotTallies {
    /// The tallies of all shards of a node, so that a split or merge need not move them.
    final class Table {
        /// By slot. Empty until the first one is set.
        fileprivate var tallies: [Tally] = []
        /// The slots whose tallies differ from the stored ones. Nil if the store keeps nothing.
        var unsaved: ChangedSlots?
        private var run: TallyRun = TallyRun()

        func save(to store: any Store) {
            guard let unsaved, !unsaved.isEmpty else { return }
            run.removeAll()
            unsaved.removeAll { run.append(tallies.isEmpty ? Tally(of: $0) : tallies[$0.index]) }
            store.setTallies(run)
        }

        /// At the end of a start, finds the slots that have to be saved.
        func compare(with stored: [Slot: Tally]) {
            unsaved?.removeAll { _ in }
            for slot in stored.keys.sorted() where tallies.isEmpty { unsaved?.insert(slot) }
            for tally in tallies where tally != stored[tally.slot] ?? Tally(of: tally.slot) { unsaved?.insert(tally.slot) }
        }
    }

    package let slots: SlotSet
    /// True if the ring has no other slots.
    let spansRing: Bool
    /// The slots with keys of the sharded database 0.
    package private(set) var occupied: SlotSet
    /// True while the targets of its slots differ.
    var needsSplit: Bool = false
    private let table: Table

    init(_ slots: SlotSet, spansRing: Bool, in table: Table) {
        (self.slots, self.spansRing, self.table) = (slots, spansRing, table)
        occupied = table.tallies.isEmpty ? SlotSet() : SlotSet(slots.lazy.filter { table.tallies[$0.index].keysOfZero > 0 })
    }

    @inline(__always)
    subscript(slot: Slot) -> Tally { slot.index < table.tallies.count ? table.tallies[slot.index] : Tally(of: slot) }

    @inline(__always)
    func prefetch(_ slot: Slot) {
        table.tallies.withUnsafeBufferPointer { tallies in
            guard slot.index < tallies.count else { return }
            // A tally lies across two cache lines.
            for index in slot.index...slot.index + 1 { torc_prefetch(tallies.baseAddress?.advanced(by: index)) }
        }
    }

    /// Sets a slot's tally, and returns the previous one.
    @inline(__always)
    @discardableResult
    func replace(by new: Tally) -> Tally {
        if table.tallies.isEmpty { table.tallies = Slot.all.map(Tally.init(of:)) }
        let old: Tally = exchange(&table.tallies[new.slot.index], with: new)
        table.unsaved?.insert(new.slot)
        if new.keysOfZero == 0 { occupied.remove(new.slot) } else if old.keysOfZero == 0 { occupied.insert(new.slot) }
        return old
    }
}

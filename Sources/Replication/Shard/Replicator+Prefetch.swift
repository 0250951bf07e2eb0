import TorcBase
import TorcModel
import TorcStore

/// In a large table, the record that a commit changes is rarely in the processor's caches. So the records of several commits are
/// prefetched together. Nothing here changes state.
extension Replicator {
    /// A little more than the number of loads that a processor has in flight.
    package static let aheadMax = 16

    /// Calls `body` with each item, in order. The items concern different shards, each of which may commit its next entry.
    @inline(__always)
    func forEachPrefetched<Item>(_ items: [Item], shard: (Item) -> ShardID, _ body: (Item) -> Void) {
        for start in stride(from: 0, to: items.count, by: Self.aheadMax) {
            let some: ArraySlice<Item> = items[start..<min(start + Self.aheadMax, items.count)]
            if some.count > 1, configurations.shards.count > 1 { prefetchNextCommits(of: some, shard: shard) }
            for item in some { body(item) }
        }
    }

    /// Like `LogEntry.forEachView`, for an entry that is being applied. A pipeline's entry has hundreds of changes, so they are
    /// prefetched in groups.
    @inline(__always)
    func forEachPrefetched(changeOf entry: LogEntry, in replica: Replica, _ body: (ChangeView) -> Bool) -> Bool {
        guard entry.keyCount > 1 else { return entry.forEachView(body) }
        defer { extendLifetime(entry) }
        return withUnsafeTemporaryAllocation(of: ChangeView.self, capacity: Self.aheadMax) { group in
            var count: Int = 0
            let isShown: Bool = entry.forEachView { change in
                group.initializeElement(at: count, to: change)
                count = (count + 1) % Self.aheadMax
                return count > 0 || prefetched(group[...], in: replica).allSatisfy(body)
            }
            _ = prefetched(group[..<count], in: replica).allSatisfy(body)
            return isShown
        }
    }

    /// Prefetches for the first change of each entry, for many small writes to one shard.
    func prefetchFirstKeys(ofEntries indices: Range<Int>, in replica: Replica) {
        withUnsafeTemporaryAllocation(of: RecordName.self, capacity: Self.aheadMax) { names in
            var count: Int = 0
            for index in indices {
                guard let change = replica.log.firstChange(ofEntry: index) else { continue }
                names.initializeElement(at: count, to: (change.slot ?? replica.firstSlot, change.key))
                count += 1
            }
            prefetch(UnsafeBufferPointer(rebasing: names[..<count]), in: replica)
        }
    }

    private func prefetched(
        _ group: Slice<UnsafeMutableBufferPointer<ChangeView>>, in replica: Replica
    ) -> UnsafeBufferPointer<ChangeView> {
        let changes: UnsafeBufferPointer<ChangeView> = UnsafeBufferPointer(rebasing: group)
        withUnsafeTemporaryAllocation(of: RecordName.self, capacity: Self.aheadMax) { names in
            for (index, change) in changes.enumerated() {
                names.initializeElement(at: index, to: (change.slot ?? replica.firstSlot, change.key))
            }
            prefetch(UnsafeBufferPointer(rebasing: names[..<changes.count]), in: replica)
        }
        return changes
    }

    /// Prefetches the records and the tallies of their slots.
    private func prefetch(_ names: UnsafeBufferPointer<RecordName>, in replica: Replica) {
        let tallies: SlotTallies = replica.slotTallies
        for name in names { tallies.prefetch(name.slot) }
        store.prefetch(names)
    }

    private func prefetchNextCommits<Item>(of items: ArraySlice<Item>, shard: (Item) -> ShardID) {
        withUnsafeTemporaryAllocation(of: RecordName.self, capacity: items.count) { names in
            var count: Int = 0
            for item in items {
                guard let replica = replicasBySlot[shard(item).index], let change = replica.log.nextCommit else { continue }
                let slot: Slot = change.slot ?? replica.firstSlot
                replica.slotTallies.prefetch(slot)
                names.initializeElement(at: count, to: (slot, change.key))
                count += 1
            }
            if count > 0 { store.prefetch(UnsafeBufferPointer(rebasing: names[..<count])) }
        }
    }
}

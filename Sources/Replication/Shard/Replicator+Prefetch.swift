import TorcBase
import TorcModel
import TorcStore

/// A batch of messages or requests touches many shards, whose state is mostly not in the processor's caches. So it is prefetched
/// for several shards at once, in stages: each stage follows the pointers that the previous one has loaded. Nothing here changes
/// state.
extension Replicator {
    /// A little more than the number of loads that a processor has in flight.
    package static let aheadMax = 16

    /// Calls `body` with each message, in order.
    /// - Parameter isBrief: true if `body` reads only the shard's leadership and flows.
    func forEachPrefetched<Message: ShardMessage>(_ messages: [Message], isBrief: Bool = false, _ body: (Message) -> Void) {
        for start in stride(from: 0, to: messages.count, by: Self.aheadMax) {
            let some = messages[start..<min(start + Self.aheadMax, messages.count)]
            if some.count > 1 { if isBrief { prefetchFlows(some) } else { prefetch(some) } }
            for message in some { body(message) }
        }
    }

    private func prefetchFlows(_ messages: ArraySlice<some ShardMessage>) {
        withReplicas(of: messages) { replicas in
            for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchLeadership() } }
            for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchPartsOfLeadership() } }
            for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchFlows() } }
        }
    }

    private func prefetch(_ messages: ArraySlice<some ShardMessage>) {
        withReplicas(of: messages) { replicas in
            prefetchContents(of: replicas)
            if messages.contains(where: \.isRemembered) { prefetchRequests(of: replicas) }
            prefetchEntries(replicas)
        }
    }

    /// Prefetches the replicas of the shards and, if entries will be appended, their logs and flows.
    package func prefetch(_ shards: UnsafeBufferPointer<ShardID>, forAppending: Bool) {
        for start in stride(from: 0, to: shards.count, by: Self.aheadMax) {
            withReplicas(of: shards[start..<min(start + Self.aheadMax, shards.count)]) {
                if forAppending { prefetchContents(of: $0) }
            }
        }
    }

    /// Prefetches the existing replicas of the messages' shards.
    private func withReplicas<Messages: Collection>(
        of messages: Messages, _ body: (Slice<UnsafeMutableBufferPointer<Unmanaged<Replica>>>) -> Void
    ) where Messages.Element: ShardMessage {
        withUnsafeTemporaryAllocation(of: Unmanaged<Replica>.self, capacity: messages.count) { replicas in
            var count = 0
            replicasBySlot.withObjectPlaces { places in
                for message in messages {
                    guard let replica = Self.prefetchReplica(of: message.shard, in: places, lines: Replica.linesOfMessages)
                    else { continue }
                    replicas.initializeElement(at: count, to: Unmanaged.fromOpaque(replica))
                    count += 1
                }
            }
            body(replicas[..<count])
        }
    }

    /// - Parameter places: the addresses in `replicasBySlot`.
    @inline(__always)
    private static func prefetchReplica(of shard: ShardID, in places: ObjectPlaces, lines: Int) -> UnsafeRawPointer? {
        guard let replica = places[shard.index] else { return nil }
        ObjectPlaces.prefetch(replica, lines: lines)
        return replica
    }

    /// Prefetches only the log's positions.
    func prefetchLog(of shard: ShardID) {
        replicasBySlot.withObjectPlaces { _ = Self.prefetchReplica(of: shard, in: $0, lines: 1) }
    }

    private func prefetchContents(of replicas: Slice<UnsafeMutableBufferPointer<Unmanaged<Replica>>>) {
        for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchParts() } }
        for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchNestedParts() } }
        for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchFlows() } }
    }

    private func prefetchRequests(of replicas: Slice<UnsafeMutableBufferPointer<Unmanaged<Replica>>>) {
        for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchRequests() } }
        for replica in replicas { replica._withUnsafeGuaranteedRef { $0.prefetchRequestQueue() } }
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

    /// Prefetches the record that each shard's next commit will change.
    private func prefetchEntries(_ replicas: Slice<UnsafeMutableBufferPointer<Unmanaged<Replica>>>) {
        withUnsafeTemporaryAllocation(of: RecordName.self, capacity: replicas.count) { names in
            var count = 0
            for replica in replicas {
                replica._withUnsafeGuaranteedRef { replica in
                    guard let change = replica.log.nextCommit else { return }
                    if replica.isPartial, let slot = change.slot { replica.slotTallies.prefetch(slot) }
                    names.initializeElement(at: count, to: (change.slot ?? replica.firstSlot, change.key))
                    count += 1
                }
            }
            if count > 0 { store.prefetch(UnsafeBufferPointer(rebasing: names[..<count])) }
        }
    }
}

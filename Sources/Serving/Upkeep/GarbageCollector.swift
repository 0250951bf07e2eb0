import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication

/// Removes the pages of deleted collections at the leader, a few at a time, by ordinary deletes in the slot's order.
///
/// Invariants: a write always reads the head that it replaces, and stores a garbage marker for the collection id that it drops
/// (`Draft.noteGarbage`). The marker is removed only with the last page, so the next leader can resume.
final class GarbageCollector: ReplicatorAccess {
    private struct Item {
        let slot: Slot
        /// The table shows the remaining work once this version is committed.
        var readyAt: Version
        /// The last garbage marker that was collected or skipped.
        var after: [UInt8]?
    }

    /// The pause between steps leaves most of the time to clients.
    private static let pause: Duration = .milliseconds(2)
    /// Keeps a step within a few tenths of a millisecond.
    private static let removalsMax = 256
    /// Each so many bytes of a page cost one more removal.
    private static let bytesPerRemoval = 8 << 10
    private static let removalsPerDiskRead = 16

    /// The slots with garbage, served round-robin.
    private var queue: Deque<Item> = Deque()
    private var queued: SlotSet = SlotSet()
    /// When `step` is due; nil if there is no garbage.
    private(set) var nextStepAt: Instant?

    let replicator: Replicator
    private let config: ServingConfiguration
    private let snapshots: Snapshots
    private let cold: ColdReads
    private let keyspace: Keyspace
    private let clearance: Clearance

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ snapshots: Snapshots, _ cold: ColdReads, _ keyspace: Keyspace,
        _ clearance: Clearance
    ) {
        (self.replicator, self.config, self.snapshots, self.cold, self.keyspace) = (replicator, config, snapshots, cold, keyspace)
        self.clearance = clearance
    }

    /// False once the slot has only garbage that must stay for now.
    func hasWork(in slot: Slot) -> Bool { queued.contains(slot) }

    /// The write of that version leaves garbage.
    func note(_ slot: Slot, behind version: Version) { enqueue(Item(slot: slot, readyAt: version)) }

    private func enqueue(_ item: Item) {
        guard !queued.contains(item.slot) else { return }
        queued.insert(item.slot)
        queue.append(item)
        nextStepAt = nextStepAt ?? .zero
    }

    /// Called for each led slot once a second, to find garbage that no write here has reported.
    func notice(_ slot: Slot) {
        guard case let replica = replica(slot), replica.leadership != nil, replica.tally(of: slot).spaces.garbage > 0 else {
            return
        }
        note(slot, behind: replica.log.position)
    }

    func step() {
        var left = Self.removalsMax
        for _ in 0..<min(queue.count, Self.removalsMax) where left > 0 {
            guard var item = queue.popFirst() else { break }
            queued.remove(item.slot)
            guard case let replica = replica(item.slot), replica.leadership != nil else { continue }
            let isReady =
                clearance.admitsUpkeep(in: item.slot) && (item.readyAt <= replica.log.commit || replica.log.pendingCount == 0)
            if !isReady || collect(&item, &left) { enqueue(item) }
        }
        let wasIdle: Bool = left == Self.removalsMax
        nextStepAt = queue.isEmpty ? nil : now + Self.pause * (wasIdle ? 5 : 1)
    }

    /// - Returns: whether there may be more.
    private func collect(_ item: inout Item, _ left: inout Int) -> Bool {
        let slot: Slot = item.slot
        var changes: [LogEntry.KeyedChange] = []
        var mayBeMore = true
        while left > 0 {
            left -= 1
            guard let (name, id) = garbage(after: item.after, in: slot) else {
                mayBeMore = false
                break
            }
            if keyspace.lastPending(of: name, in: slot) == nil, !snapshots.need(id, in: slot),
                let entry = keyspace.verifiedEntry(name, in: slot),
                !collect(id, named: name, entry, in: slot, &left, into: &changes)
            {
                break
            }
            item.after = name
        }
        if !changes.isEmpty, let version = replicator.propose(.several(changes), in: slot) { item.readyAt = version }
        return mayBeMore
    }

    private func garbage(after name: [UInt8]?, in slot: Slot) -> ([UInt8], CollectionID)? {
        var found: ([UInt8], CollectionID)?
        _ = keyspace.walkNames(in: slot, after: name ?? Space.garbage.name(of: [], in: slot), countMax: 1) { view in
            if Space(of: view.key, in: slot) == .garbage { found = CollectionID(ofName: view.key).map { (Array(view.key), $0) } }
            return false
        }
        return found
    }

    /// - Returns: true if this collection needs no more work for now.
    private func collect(
        _ id: CollectionID, named name: [UInt8], _ entry: Entry, in slot: Slot, _ left: inout Int,
        into changes: inout [LogEntry.KeyedChange]
    ) -> Bool {
        var reader = ByteReader(entry.value)
        if let time = try? Timestamp(from: &reader) {
            // A restore is writing these pages. An empty value tells it that it has missed its deadline.
            // In a standby they are the source's pages, which may still get their head.
            if time <= wallTime, config.parameters.standby != .yes || has(.collectMirroredGarbage) {
                changes.append(.init(key: name, change: .set(value: [], expiry: nil)))
            }
            return true
        }
        let prefix = id.name(in: .pages, of: slot)
        var isBeyond = false
        // Every member looks up each removed page, which may need a disk read.
        let cost = prefix.withUnsafeBytes { cold.isCold($0, in: slot) } ? Self.removalsPerDiskRead : 1
        let next = keyspace.walkNames(
            in: slot, after: prefix, countMax: min(max(left / cost, 1), config.settings.garbagePagesMax)
        ) { view in
            isBeyond = !view.key.starts(with: prefix)
            guard !isBeyond else { return false }
            changes.append(.init(key: Array(view.key), change: .delete))
            left -= cost + view.value.count / Self.bytesPerRemoval
            return left > 0
        }
        guard isBeyond || next == nil || has(.forgetGarbageEarly) else { return false }
        changes.append(.init(key: name, change: .delete))
        return true
    }
}

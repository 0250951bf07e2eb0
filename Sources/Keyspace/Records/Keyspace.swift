import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcStore
import TorcWire

/// Reads keys as clients see them, with or without the pending writes. Expired and flushed keys read as missing.
package final class Keyspace: ReplicatorAccess {
    /// Every slot with a `FlushMarker` in its table or in a pending write of this leader, and some that had one a moment ago.
    package private(set) var flushing: SlotSet = SlotSet()

    package let replicator: Replicator
    package let cold: ColdReads

    package init(_ replicator: Replicator, _ cold: ColdReads) { (self.replicator, self.cold) = (replicator, cold) }

    package func setFlushing(_ isFlushing: Bool, in slot: Slot) {
        if isFlushing { flushing.insert(slot) } else { flushing.remove(slot) }
    }

    /// False if the name is one of the ring's own records and fails its checksum. Nodes spread these, and write them back.
    package func verifyRecord(_ name: [UInt8], in slot: Slot) -> Bool {
        !OwnEntry.isName(name) || !integrity.verifiesData(of: replica(slot)) || integrity.verify(name, in: slot)
    }

    /// The committed entry, even if it has expired or was flushed. During an attempt a cold one reads as missing.
    package func tableEntry(_ key: [UInt8], in slot: Slot) -> Entry? {
        if cold.isAttempting, key.withUnsafeBytes({ cold.misses($0, in: slot) }) { return nil }
        return replicator.tableEntry(key, in: slot)
    }

    /// Visits the table's entries in name order. Includes expired entries, but not flushed keys.
    /// - Returns: the name after which to resume; nil at the end of the range.
    package func walk(
        _ range: NameRange, after: [UInt8]?, in slot: Slot, _ budget: inout WalkBudget, _ visit: (EntryView) -> Void
    )
        -> [UInt8]?
    {
        var (next, prefix) = (after, [UInt8]())
        switch range {
        case .name(let name):
            if let entry = tableEntry(name, in: slot) { EntryRun([KeyedEntry(key: name, entry: entry)]).forEach(visit) }
            return nil
        case .space(nil): break
        case .space(let space?): (next, prefix) = (after ?? space.start(in: slot), space.name(of: [], in: slot))
        }
        let database: Database? = range == .space(.database) ? Database(in: slot) : nil
        let marker: FlushMarker? = verifiedFlush(of: database, in: slot)
        if marker != nil, replica(slot).log.pendingCount == 0, unflushedKeys(of: database, in: slot) == 0 { return nil }
        repeat {
            var (isBeyond, seenSpace) = (false, Space?.none)
            next = walkNames(in: slot, after: next, countMax: budget.entries) { view in
                (isBeyond, seenSpace) = (!view.key.starts(with: prefix), prefix.isEmpty ? Space(of: view.key, in: slot) : nil)
                guard !isBeyond, seenSpace == nil else { return false }
                // Internal records are not keys.
                guard !prefix.isEmpty || !OwnEntry.isName(view.key) else { return true }
                if marker?.hides(view.key, view.version, in: slot) == true {
                    budget.skip()
                } else {
                    visit(view)
                    budget.charge(view)
                }
                return !budget.isSpent
            }
            if isBeyond { return nil }
            // The keys of database 0 sort both before and after the namespaces.
            if let seenSpace { next = seenSpace.end(in: slot) }
        } while next != nil && !budget.isSpent
        return next
    }

    package func copy(of key: [UInt8], in slot: Slot) -> KeyCopy {
        let replica = replica(slot)
        let entry = replica.isTrusted ? visibleEntry(key, in: slot) : nil
        return KeyCopy(
            version: entry?.version,
            waiting: replicator.reporter.waiting(for: replica).map { NodeStatus.Waiting(what: $0.what, waitingFor: $0.why) })
    }

    /// Like `Store.forEach`. A store failure ends the walk.
    package func walkNames(in slot: Slot, after: [UInt8]?, countMax: Int, _ body: (EntryView) -> Bool) -> [UInt8]? {
        readStore { () throws(StoreError) in try store.forEach(in: slot, after: after, countMax: countMax, body) }
    }

    /// Verifies the table's entry if the shard's reads are verified. A mismatch sets `hasCorruptEntry`.
    package func isIntact(_ name: [UInt8], in slot: Slot) -> Bool {
        !integrity.verifiesData(of: replica(slot)) || integrity.verify(name, in: slot)
    }

    package func visibleEntry(_ key: [UInt8], in slot: Slot) -> Entry? { visibleEntry(key, in: slot, at: wallTime) }

    package func visibleEntry(_ key: [UInt8], in slot: Slot, at time: Timestamp) -> Entry? {
        guard let entry = tableEntry(key, in: slot), !entry.isExpired(at: time) else { return nil }
        return isHiddenInTable(key, entry, in: slot) ? nil : entry
    }

    /// Like `latestEntry`, for a write or its answer. Also nil if the entry is corrupt, so the caller must check
    /// `hasCorruptEntry`.
    package func verifiedEntry(_ key: [UInt8], in slot: Slot) -> Entry? {
        lastPending(of: key, in: slot) != nil || isIntact(key, in: slot) ? latestEntry(key, in: slot) : nil
    }

    /// The key's entry after all writes in the log, committed or not.
    package func latestEntry(_ key: [UInt8], in slot: Slot) -> Entry? {
        guard let entry = latestEntryOrExpired(key, in: slot), !entry.isExpired(at: wallTime) else { return nil }
        return isHiddenInLog(key, entry, in: slot) ? nil : entry
    }

    /// Like `latestEntry`, but includes expired and flushed entries.
    package func latestEntryOrExpired(_ key: [UInt8], in slot: Slot) -> Entry? {
        guard let pending = lastPending(of: key, in: slot) else { return tableEntry(key, in: slot) }
        return pending.entry(of: key, in: slot)
    }

    /// For cross-slot fetches, where a corrupt value would spread to every copy of the slots that the transaction writes.
    package func verifiedEntryOrExpired(_ name: [UInt8], in slot: Slot) -> Entry? {
        lastPending(of: name, in: slot) != nil || isIntact(name, in: slot) ? latestEntryOrExpired(name, in: slot) : nil
    }

    package func lastPending(of name: [UInt8], in slot: Slot) -> LogEntry? { replica(slot).lastPending(of: name, in: slot) }

    /// The records that uncommitted writes change, each once and with what the last write leaves there.
    /// They are sorted, since the order in which cold keys are fetched must be the same in every run of the simulator.
    package func pendingRecords(of replica: Replica, where matches: ([UInt8], Slot) -> Bool) -> [(
        record: RecordKey, entry: Entry?
    )] {
        var latest: [RecordKey: Entry?] = [:]
        for write in replica.log.entries(after: replica.log.commit) {
            write.forEachChange(of: replica.shard) { name, slot, new in
                if matches(name, slot) { latest.updateValue(new, forKey: RecordKey(slot: slot, name: name)) }
            }
        }
        return latest.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}

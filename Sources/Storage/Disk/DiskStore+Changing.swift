import TorcModel
import TorcStore

/// Each change goes into the table, and into the batch in the terms of the database. For the changes of a log entry, the batch gets only a
/// reference to that entry.
extension DiskStore {
    package func apply(_ entry: LogEntry, of shard: ShardID, keepsRequest: Bool, by changes: () -> Void) {
        isApplying = true
        changes()
        isApplying = false
        patchedBytes += entry.patchedBytes
        batch.apply(entry, of: shard, isInSegment: segmentEntries.contains(entry.version, of: shard), keepsRequest: keepsRequest)
    }

    package func put(_ entry: Entry, key: [UInt8], in slot: Slot) {
        unindex(key, in: slot)
        if !isApplying { batch.put(entry, key: key, in: slot) }
        table.put(entry, key: key, in: slot, batch: sequence)
    }

    package func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView, _ hash: UInt64) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool {
        if !table.isWhole(slot), case .absent = table.find(key, in: slot) { return false }
        table.exchange(entry, key: key, in: slot, batch: sequence, before: before) { view, hash in
            after(view, hash)
            if !isApplying { batch.put(view, in: slot) }
        }
        return true
    }

    package func remove(key: [UInt8], in slot: Slot) {
        unindex(key, in: slot)
        table.remove(key: key, in: slot, batch: sequence)
        if !isApplying { key.withUnsafeBytes { batch.deleteRecord(under: $0, in: slot) } }
    }

    /// Reads a cold entry that is about to be replaced, which removes its record from the expiry index. Only a repair has not
    /// read it already. A failure costs no more than a stale record.
    private func unindex(_ key: [UInt8], in slot: Slot) {
        guard expiries.count(in: slot) > 0, key.withUnsafeBytes({ isCold($0, in: slot) }) else { return }
        guard let expiry = (try? entry(in: slot, key: key))?.expiry else { return }
        // Making room for it may have put it out again.
        key.withUnsafeBytes { if isCold($0, in: slot) { expiries.remove(expiry, of: $0, in: slot) } }
    }

    package func putAll(_ run: EntryRun, in slot: Slot) {
        table.putAll(run, in: slot, batch: sequence)
        batch.putAll(run, in: slot)
    }

    package func append(_ entry: LogEntry, to shard: ShardID) {
        if table.hasOverflowed { prepare(for: entry, of: shard) }
        batch.put(entry, in: shard.firstSlot)
        segmentEntries.add(entry.version, of: shard)
    }

    package func removeLogEntry(_ version: Version, of shard: ShardID) {
        StorageKey.ShortKey(log: shard.firstSlot, version).withBytes { batch.set(.log, key: $0, to: nil) }
    }

    package func setMeta(_ key: MetaKey, to value: [UInt8]?) {
        if case .progress(let shard) = key, let value, SparseWords.lengths.contains(value.count) {
            return value.withUnsafeBytes { batch.put(progress: $0, of: shard) }
        }
        StorageKey.ShortKey(key).withBytes { key in
            guard let value else { return batch.set(.meta, key: key, to: nil) }
            value.withUnsafeBytes { batch.set(.meta, key: key, to: $0) }
        }
    }

    package func setTallies(_ run: TallyRun) { batch.put(tallies: run.bytes) }

    package func removeAll(in slot: Slot) {
        table.removeAll(in: slot, batch: sequence)
        expiries.removeAll(in: slot)
        segmentEntries.removeAll(of: ShardID(startingAt: slot))
        batch.clear(slot)
    }
}

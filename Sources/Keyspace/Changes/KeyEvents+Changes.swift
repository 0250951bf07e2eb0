import TorcModel
import TorcReplication

/// Feeds the `ChangeListener`. A change is noted once the leader's reads show it, so a client that rereads the key gets the new
/// value.
extension KeyEvents {
    /// The named entry was written or removed. Must not be called from inside a store callback.
    @inline(never)
    package func noteChange(of name: UnsafeRawBufferPointer, by version: Version, in slot: Slot) {
        guard let changes, case let replica = replica(slot), replica.leadership != nil else { return }
        guard let database = Database(of: name, in: slot) else {
            // Later writes only update the marker's counts.
            guard Space(of: name, in: slot) == .flush else { return }
            if keyspace.committedFlush(of: FlushMarker.database(ofName: name, in: slot), in: slot)?.version == version {
                changes.noteFlush()
            }
            return
        }
        guard !watchHistory.isQuiet(name, in: slot, at: version) else { return }
        let key: UnsafeRawBufferPointer = UnsafeRawBufferPointer(
            rebasing: name.dropFirst(database == .zero ? 0 : Space.prefixBytes))
        changes.note(key, by: KeyChange.Write(slot: replica.spansRing ? replica.firstSlot : slot, version: version))
    }

    @inline(never)
    package func noteChange(of name: [UInt8], from old: Entry?, to new: Entry?, by version: Version, in slot: Slot) {
        // The flush has already invalidated the keys that it hides.
        if new == nil, let old, keyspace.isHiddenInTable(name, old, in: slot) { return }
        name.withUnsafeBytes { noteChange(of: $0, by: new?.version ?? version, in: slot) }
    }

    /// Reads of an async database show a write before it is committed.
    @inline(never)
    package func noteEarlyChanges(of entry: LogEntry, in replica: Replica) {
        entry.forEachKey(of: replica.shard) { noteChange(of: $0, by: entry.version, in: $1) }
    }

    /// A failover commits and undoes writes while the slot has no leader to report them.
    package func noteChangeOfLeader() { if !has(.keepCachesOverFailovers) { changes?.noteGap() } }
}

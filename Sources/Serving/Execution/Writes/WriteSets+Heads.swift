import TorcModel
import TorcReplication

/// Decides whether a write may replace a key without reading it. It may not where the key could be a collection's head, whose pages
/// or timer would be left without an owner.
extension WriteSets {
    /// For a write that may change any slot of the shard.
    @inline(__always)
    func mustSeeHeads(_ replica: Replica) -> Bool {
        replica.tally.spaces.pages | replica.tally.spaces.timers > 0
            || !watched.isEmpty
    }

    /// Whether a plain SET may take its short route. If so, it counts as an access.
    @inline(__always)
    func mayReplaceUnseen(
        _ key: UnsafeRawBufferPointer, with value: UnsafeRawBufferPointer, in slot: Slot, of replica: Replica
    ) -> Bool {
        value.count <= LogEntry.smallValueBytesMax && mayReplaceUnseen(key, in: slot, of: replica)
            && memory.admitsSet(of: key, in: slot)
    }

    /// Whether no head with pages or waiters, and no flushed key, is under that key, as far as can be told without a disk.
    @inline(__always)
    func mayReplaceUnseen(_ key: UnsafeRawBufferPointer, in slot: Slot, of replica: Replica) -> Bool {
        (!mustSeeHeads(replica) || isNoCollection(key, in: slot, replica))
            && (!keyspace.mayBeFlushing(slot) || isNew(key, in: slot, replica))
    }

    /// A write that replaces a flushed key has to count it off (`FlushMarker`).
    @inline(never)
    private func isNew(_ key: UnsafeRawBufferPointer, in slot: Slot, _ replica: Replica) -> Bool {
        guard Database(of: key, in: slot) != nil else { return true }
        var isMissing: Bool = false
        return replica.lastPending(of: key, in: slot) == nil && store.look(in: slot, at: key) { isMissing = $0 == nil }
            && isMissing
    }

    @inline(never)
    private func isNoCollection(_ key: UnsafeRawBufferPointer, in slot: Slot, _ replica: Replica) -> Bool {
        // The list may have been made by an earlier write of the same entry.
        if blockedClients.areAnyPromised, blockedClients.promises.mayHold(slot) { return false }
        if has(.replaceHeadsUnseen) { return true }
        if case let spaces = replica.tally(of: slot).spaces, spaces.pages | spaces.timers == 0,
            !watched.contains(slot)
        {
            return true
        }
        if let pending = replica.lastPending(of: key, in: slot) { return pending.entry(of: key, in: slot)?.isCollection != true }
        var isCollection = false
        return store.look(in: slot, at: key) { isCollection = $0?.isCollection == true } && !isCollection
    }
}

import TorcModel
import TorcReplication

/// Decides whether a write may replace a key without reading it. It may not where the key could be a collection's head, whose pages
/// or timer would be left without an owner.
extension WriteSets {
    @inline(__always)
    func mustSeeHeads(_ replica: Replica) -> Bool {
        replica.tally.spaces.pages | replica.tally.spaces.timers > 0
            || !watched.isEmpty && watched.contains(replica.slot)
    }

    /// Whether no head with pages or waiters, and no flushed key, is under that key, as far as can be told without a disk.
    @inline(__always)
    func mayReplaceUnseen(_ key: UnsafeRawBufferPointer, in replica: Replica) -> Bool {
        (!mustSeeHeads(replica) || isNoCollection(key, in: replica))
            && (!keyspace.mayBeFlushing(replica.slot) || isNew(key, in: replica))
    }

    /// A write that replaces a flushed key has to count it off (`FlushMarker`).
    @inline(never)
    private func isNew(_ key: UnsafeRawBufferPointer, in replica: Replica) -> Bool {
        guard Space(of: key, in: replica.slot) == .database else { return true }
        var isMissing: Bool = false
        return replica.lastPending(of: key) == nil && store.look(in: replica.slot, at: key) { isMissing = $0 == nil }
            && isMissing
    }

    @inline(never)
    private func isNoCollection(_ key: UnsafeRawBufferPointer, in replica: Replica) -> Bool {
        if has(.replaceHeadsUnseen) { return true }
        if let pending = replica.lastPending(of: key) { return pending.entry(of: key)?.isCollection != true }
        var isCollection = false
        return store.look(in: replica.slot, at: key) { isCollection = $0?.isCollection == true } && !isCollection
    }
}

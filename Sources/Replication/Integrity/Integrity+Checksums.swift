import TorcBase
import TorcModel

/// Keeps a corrupt entry from spreading. The scrub takes minutes to find one, and a write computed from it in the meantime would be
/// replicated like any other.
///
/// Invariant: a leader enters nothing in its log, and takes no step of a relocation, on the strength of an entry that fails its checksum
/// (`Store.isCorrupt`). It discards the computation and becomes corrupt; the request is held until the copy is repaired.
///
/// Plain reads are not verified. Neither is the data of a shard with a single copy, which could not be repaired.
extension Integrity {
    /// Whether the table's entry under `name`, if any, may be used. A failure is only recorded here, because the caller may be in the
    /// middle of a walk or a script; `stopIfCorrupt` acts on it.
    package func verify(_ name: UnsafeRawBufferPointer, in replica: Replica) -> Bool {
        guard store.isCorrupt(name, in: replica.slot) else { return true }
        noteCorruptEntry(in: replica)
        return false
    }

    package func verify(_ name: [UInt8], in replica: Replica) -> Bool { name.withUnsafeBytes { verify($0, in: replica) } }

    /// Whether writes verify the entries that they read.
    package func verifiesData(of replica: Replica) -> Bool { replica.memberCount > 1 && !has(.computeFromCorruptEntries) }

    /// Whether one of the ring's own records may be read from the table. Nodes spread these, and write them back.
    package func verifyRecord(_ name: [UInt8], in shard: ShardID) -> Bool {
        guard OwnEntry.isName(name) else { return true }
        let replica = replica(shard)
        return !verifiesData(of: replica) || verify(name, in: replica)
    }

    package func noteCorruptEntry(in replica: Replica) {
        if !replica.isCorrupt, !hasCorruptEntry(replica) { corruptSlots.append(replica.shard) }
    }

    /// Whether a corrupt entry was found that `stopIfCorrupt` has not dealt with yet.
    package func hasCorruptEntry(_ replica: Replica) -> Bool { !corruptSlots.isEmpty && corruptSlots.contains(replica.shard) }

    /// The answer to a read that met a corrupt entry.
    package func corruption(in replica: Replica) -> Outcome {
        .unavailable("the copy of slot \(replica.shard) at \(me.node) has a corrupt entry, and is being repaired")
    }

    /// - Returns: true if the copy has a corrupt entry; whatever was just computed from it must be discarded.
    @discardableResult
    package func stopIfCorrupt(_ replica: Replica) -> Bool {
        guard hasCorruptEntry(replica) else { return false }
        corruptSlots.removeAll { $0 == replica.shard }
        // The version of the discarded write will be given to another.
        delegate?.onEntryDiscarded(in: replica)
        if replica.holding == .whole { markCorrupt(replica, "has an entry that fails its checksum") }
        return true
    }

    /// Every tick, for what was found outside a client's write.
    package func stopCorruptCopies() {
        for shard in corruptSlots { stopIfCorrupt(replica(shard)) }
    }
}

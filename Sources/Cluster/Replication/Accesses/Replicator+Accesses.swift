import TorcEngine
import TorcModel

/// Where reads and writes report the keys that they use.
extension Replicator {
    /// A GET has found `view`.
    @inline(__always)
    func noteRead(_ name: UnsafeRawBufferPointer, in slot: Slot, found view: EntryView?) {
        lookups.note(name, in: slot, isHit: view != nil)
        if notesAccesses, let view { noteAccess(to: name, in: slot, writtenAt: view.timestamp) }
    }

    /// The same for an entry that was copied. An attempt that has missed a cold key is repeated, and counts then.
    /// - Returns: `entry`.
    func noteRead(_ name: [UInt8], in slot: Slot, found entry: Entry?) -> Entry? {
        name.withUnsafeBytes { name in
            guard !hasMissed, Database(of: name, in: slot) != nil else { return }
            lookups.note(name, in: slot, isHit: entry != nil)
            if notesAccesses, let entry { noteAccess(to: name, in: slot, writtenAt: entry.timestamp) }
        }
        return entry
    }

    @inline(never)
    func noteAccess(to name: UnsafeRawBufferPointer, in slot: Slot, writtenAt: Timestamp) {
        guard let database = Database(of: name, in: slot), parameters.tracksAccesses(in: database) else { return }
        accesses.noteAccess(to: name, in: slot, writtenAt: writtenAt)
    }
}

extension ProcedureView {
    func evictionPolicy(of database: Database) -> EvictionPolicy { replicator.parameters[database].policy }

    func noteAccess(to entry: DraftEntry) {
        switch entry.kind {
        case .nothing: break
        case .unread: replicator.accesses.noteOverwrite(of: entry.name, in: slot)
        case .plain, .collection:
            replicator.noteAccess(to: entry.name, in: slot, writtenAt: draft.timestamp(of: entry))
        }
    }

    func touch(_ entry: DraftEntry) {
        if entry.isThere { replicator.accesses.noteAccess(to: entry.name, in: slot, writtenAt: draft.timestamp(of: entry)) }
    }

    func noteLookups(_ count: Int, misses: Int, in database: Database) {
        if !replicator.hasMissed { replicator.lookups.note(count, misses: misses, in: database) }
    }

    func use(of entry: DraftEntry) -> KeyUse {
        replicator.accesses.use(of: entry.name, in: slot, writtenAt: draft.timestamp(of: entry))
    }
}

extension Parameters {
    /// Tracking costs every read, so it is done only in a database that has a policy or a bound.
    func tracksAccesses(in database: Database) -> Bool {
        self[database].policy != .noEviction || self[database].maxmemory ?? maxmemory > 0
    }
}

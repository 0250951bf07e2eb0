import TorcEngine
import TorcModel

/// Where reads and writes report the keys that they use.
extension MemoryLimits {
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
            guard !cold.hasMissed, Database(of: name, in: slot) != nil else { return }
            lookups.note(name, in: slot, isHit: entry != nil)
            if notesAccesses, let entry { noteAccess(to: name, in: slot, writtenAt: entry.timestamp) }
        }
        return entry
    }

    @inline(never)
    func noteAccess(to name: UnsafeRawBufferPointer, in slot: Slot, writtenAt: Timestamp) {
        guard let database = Database(of: name, in: slot), service.parameters.tracksAccesses(in: database) else { return }
        accesses.noteAccess(to: name, in: slot, writtenAt: writtenAt)
    }

    func noteLookups(_ count: Int, misses: Int, in database: Database) { lookups.note(count, misses: misses, in: database) }
}

extension ProcedureView {
    func evictionPolicy(of database: Database) -> EvictionPolicy { service.parameters[database].policy }

    func noteAccess(to entry: DraftEntry) {
        switch entry.kind {
        case .nothing: break
        case .unread: service.accesses.noteOverwrite(of: entry.name, in: slot)
        case .plain, .collection:
            service.memory.noteAccess(to: entry.name, in: slot, writtenAt: draft.timestamp(of: entry))
        }
    }

    func touch(_ entry: DraftEntry) {
        if entry.isThere { service.accesses.noteAccess(to: entry.name, in: slot, writtenAt: draft.timestamp(of: entry)) }
    }

    func noteLookups(_ count: Int, misses: Int, in database: Database) {
        if !service.cold.hasMissed { service.memory.noteLookups(count, misses: misses, in: database) }
    }

    func use(of entry: DraftEntry) -> KeyUse {
        service.accesses.use(of: entry.name, in: slot, writtenAt: draft.timestamp(of: entry))
    }
}

extension Parameters {
    /// Tracking costs every read, so it is done only in a database that has a policy or a bound.
    func tracksAccesses(in database: Database) -> Bool {
        self[database].policy != .noEviction || self[database].maxmemory ?? maxmemory > 0
    }
}

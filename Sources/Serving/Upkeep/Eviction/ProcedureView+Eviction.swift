import TorcAdmin
import TorcEngine
import TorcModel

/// Reports the keys that a procedure uses, for eviction and the hit counts.
extension ProcedureView {
    func memoryRefusal(in database: Database) -> String? { sources.memory.refusal(in: database) }
    func evictionPolicy(of database: Database) -> EvictionPolicy { sources.config.parameters[database].policy }

    func noteAccess(to entry: DraftEntry) {
        switch entry.kind {
        case .nothing: break
        case .unread: sources.accesses.noteOverwrite(of: entry.name, in: entry.slot)
        case .plain, .collection:
            sources.memory.noteAccess(to: entry.name, in: entry.slot, writtenAt: draft.timestamp(of: entry))
        }
    }

    func touch(_ entry: DraftEntry) {
        if entry.isThere { sources.accesses.noteAccess(to: entry.name, in: entry.slot, writtenAt: draft.timestamp(of: entry)) }
    }

    func noteLookups(_ count: Int, misses: Int, in database: Database) {
        if !sources.cold.hasMissed { sources.memory.noteLookups(count, misses: misses, in: database) }
    }

    func use(of entry: DraftEntry) -> KeyUse {
        sources.accesses.use(of: entry.name, in: entry.slot, writtenAt: draft.timestamp(of: entry))
    }
}

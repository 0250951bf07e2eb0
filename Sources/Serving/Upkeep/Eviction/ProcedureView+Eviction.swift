import TorcEngine
import TorcModel

/// Reports the keys that a procedure uses, for eviction and the hit counts.
extension ProcedureView {
    func memoryRefusal(in database: Database) -> String? { service.memory.refusal(in: database) }
    func evictionPolicy(of database: Database) -> EvictionPolicy { service.parameters[database].policy }

    func noteAccess(to entry: DraftEntry) {
        switch entry.kind {
        case .nothing: break
        case .unread: service.accesses.noteOverwrite(of: entry.name, in: entry.slot)
        case .plain, .collection:
            service.memory.noteAccess(to: entry.name, in: entry.slot, writtenAt: draft.timestamp(of: entry))
        }
    }

    func touch(_ entry: DraftEntry) {
        if entry.isThere { service.accesses.noteAccess(to: entry.name, in: entry.slot, writtenAt: draft.timestamp(of: entry)) }
    }

    func noteLookups(_ count: Int, misses: Int, in database: Database) {
        if !service.cold.hasMissed { service.memory.noteLookups(count, misses: misses, in: database) }
    }

    func use(of entry: DraftEntry) -> KeyUse {
        service.accesses.use(of: entry.name, in: entry.slot, writtenAt: draft.timestamp(of: entry))
    }
}

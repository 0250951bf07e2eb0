import TorcModel
import TorcRedis
import TorcRequests

/// SCRIPT FLUSH: deletes the stored scripts page by page, and then empties the nodes' caches. Until then a node could fill its own from
/// the ring again.
final class ScriptFlushJob: RedisJob {
    private static let pageMax: UInt32 = 1_000

    private weak var conversation: RedisConversation?
    private var mayHaveDeleted: Bool = false

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        deletePage(after: nil)
    }

    private func deletePage(after name: [UInt8]?) {
        ask(.query(.names(.scripts, after: name, countMax: Self.pageMax))) { [self] outcome in
            guard case .answer(.keys(let names, let next, _)) = outcome else { return fail(outcome) }
            let batch: [KeyedWrite] = names.filter(Space.isScript).map {
                KeyedWrite(key: $0, write: Write(.delete, for: .forever), isRequired: false)
            }
            guard !batch.isEmpty else { return goOn(after: next) }
            ask(.batch(batch)) { [self] outcome in
                guard case .batch(let version, _, _) = outcome else { return fail(outcome) }
                mayHaveDeleted = true
                conversation?.lastWrite = (Space.scriptSlot, version)
                goOn(after: next)
            }
        }
    }

    private func goOn(after name: [UInt8]?) {
        if name != nil { return deletePage(after: name) }
        mayHaveDeleted = true
        conversation?.redis.scriptLease.flush { [self] failure in
            if let failure { fail(failure) } else { conversation?.finish { $0.ok() } }
        }
    }

    private func ask(_ operation: Operation, then handle: @escaping (Outcome) -> Void) {
        if let conversation { conversation.ask(operation, slot: Space.scriptSlot, at: conversation.levelOfLeader, then: handle) }
    }

    private func fail(_ outcome: Outcome) {
        let fault: RedisFault = RedisFault(outcome)
        conversation?.fail(mayHaveDeleted || outcome.mayHaveWritten ? fault.afterPartialWrite : fault)
    }
}

import TorcModel
import TorcProcedures
import TorcRedis

/// FUNCTION LOAD, RESTORE, DELETE and FLUSH: reads the libraries, and writes the changed set unless another change came between.
/// Then it begins again.
final class FunctionChangeJob: RedisJob {
    typealias Change = (FunctionSet) throws(RedisFault) -> FunctionSet

    private let change: Change
    /// Nil: the reply is OK.
    private let reply: [UInt8]?
    /// True if the change replaces everything. It then needs no read, and so works even if a stored library does not load.
    private let isWhole: Bool
    private weak var conversation: RedisConversation?
    /// The set that is being written; nil during a read.
    private var written: FunctionSet?

    init(reply: [UInt8]? = nil, isWhole: Bool = false, _ change: @escaping Change) {
        (self.reply, self.isWhole, self.change) = (reply, isWhole, change)
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        (written, conversation.readFunctions) = (nil, nil)
        if let reason = conversation.clients.redis.obstacleToLevel(.five) {
            return conversation.finish { $0.refuse(.needsNewerRelease("FUNCTION", reason)) }
        }
        guard !isWhole else { return write(over: .notFound, if: .any, conversation) }
        conversation.askLeader(.get, key: StoredFunctions.payloadName, slot: Space.scriptSlot)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        guard let conversation else { return }
        switch (written, outcome) {
        case (nil, .found(let entry)): write(over: outcome, if: .version(entry.version), conversation)
        case (nil, _): write(over: outcome, if: .absent, conversation)
        case (_, .aborted): begin(conversation)
        case (let set?, .batch(let version, _, _)):
            conversation.clients.redis.latestFunctions = set
            conversation.lastWrite = (Space.scriptSlot, version)
            conversation.finish { writer in
                if let reply { writer.bulk(reply) } else { writer.ok() }
            }
        default: conversation.finish { $0.refuse(RedisFault(outcome)) }
        }
    }

    private func write(over read: Outcome, if expectation: Expectation, _ conversation: RedisConversation) {
        do throws(RedisFault) {
            let set: FunctionSet = try change(conversation.clients.redis.functions(in: read))
            written = set
            conversation.askLeader(StoredFunctions.write(set, if: expectation), key: [], slot: Space.scriptSlot)
        } catch {
            conversation.finish { $0.refuse(error) }
        }
    }
}

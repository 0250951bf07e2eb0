import TorcModel
import TorcProcedures
import TorcRedis

/// Asks the leader of the scripts' slot which libraries the ring has.
///
/// Invariant: a command uses libraries that were read after its last byte arrived. So a command that is sent after FUNCTION LOAD has
/// answered never runs the old code, whichever node gets it. The commands that had arrived when the read began share its result.
final class FunctionReadJob: RedisJob {
    private let goOn: (RedisConversation, FunctionSet) -> Void
    private weak var conversation: RedisConversation?
    private var inputCount: UInt64 = 0
    private var hasAskedForPayload: Bool = false

    init(before goOn: @escaping (RedisConversation, FunctionSet) -> Void) { self.goOn = goOn }

    func begin(_ conversation: RedisConversation) {
        (self.conversation, inputCount) = (conversation, conversation.inputCount)
        if let reason = conversation.clients.redis.obstacleToLevel(.five) {
            return conversation.finish { $0.refuse(.needsNewerRelease("FCALL or FUNCTION", reason)) }
        }
        conversation.askLeader(.get, key: StoredFunctions.shaName, slot: Space.scriptSlot)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        guard let conversation else { return }
        let redis: RedisNode = conversation.clients.redis
        switch outcome {
        case .found(let entry) where !hasAskedForPayload && entry.value == redis.latestFunctions.sha:
            end(with: redis.latestFunctions, conversation)
        case .found where !hasAskedForPayload, .notFound where !hasAskedForPayload:
            hasAskedForPayload = true
            conversation.askLeader(.get, key: StoredFunctions.payloadName, slot: Space.scriptSlot)
        default:
            do throws(RedisFault) {
                end(with: try redis.functions(in: outcome), conversation)
            } catch {
                conversation.finish { $0.refuse(error) }
            }
        }
    }

    private func end(with functions: FunctionSet, _ conversation: RedisConversation) {
        conversation.readFunctions = (functions, inputCount)
        conversation.end { goOn(conversation, functions) }
    }
}

extension RedisConversation {
    /// The libraries that all commands in the read buffer may use; nil: the ring has to be asked.
    var currentFunctions: FunctionSet? { readFunctions?.inputCount == inputCount ? readFunctions?.set : nil }
}

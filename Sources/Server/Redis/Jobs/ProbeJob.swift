import TorcProcedures
import TorcProtocol

/// Scripts in database 0 that name no key: they are run here, and anew in the slot of the first key that they come to.
final class ProbeJob: RedisJob {
    private let prepared: PreparedProcedure

    init(_ prepared: PreparedProcedure) { self.prepared = prepared }

    func begin(_ conversation: RedisConversation) {
        conversation.end {
            switch conversation.clients.redis.runner.probe(
                prepared.procedure, at: conversation.now, seed: .random(in: 0 ... .max))
            {
            case .answered(let reply): conversation.say(conversation.reply(to: prepared, .answer(.reply(reply))))
            case .needs(let slot): conversation.submit(prepared, to: slot)
            }
        }
    }

    func take(_ outcome: Outcome, of tag: Int) {}
}

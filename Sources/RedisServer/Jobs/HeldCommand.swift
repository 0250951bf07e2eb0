import TorcConnections
import TorcModel
import TorcRedis

/// A command that waits for the end of a CLIENT PAUSE.
final class HeldCommand: RedisJob {
    let resume: (RedisConversation) -> ConversationStep
    private(set) var isOver = false
    private weak var conversation: RedisConversation?

    init(resume: @escaping (RedisConversation) -> ConversationStep) { self.resume = resume }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        // The pause may have ended while earlier replies were pending.
        if conversation.redis.pause == nil { release() }
    }

    func release() { isOver = true }

    func hurry() {
        guard !isOver, let conversation else { return }
        guard conversation.connection?.hasClientLeft == false else { return conversation.dropBlockedClient() }
        conversation.finish { $0.error("TRYAGAIN this node was paused when the connection ended; nothing was done") }
    }
}

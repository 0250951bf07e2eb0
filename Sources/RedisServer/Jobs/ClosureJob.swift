import TorcModel
import TorcProtocol

/// A job that needs no state of its own.
final class ClosureJob: RedisJob {
    private let body: (RedisConversation) -> Void
    /// What runs instead inside MULTI, where a command cannot wait. If nil, the command is refused there.
    let inTransaction: ((inout RESPWriter) -> Void)?

    /// - Parameter body: must end the job.
    init(_ body: @escaping (RedisConversation) -> Void, inTransaction: ((inout RESPWriter) -> Void)? = nil) {
        self.body = body
        self.inTransaction = inTransaction
    }

    func begin(_ conversation: RedisConversation) { body(conversation) }
}

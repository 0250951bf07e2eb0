import TorcModel
import TorcRedis

/// A command that takes several steps. It ends once, with `RedisConversation.finish`, `fail` or `end`.
protocol RedisJob: AnyObject {
    func begin(_ conversation: RedisConversation)
    /// True if the conversation may resume the command that this job has held back.
    var isOver: Bool { get }
    /// The job as a `SentCommand`, which is faster than a cast.
    var sentCommand: SentCommand? { get }
    /// The client sends nothing more, and may be gone.
    func hurry()
    /// The connection has closed.
    func cancel()
}

extension RedisJob {
    var isOver: Bool { false }
    var sentCommand: SentCommand? { nil }
    func hurry() {}
    func cancel() {}
}

import TorcModel
import TorcRedis

/// A command that takes several questions to slots. It ends with `RedisConversation.finish`, once.
protocol RedisJob: AnyObject {
    func begin(_ conversation: RedisConversation)
    /// Whether the conversation may go on although it has not finished: with what it held.
    var isOver: Bool { get }
    /// Quicker than a cast.
    var series: CommandSeries? { get }
    /// The client sends nothing more, and may be gone.
    func hurry()
    /// The connection has closed.
    func cancel()
}

extension RedisJob {
    var isOver: Bool { false }
    var series: CommandSeries? { nil }
    func hurry() {}
    func cancel() {}
}

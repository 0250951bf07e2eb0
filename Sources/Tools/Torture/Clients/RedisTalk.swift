import TorcHistory
import TorcProtocol

/// Carries out the operations of one Redis client, one command at a time.
protocol RedisTalk {
    mutating func onNewConnection()
    /// - Returns: the first command.
    mutating func begin(_ call: KeyCall, key: String) -> [UInt8]
    mutating func onReply(_ reply: RedisReply) -> TalkStep
}

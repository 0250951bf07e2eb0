import TorcModel

/// A write that is taken up once the reads before it are answered (`OpenReads`).
final class HeldWrite: RedisJob {
    private let command: RESPCommand

    private init(_ command: RESPCommand) { self.command = command }

    /// - Returns: false if the command need not wait, and nothing was done.
    static func hold(_ command: RESPCommand, of conversation: RedisConversation) -> Bool {
        guard mustWait(command, of: conversation) else { return false }
        conversation.schedule(HeldWrite(command))
        return true
    }

    static func mustWait(_ command: RESPCommand, of conversation: RedisConversation) -> Bool {
        conversation.reads.holds(command, in: conversation.session.database, behind: conversation.answers.sequences)
    }

    /// True while a write that has waited is taken up. It takes the commands behind it along as a series, since pairs such as `GET k`,
    /// `SET k` would otherwise cost a commit each.
    static func isResuming(in conversation: RedisConversation) -> Bool {
        conversation.answers.isEmpty && conversation.reads.heldSequence == conversation.answers.tail
    }

    func begin(_ conversation: RedisConversation) { conversation.end { _ = conversation.take(command) } }
}

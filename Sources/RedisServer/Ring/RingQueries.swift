import TorcBase
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcWire

/// Waits for the other nodes in one connection's commands that are answered for the whole ring.
final class RingQueries {
    /// Further commands of one transaction are answered for this node alone.
    private static let commandsPerTransactionMax: Int = 16

    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    /// The rows that the other nodes gave before a transaction ran. The reply to EXEC is written in one go, and cannot wait for them.
    private var collected: [(command: RESPCommand, rows: [ReplyRow])] = []
    /// True between their arrival and the EXEC that they are for.
    private var areCollected: Bool = false

    init(of conversation: RedisConversation) { self.conversation = conversation }

    /// No further command is taken up until the reply is made. The reply holds its place among the answers from now on, so a
    /// connection that has killed itself still gets it.
    func ask(_ query: RingQuery) {
        let (version, isMuted, command): (RESPVersion, Bool, Int) = (
            conversation.session.version, conversation.session.muting != .none, conversation.session.lastCommand
        )
        conversation.catchUp()
        conversation.begin(ClosureJob { _ in })
        let sequence: UInt64 = conversation.answers.append(.question { _ in })
        conversation.redis.ask(query.question) { [weak conversation] rows in
            guard let conversation else { return }
            conversation.end {
                var writer: RESPWriter = RESPWriter(version)
                Self.write(query, rows, &writer)
                conversation.noteError(writer.output, place: command)
                conversation.answers.answer(sequence) { _, output in if !isMuted { output += writer.output } }
            }
        }
    }

    /// Answers a command in a transaction that has taken effect.
    func serve(_ query: RingQuery, _ writer: inout RESPWriter) {
        let index: Int? = collected.firstIndex { $0.command == query.question.command }
        Self.write(query, index.map { collected.remove(at: $0).rows } ?? [], &writer)
        if query.hasEffect { conversation.redis.peers.ask(query.question) }
    }

    private static func write(_ query: RingQuery, _ rows: [ReplyRow], _ writer: inout RESPWriter) {
        do throws(RedisFault) { try query.reply(rows, &writer) } catch { writer.refuse(error) }
    }

    /// Holds back the EXEC of a transaction with such commands until the other nodes have said what these would come to.
    /// - Returns: true if the command is held back; it is then taken up again.
    func holdsBack(_ command: RESPCommand) -> Bool {
        guard command.slice(0).means("exec"), !exchange(&areCollected, with: false) else { return false }
        let questions: [CommandQuestion] = conversation.session.queuedNodeCommands.compactMap {
            conversation.redis.dryRun(of: $0, conversation.session.version)
        }
        guard !questions.isEmpty else { return false }
        conversation.schedule(
            ClosureJob { $0.ringQueries.collectRows(for: questions.prefix(Self.commandsPerTransactionMax), before: command) })
        return true
    }

    private func collectRows(for questions: ArraySlice<CommandQuestion>, before exec: RESPCommand) {
        collected = []
        for question in questions {
            conversation.redis.ask(question) { [self, weak conversation] rows in
                guard let conversation else { return }
                collected.append((question.command, rows))
                guard collected.count == questions.count else { return }
                areCollected = true
                conversation.end { _ = conversation.take(exec) }
            }
        }
    }
}

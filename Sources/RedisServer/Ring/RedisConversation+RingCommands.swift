import TorcBase
import TorcModel
import TorcProtocol
import TorcRedis
import TorcWire

/// The rows that the other nodes gave before a transaction ran: the reply to EXEC is written in one go and cannot wait for them.
struct TransactionRows {
    /// Further commands of one transaction are answered for this node alone.
    fileprivate static let commandsMax: Int = 16

    fileprivate var items: [(command: RESPCommand, rows: [ReplyRow])] = []
    /// True between their arrival and the EXEC that they are for.
    fileprivate var areReady: Bool = false
}

/// Waits for the other nodes in commands that are answered for the whole ring.
extension RedisConversation {
    /// No further command is taken up until the reply is made. The reply holds its place among the answers from now on, so a
    /// connection that has killed itself still gets it.
    func ask(_ query: RingQuery) {
        let (version, isMuted, command): (RESPVersion, Bool, Int) = (
            session.version, session.muting != .none, session.lastCommand
        )
        catchUp()
        begin(ClosureJob { _ in })
        let sequence: UInt64 = answers.append(.question { _ in })
        redis.ask(query.question) { [weak self] rows in
            guard let self else { return }
            end {
                var writer: RESPWriter = RESPWriter(version)
                Self.write(query, rows, &writer)
                noteError(writer.output, place: command)
                answers.answer(sequence) { _, output in if !isMuted { output += writer.output } }
            }
        }
    }

    /// Answers a command in a transaction that has taken effect.
    func serve(_ query: RingQuery, _ writer: inout RESPWriter) {
        let index: Int? = transactionRows.items.firstIndex { $0.command == query.question.command }
        Self.write(query, index.map { transactionRows.items.remove(at: $0).rows } ?? [], &writer)
        if query.hasEffect { redis.peers.ask(query.question) }
    }

    private static func write(_ query: RingQuery, _ rows: [ReplyRow], _ writer: inout RESPWriter) {
        do throws(RedisFault) { try query.reply(rows, &writer) } catch { writer.refuse(error) }
    }

    /// Holds back the EXEC of a transaction with such commands until the other nodes have said what these would come to.
    /// - Returns: true if the command is held back; it is then taken up again.
    func asksRing(before command: RESPCommand) -> Bool {
        guard command.slice(0).means("exec"), !exchange(&transactionRows.areReady, with: false) else { return false }
        let questions: [CommandQuestion] = session.queuedNodeCommands.compactMap { redis.dryRun(of: $0, session.version) }
        guard !questions.isEmpty else { return false }
        schedule(ClosureJob { $0.collectRows(for: questions.prefix(TransactionRows.commandsMax), before: command) })
        return true
    }

    private func collectRows(for questions: ArraySlice<CommandQuestion>, before exec: RESPCommand) {
        transactionRows.items = []
        for question in questions {
            redis.ask(question) { [weak self] rows in
                guard let self else { return }
                transactionRows.items.append((question.command, rows))
                guard transactionRows.items.count == questions.count else { return }
                transactionRows.areReady = true
                end { _ = take(exec) }
            }
        }
    }
}

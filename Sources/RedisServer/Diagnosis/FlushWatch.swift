import TorcConnections
import TorcModel
import TorcRedis

/// Reports each FLUSHDB, FLUSHALL and SWAPDB. The reported time lies before the command takes effect, so an archive can go back to it.
///
/// A client's own commands are reported when they are sent on, since they may take effect though their reply is lost. What a script runs
/// is known only from its reply.
enum FlushWatch {
    private static let flushDatabase: Int = place(of: "flushdb")
    private static let flushAll: Int = place(of: "flushall")
    private static let swap: Int = place(of: "swapdb")
    private static let userBytesMax: Int = 256

    private static func place(of name: String) -> Int { CommandTable.find(ArraySlice(name.utf8))?.place ?? -2 }

    /// Reports a command that a client has just sent, unless that was only queued.
    static func observe(_ command: RESPCommand, of conversation: RedisConversation) {
        let place: Int = conversation.session.lastCommand
        guard place == flushDatabase || place == flushAll || place == swap, conversation.session.queueDatabase == nil else {
            return
        }
        report(command, in: conversation.session.database, of: conversation)
    }

    /// Reports the queued commands at EXEC.
    static func observe(_ transaction: QueuedTransaction, of conversation: RedisConversation) {
        for (command, database) in transaction.flushes { report(command, in: database, of: conversation) }
    }

    private static func report(_ command: RESPCommand, in database: Database, of conversation: RedisConversation) {
        guard let text = text(of: command, database: database.number), let ring = conversation.clients.ring else { return }
        ring.noteFlush(text, at: ring.time, user: conversation.user.prefix(userBytesMax).text, address: conversation.address)
    }

    /// Reports what the scripts of a procedure have run.
    static func observe(
        _ outcome: Outcome, of procedure: Procedure, sentOn connection: @autoclosure () -> ClientConnection?,
        to ring: (any RingView)?
    ) {
        guard !procedure.scripts.isEmpty, let flushes = outcome.procedureReply?.scriptFlushes else { return }
        for flush in flushes {
            guard let text = text(of: flush.command, database: flush.database) else { continue }
            let sender: ClientConnection? = connection()
            ring?.noteFlush(
                "\(text) in a script", at: flush.time, user: sender?.user.prefix(userBytesMax).text ?? "?",
                address: sender?.remoteAddress?.description ?? "a closed connection")
        }
    }

    /// Nil if the arguments are wrong.
    private static func text(of command: RESPCommand, database: UInt8) -> String? {
        let place: Int? = CommandTable.find(command)?.place
        guard place == swap else {
            return !NodeCommand.isFlush(command) ? nil : place == flushAll ? "FLUSHALL" : "FLUSHDB of database \(database)"
        }
        guard command.count == 3, let one = try? command.database(1), let other = try? command.database(2) else { return nil }
        return "SWAPDB \(one.number) \(other.number)"
    }
}

import TorcConnections
import TorcModel
import TorcProcedures
import TorcRedis
import TorcRequests

/// Reports each FLUSHDB, FLUSHALL and SWAPDB. The reported time lies before the command takes effect, so an archive can go back to it.
///
/// A client's own commands are reported when they are sent on, since they may take effect though their reply is lost. What a script runs
/// is known only from its reply, and so is whether WATCH has aborted a transaction.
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
        makeReport(of: [(command, conversation.session.database)], by: conversation)?()
    }

    /// Reports the queued commands of a transaction that is being sent, unless WATCH aborts it.
    static func observe(_ prepared: PreparedProcedure, of conversation: RedisConversation) {
        guard let flushes = prepared.call.transaction?.flushes, let report = makeReport(of: flushes, by: conversation) else {
            return
        }
        guard !prepared.call.expectations.isEmpty else { return report() }
        prepared.onOutcome = { if case .aborted = $0 {} else { report() } }
    }

    /// - Returns: a function that reports the commands with the present time.
    private static func makeReport(of flushes: [(command: RESPCommand, database: Database)], by conversation: RedisConversation)
        -> (() -> Void)?
    {
        guard !flushes.isEmpty, let ring = conversation.clients.ring else { return nil }
        let texts: [String] = flushes.compactMap { text(of: $0.command, database: $0.database.number) }
        let (time, user, address): (Timestamp, String, String) = (
            ring.time, conversation.user.prefix(userBytesMax).text, conversation.address
        )
        return { for text in texts { ring.noteFlush(text, at: time, user: user, address: address) } }
    }

    /// Reports what the scripts of a procedure have run.
    static func observe(_ outcome: Outcome, sentOn connection: @autoclosure () -> ClientConnection?, to ring: (any RingView)?) {
        for flush in outcome.procedureReply?.scriptFlushes ?? [] {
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

import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// A command or script that has passed the session, and is under way as a procedure of its own.
///
/// Invariant: it is its conversation's job if it may block or spans slots, so that no later command overtakes it.
final class SentCommand: RedisJob {
    /// A client cannot tell a first try that takes this long from a command that blocks.
    private static let firstTryMillisecondsMax: UInt64 = 2_000

    let slot: Slot
    let info: CommandInfo
    var procedure: Procedure
    private let isMuted: Bool
    /// The token of the request in flight.
    private(set) var token: UInt64 = 0
    /// True if the client has probably left.
    private var isAbandoned: Bool = false
    /// The loop time from which the request counts as blocked.
    private var blockedFrom: UInt64 = 0
    /// The error that replaces the timeout's null array after CLIENT UNBLOCK.
    var timeoutFault: RedisFault?
    private unowned(unsafe) let clients: Clients

    init(_ command: RESPCommand, _ info: CommandInfo, _ script: Script?, in slot: Slot, of conversation: RedisConversation) {
        procedure = Procedure(command, info, script, in: conversation.session.database, conversation.session.version)
        (self.slot, self.info, isMuted, clients) = (slot, info, conversation.session.muting != .none, conversation.clients)
    }

    var sentCommand: SentCommand? { self }
    var isWaiting: Bool { info.mayWait && clients.requests?.isWaiting(token) == true }

    func begin(_ conversation: RedisConversation) {
        let sequence: UInt64 = conversation.answers.append(.sent(self))
        if !procedure.scripts.isEmpty { procedure.rights = conversation.session.rights?.bytesWithUser }
        if procedure.spansSlots { conversation.seen?.seeUnknown() }
        procedure.commitsAlone = conversation.session.commitsAlone
        procedure.reportsReads = conversation.tracker?.tracksReads == true && !procedure.scripts.isEmpty
        if info.mayWait { blockedFrom = clients.loop.turnTime + Self.firstTryMillisecondsMax }
        token = ClientToken(place: conversation.place, sequence: sequence).rawValue
        let level: Consistency =
            info.mayWait
            ? conversation.levelOfLeader : conversation.chooseLevel(for: &procedure, in: slot, isOnStrings: info.isOnStrings)
        conversation.submit(.procedure(procedure), [], slot, level, sequence)
    }

    func complete(_ sequence: UInt64, with outcome: Outcome, in conversation: RedisConversation) {
        if !procedure.scripts.isEmpty { conversation.noteScriptReports(in: outcome) }
        if conversation.job === self { conversation.job = nil }
        var writer: RESPWriter = RESPWriter(procedure.version, output: conversation.takePieces(of: sequence))
        var reply: ProcedureReply? = outcome.procedureReply
        if isAbandoned, withdraw(after: outcome, at: conversation.redis) {
            guard conversation.connection?.hasClientLeft == false else {
                conversation.answers.answer(sequence) { _, _ in }
                return conversation.dropBlockedClient()
            }
            // The node is cut off and has ended the wait itself, which looks like a timeout.
            writer.nullArray()
        } else if let bytes = reply?.next(publish: conversation.redis.publishUnheard) {
            if let fault = timeoutFault { writer.refuse(fault) } else { writer.output.append(slice: bytes) }
        } else {
            let fault: RedisFault = RedisFault(ofProcedure: outcome)
            if fault.isRetryable, !isMuted { return conversation.retries.refuse(sequence, retryable: fault) }
            writer = RESPWriter(procedure.version)
            writer.refuse(fault.withoutRetry)
        }
        conversation.noteError(writer.output, place: info.place)
        conversation.answers.answer(sequence) { _, output in if !isMuted { output += writer.output } }
    }

    func hurry() { cancel() }

    func cancel() {
        guard info.mayWait, !isAbandoned else { return }
        isAbandoned = true
        if clients.requests?.hasBlocked(token) == true { blockedFrom = 0 }
        clients.endWaiting(token)
    }

    /// Withdraws an abandoned command that has blocked, and pushes back what it has popped since. One that found data at once stands.
    /// - Returns: whether it is withdrawn.
    private func withdraw(after outcome: Outcome, at redis: RedisNode) -> Bool {
        var mayBlock: Bool = false
        procedure.commands[0].withWords { mayBlock = info.mayWait(with: $0) }
        guard mayBlock, var replies = outcome.procedureReply, let reply = replies.next(publish: { _ in }) else { return false }
        if procedure.version.nullArray.withUTF8Buffer({ $0.elementsEqual(reply) }) { return true }
        return clients.loop.turnTime >= blockedFrom && redis.giveBack(outcome, of: self)
    }
}

extension Procedure {
    /// One command that stands alone.
    init(_ command: RESPCommand, _ info: CommandInfo, _ script: Script?, in database: Database, _ version: RESPVersion) {
        self.init([command], in: database, version, isWrite: info.isWrite(running: script))
        manner = .alone
        // Refused before it is logged, so that clients that keep trying do not fill a full disk further.
        if info.addsData, !info.mayWait { need = .room }
        if case .script = info.kind { (scripts, lossesMax) = ([script], Self.lossesOfProvenScriptMax) }
    }
}

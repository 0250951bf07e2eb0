import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// One client's commands and scripts for one slot. Pipelined commands are sent together, so they share a log entry, and a page
/// that they all change is hashed and sent once.
///
/// Invariant: a series is its conversation's job while it has a blocking command, or several commands of which the leader may run
/// only some. So no later command overtakes it.
final class CommandSeries: RedisJob {
    /// A client cannot tell a first try that takes this long from a command that blocks.
    private static let firstTryMillisecondsMax: UInt64 = 2_000

    let slot: Slot
    var procedure: Procedure
    /// True if any of the commands may block.
    var mayWait: Bool
    /// Whether all of them are `isOnStrings`.
    var isOnStrings: Bool
    /// The place in the command table of the first one.
    let commandPlace: Int
    let isMuted: Bool
    /// To be sent once `procedure` is answered.
    private var later: Procedure?
    /// The token of the request in flight.
    private(set) var token: UInt64 = 0
    /// True if the client has probably left.
    private(set) var isAbandoned = false
    /// The loop time from which the request counts as blocked.
    private var blockedFrom: UInt64 = 0
    /// The error that replaces the timeout's null array after CLIENT UNBLOCK.
    var timeoutFault: RedisFault?
    private unowned(unsafe) let clients: Clients

    init(_ command: RESPCommand, _ info: CommandInfo, _ script: Script?, in slot: Slot, of conversation: RedisConversation) {
        procedure = Procedure(command, info, script, in: conversation.session.database, conversation.session.version)
        (isOnStrings, commandPlace) = (info.isOnStrings, info.place)
        (self.slot, mayWait, isMuted, clients) = (slot, info.mayWait, conversation.session.muting != .none, conversation.clients)
    }

    var series: CommandSeries? { self }
    var isJob: Bool { mayWait || procedure.commands.count > 1 || procedure.spansSlots }
    var commandsLeft: [RESPCommand] { procedure.commands + (later?.commands ?? []) }
    var isWaiting: Bool { mayWait && clients.requests?.isWaiting(token) == true }

    func begin(_ conversation: RedisConversation) {
        let sequence = conversation.answers.append(.series(self))
        if !procedure.scripts.isEmpty { procedure.rights = conversation.session.rights?.bytesWithUser }
        if procedure.spansSlots { conversation.seen?.seeUnknown() }
        (procedure.commitsAlone, isAbandoned) = (conversation.session.tracking?.ignoresOwnWrites == true, false)
        procedure.reportsReads = conversation.tracker?.tracksReads == true && !procedure.scripts.isEmpty
        if mayWait { blockedFrom = clients.loop.turnTime + Self.firstTryMillisecondsMax }
        token = ClientToken(place: conversation.place, sequence: sequence).rawValue
        let level: Consistency =
            mayWait ? conversation.levelOfLeader : conversation.chooseLevel(for: &procedure, in: slot, isOnStrings: isOnStrings)
        conversation.submit(.procedure(procedure), [], slot, level, sequence)
    }

    /// - Returns: how many commands have replies.
    func write(_ reply: ProcedureReply, to writer: inout RESPWriter, at redis: RedisNode) -> Int {
        var (reply, count): (ProcedureReply, Int) = (reply, 0)
        writer.output.bytes.reserveCapacity(min(reply.bytes.count, Limits.largeValueBytes))
        while let bytes = reply.next(publish: { redis.publishUnheard($0) }) {
            if bytes.first == UInt8(ascii: "-") {
                redis.counters.fail(bytes, place: isJob ? nil : commandPlace)
            }
            if let fault = timeoutFault.take() {
                writer.refuse(fault)
            } else {
                writer.output.append(slice: bytes)
            }
            count += 1
        }
        return count
    }

    /// Removes the first `count` commands, which have been answered.
    /// - Returns: whether others are to be sent now.
    func pass(_ count: Int) -> Bool {
        var whole: Procedure = procedure
        if let later = later.take() {
            (whole.commands, whole.scripts) = (whole.commands + later.commands, whole.scripts + later.scripts)
        }
        guard count < whole.commands.count else { return false }
        let rest: Procedure = whole.split(at: count).1
        // If the first command did not run, it must be sent alone. Reads go without the writes behind them, or their replies would be logged.
        let readCount: Int = rest.commands.prefix { CommandTable.find($0).map { $0.kind.isData && !$0.isWrite } == true }.count
        let (next, others): (Procedure, Procedure) = rest.split(
            at: count == 0 ? 1 : rest.isWrite && readCount > 0 ? readCount : .max)
        (procedure, later) = (next, others.commands.isEmpty ? nil : others)
        return true
    }

    func hurry() { cancel() }

    func cancel() {
        guard mayWait, !isAbandoned else { return }
        isAbandoned = true
        if clients.requests?.hasBlocked(token) == true { blockedFrom = 0 }
        clients.endWaiting(token)
    }

    /// Withdraws an abandoned command that has blocked, and pushes back what it has popped since. One that found data at once stands.
    /// - Returns: whether it is withdrawn.
    func withdraw(after outcome: Outcome, at redis: RedisNode) -> Bool {
        guard procedure.commands.count == 1 else { return false }
        var mayBlock: Bool = false
        procedure.commands[0].withWords { mayBlock = CommandTable.find($0[0])?.mayWait(with: $0) == true }
        guard mayBlock, var replies = outcome.procedureReply, let reply = replies.next(publish: { _ in }) else { return false }
        if procedure.version.nullArray.withUTF8Buffer({ $0.elementsEqual(reply) }) { return true }
        return clients.loop.turnTime >= blockedFrom && redis.giveBack(outcome, of: self)
    }
}

extension Procedure {
    /// One command that stands alone.
    init(_ command: RESPCommand, _ info: CommandInfo, _ script: Script?, in database: Database, _ version: RESPVersion) {
        self.init([command], in: database, version, isWrite: false)
        manner = .alone
        note(info, script)
    }

    /// Accounts for the command that was appended last.
    mutating func note(_ info: CommandInfo, _ script: Script?) {
        let isFirst: Bool = commands.count == 1
        // Refused before it is logged, so that clients that keep trying do not fill a full disk further.
        need = isFirst && info.addsData && !info.mayWait ? .room : .asItComes
        guard case .script(let kind) = info.kind else { return isWrite = isWrite || info.isWrite }
        scripts.append(script)
        lossesMax = Self.lossesOfProvenScriptMax
        isWrite = isWrite || !kind.isReadOnly && script?.isReadOnly == false
    }

    fileprivate func split(at place: Int) -> (Procedure, Procedure) {
        var empty = Procedure([], in: database, version, isWrite: false)
        (empty.manner, empty.spansSlots) = (manner, spansSlots)
        var (parts, scripts) = ([empty, empty], scripts[...])
        for (index, command) in commands.enumerated() {
            guard let info = CommandTable.find(command.slice(0)) else { continue }
            let script: Script? = if case .script = info.kind { scripts.popFirst() ?? nil } else { nil }
            parts[index < place ? 0 : 1].commands.append(command)
            parts[index < place ? 0 : 1].note(info, script)
        }
        return (parts[0], parts[1])
    }
}

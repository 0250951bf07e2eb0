import TorcBase
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcWire

/// Commands that are answered for the whole ring. Every node runs such a command for its own clients and produces rows, and the
/// client's node makes one reply of all rows. With `redirects` a node answers for itself, since clients of Redis Cluster ask each one.
extension RedisNode {
    var answersForRing: Bool { !redirects && ring?.commandPeers.isEmpty == false }

    /// - Returns: nil if the command concerns this node alone.
    func takeForRing(
        _ kind: NodeCommand, _ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Taken? {
        if let question = censusQuestion(for: kind, command) {
            let asReplica: Bool = conversation.session.isOfReplica
            return .ring(
                RingQuery(question: question, hasEffect: false) { [self] _, writer throws(RedisFault) in
                    guard question != ClientCensus.wholeKeyspaceQuestion || census.countsAllSlots else {
                        throw RedisFault(.unavailable("a shard has no leader, so its keys cannot be counted")).withoutRetry
                    }
                    writer.text(information(command, asReplica: asReplica))
                })
        }
        guard let kind = RingCommand(kind, command) else { return nil }
        let question: CommandQuestion = CommandQuestion(command, conversation.session.version)
        let own: [ReplyRow] = try rows(for: kind, question, of: conversation)
        let isClosing: Bool = kind == .clientKill && own.sum(1) > 0
        guard answersForRing, !isAboutOwnClients(kind, command, own) else {
            try write(kind, command, own, &writer)
            return isClosing ? .closing : .answered
        }
        return .ring(
            RingQuery(question: question, hasEffect: kind.hasEffect(command), isClosing: isClosing) {
                [self] others, writer throws(RedisFault) in try write(kind, command, own + others, &writer)
            })
    }

    /// Calls `take` with the rows of the other nodes, possibly at once.
    func ask(_ question: CommandQuestion, _ take: @escaping ([ReplyRow]) -> Void) {
        switch question {
        case ClientCensus.question: census.refresh { take([]) }
        case ClientCensus.keyspaceQuestion: census.refreshFully { take([]) }
        case ClientCensus.wholeKeyspaceQuestion: census.awaitAllSlots { take([]) }
        default: peers.ask(question, take)
        }
    }

    /// What to ask the other nodes before a transaction with this command runs; nil if its reply needs nothing of them.
    func dryRun(of command: RESPCommand, _ version: RESPVersion) -> CommandQuestion? {
        guard case .node(let kind)? = CommandTable.find(command.slice(0))?.kind else { return nil }
        if let question = censusQuestion(for: kind, command) { return question }
        return RingCommand(kind, command) != nil && answersForRing ? CommandQuestion(command, version, isDryRun: true) : nil
    }

    private func censusQuestion(for kind: NodeCommand, _ command: RESPCommand) -> CommandQuestion? {
        guard kind == .info, !redirects else { return nil }
        let names: [String] = (1..<command.count).map { command.slice($0).text.lowercased() }
        if names.contains("keyspace"), answersForRing || !census.countsAllSlots { return ClientCensus.wholeKeyspaceQuestion }
        guard answersForRing, showsOtherNodes(command) else { return nil }
        return names.contains("all") || names.contains("everything") ? ClientCensus.keyspaceQuestion : ClientCensus.question
    }

    /// This node's rows for another node. Rows that would overflow a frame are left out.
    package func answer(_ question: CommandQuestion) -> [ReplyRow] {
        var bytesLeft: Int = Limits.formerProcedureBytesMax
        return ((try? rows(forPeer: question)) ?? []).filter { row in
            guard row.size <= bytesLeft else { return false }
            bytesLeft -= row.size
            return true
        }
    }

    private func rows(forPeer question: CommandQuestion) throws(RedisFault) -> [ReplyRow] {
        guard case .node(let kind)? = CommandTable.find(question.command.slice(0))?.kind else { return [] }
        switch kind {
        case .info: return [censusRow, ReplyRow([Int64(ring?.counts.led ?? 0)], bytes: KeyspaceRows.slotsTag)] + keyspaceRows
        case .script: return scriptRows(for: question.command)
        case .function: return functionRows(for: question)
        case .config:
            try configure(forPeer: question.command)
            return []
        default:
            guard let kind = RingCommand(kind, question.command) else { return [] }
            return try rows(for: kind, question, of: nil)
        }
    }

    /// Runs a command for the clients of this node.
    /// - Parameter asker: nil if the client is at another node.
    private func rows(for kind: RingCommand, _ question: CommandQuestion, of asker: RedisConversation?) throws(RedisFault)
        -> [ReplyRow]
    {
        let (command, acts): (RESPCommand, Bool) = (question.command, !question.isDryRun)
        switch kind {
        case .clientList: return try listClients(command, of: asker)
        case .clientKill: return [try killClients(command, of: asker, isDryRun: !acts)]
        case .clientUnblock: return [ReplyRow([try unblockClient(command, isDryRun: !acts) ? 1 : 0])]
        case .clientPause: if acts { begin(try Pause(command)) }
        case .clientUnpause: if acts { endPause() }
        case .slowLogGet: return settledDiagnosis.slowLog.rows(latest: try SlowLog.count(of: command), question.version)
        case .slowLogLength: return [ReplyRow([Int64(settledDiagnosis.slowLog.count)])]
        case .slowLogReset: if acts { settledDiagnosis.slowLog.removeAll() }
        case .latencyLatest: return diagnosis.latencies.map { $1.latestRow(of: $0) }
        case .latencyHistory: return diagnosis.latencies[command.slice(2).text]?.rows ?? []
        case .latencyReset: return resetLatencies(command, isDryRun: !acts)
        case .aclLog:
            if DenialLog.isReset(command) {
                if acts { clients.access.log.removeAll() }
                return []
            }
            return clients.access.log.rows(latest: try DenialLog.count(of: command), at: clients.loop.turnTime, question.version)
        }
        return []
    }

    private func write(_ kind: RingCommand, _ command: RESPCommand, _ rows: [ReplyRow], _ writer: inout RESPWriter)
        throws(RedisFault)
    {
        switch kind {
        case .clientList: writer.text(String(decoding: rows.flatMap(\.bytes), as: UTF8.self))
        case .clientKill where command.count == 3:
            guard rows.sum() > 0 else { throw RedisFault("ERR No such client") }
            writer.ok()
        case .clientKill, .clientUnblock, .slowLogLength: writer.integer(rows.sum())
        case .clientPause, .clientUnpause, .slowLogReset: writer.ok()
        case .slowLogGet: SlowLog.write(rows, latest: try SlowLog.count(of: command), isOfRing: answersForRing, to: &writer)
        case .latencyLatest: LatencyHistory.write(latest: rows, to: &writer)
        case .latencyHistory: LatencyHistory.write(history: rows, to: &writer)
        case .latencyReset: writer.integer(Set(rows.map(\.bytes)).count)
        case .aclLog:
            guard !DenialLog.isReset(command) else { return writer.ok() }
            let latest: ArraySlice<ReplyRow> = rows.sorted { $0[0] < $1[0] }.prefix(try DenialLog.count(of: command))
            writer.array(latest.count)
            for row in latest { writer.output.bytes += row.bytes }
        }
    }

    /// True if the command names connections that no other node can have.
    private func isAboutOwnClients(_ kind: RingCommand, _ command: RESPCommand, _ own: [ReplyRow]) -> Bool {
        func isOwn(_ index: Int) -> Bool { command.slice(index).integer.map(ids.isOwn) ?? false }
        switch kind {
        case .clientList: return command.count > 3 && command.slice(2).means("id") && (3..<command.count).allSatisfy(isOwn)
        case .clientUnblock: return isOwn(2)
        case .clientKill:
            guard let filter = try? killFilter(command) else { return false }
            return filter.id.map(ids.isOwn) ?? (filter.address != nil && own.sum() > 0)
        default: return false
        }
    }
}

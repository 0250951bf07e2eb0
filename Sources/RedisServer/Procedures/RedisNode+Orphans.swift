import TorcConnections
import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

/// Publishes the messages of a script or transaction even if its client has left: other clients may be waiting for a lock's
/// release.
/// The same goes for a function that was called over JSON or HTTP.
extension RedisNode {
    func addOrphan(_ open: RedisConversation.Open, token: UInt64) {
        let connection: ClientConnection? = clients.connection(at: ClientToken(rawValue: token).place)
        clients.orphans[token] = { [unowned self, weak connection] outcome in
            FlushWatch.observe(outcome, sentOn: connection, to: clients.ring)
            completeOrphan(open, with: outcome)
        }
    }

    private func completeOrphan(_ open: RedisConversation.Open, with outcome: Outcome) {
        noteLostMessages(of: open, outcome)
        if case .procedure(let prepared, _, _) = open {
            var unheard: RESPWriter = RESPWriter(.two)
            prepared.note(outcome)
            return prepared.call.write(outcome, at: Timestamp(milliseconds: 0), to: &unheard, serve: publishOnly)
        }
        var reply: ProcedureReply? = outcome.procedureReply
        while reply?.next(publish: publishUnheard) != nil {}
        if case .sent(let sent) = open { _ = giveBack(outcome, of: sent) }
    }

    /// Pushes back the elements that a blocking command has popped for a client that has left.
    /// - Returns: whether there was anything.
    func giveBack(_ outcome: Outcome, of sent: SentCommand) -> Bool {
        var reply: ProcedureReply? = outcome.procedureReply
        guard sent.info.mayWait, let push = reply?.next(publish: { _ in }).flatMap(sent.procedure.commands[0].undoing) else {
            return false
        }
        let (database, key): (Database, [UInt8]) = (sent.procedure.database, push[1])
        var pushes: [RESPCommand] = [push]
        if let expiry = reply?.removedExpiry {
            guard clients.time.map({ $0 < expiry }) != false else { return true }
            pushes.append(RESPCommand([Array("pexpireat".utf8), key, Array("\(expiry.milliseconds)".utf8), Array("nx".utf8)]))
        }
        clients.requests?.giveBack(Procedure(pushes, in: database, .two, isWrite: true), in: database.slot(of: key))
        return true
    }

    /// Call this before a procedure is sent, so that the other nodes know of its messages if this one dies after the commit.
    func announceMessages(of prepared: PreparedProcedure) {
        guard
            prepared.call.transaction?.publishes == true || prepared.procedure.scripts.contains(where: { $0?.mayPublish == true })
        else { return }
        channels.router?.publishesAfterCommits = true
    }

    func publishUnheard(_ command: RESPCommand) {
        var unheard = RESPWriter(.two)
        publishOnly(command, &unheard)
    }

    private func publishOnly(_ command: RESPCommand, _ writer: inout RESPWriter) {
        guard case .node(.publish(let kind))? = CommandTable.find(command.slice(0))?.kind else { return }
        channels.router?.publishesAfterCommits = true
        try? publish(kind, command, &writer)
    }

    /// Tells the subscribers if a request may have committed messages that this node cannot publish.
    func noteLostMessages(of open: RedisConversation.Open, _ outcome: Outcome) {
        if case .unknown = outcome, open.mayPublish { channels.router?.onUnknownCommit() }
    }
}

extension RedisConversation.Open {
    fileprivate var mayPublish: Bool {
        switch self {
        case .procedure(let prepared, _, _): prepared.call.transaction?.publishes == true || !prepared.procedure.scripts.isEmpty
        case .sent(let sent): !sent.procedure.scripts.isEmpty
        case .transaction(let open): open.runsScript
        case .command(_, _, let runsScript), .pipeline(let runsScript): runsScript
        default: false
        }
    }
}

extension RedisConversation {
    func leaveOrphans() {
        for sequence in (answers.tail - UInt64(answers.count))..<answers.tail {
            guard let open = answers.waiting(sequence) else { continue }
            switch open {
            case .procedure, .sent: break
            default: guard open.mayPublish else { continue }
            }
            redis.addOrphan(open, token: ClientToken(place: place, sequence: sequence).rawValue)
        }
    }
}

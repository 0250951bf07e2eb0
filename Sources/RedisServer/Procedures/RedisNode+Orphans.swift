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
            if let procedure = Self.procedure(of: open) {
                FlushWatch.observe(outcome, of: procedure, sentOn: connection, to: clients.ring)
            }
            completeOrphan(open, with: outcome)
        }
    }

    private static func procedure(of open: RedisConversation.Open) -> Procedure? {
        switch open {
        case .procedure(let prepared, _, _): prepared.procedure
        case .series(let series): series.procedure
        default: nil
        }
    }

    private func completeOrphan(_ open: RedisConversation.Open, with outcome: Outcome) {
        noteLostMessages(of: open, outcome)
        var unheard = RESPWriter(.two)
        let now = Timestamp(milliseconds: 0)
        switch open {
        case .procedure(let prepared, _, _):
            prepared.note(outcome)
            prepared.call.write(outcome, at: now, to: &unheard, serve: publishOnly)
        case .series(let series):
            var reply = outcome.procedureReply
            while reply?.next(publish: publishUnheard) != nil {}
            _ = giveBack(outcome, of: series)
        case .command, .bundle:
            var reply: ProcedureReply? = outcome.procedureReply
            while reply?.next(publish: publishUnheard) != nil {}
        default: break
        }
    }

    /// Pushes back the elements that a blocking command has popped for a client that has left.
    /// - Returns: whether there was anything.
    func giveBack(_ outcome: Outcome, of series: CommandSeries) -> Bool {
        var reply = outcome.procedureReply
        guard series.mayWait else { return false }
        var pushes = series.procedure.commands.compactMap { reply?.next { _ in }.flatMap($0.undoing) }
        guard !pushes.isEmpty else { return false }
        // A command that blocks on several slots is alone in its series, and has popped from one of them.
        let (database, key): (Database, [UInt8]) = (series.procedure.database, pushes[0][1])
        pushes.reverse()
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
        guard case .unknown = outcome else { return }
        let mayPublish: Bool =
            switch open {
            case .procedure(let prepared, _, _):
                prepared.call.transaction?.publishes == true || !prepared.procedure.scripts.isEmpty
            case .series(let series): !series.procedure.scripts.isEmpty
            case .bundle, .command(_, _, publishes: true): true
            default: false
            }
        if mayPublish { channels.router?.onUnknownCommit() }
    }
}

extension RedisConversation {
    func leaveOrphans() {
        for sequence in (answers.tail - UInt64(answers.count))..<answers.tail {
            guard let open = answers.waiting(sequence) else { continue }
            switch open {
            case .procedure, .series, .bundle, .command(_, _, publishes: true):
                redis.addOrphan(open, token: ClientToken(place: place, sequence: sequence).rawValue)
            default: break
            }
        }
    }
}

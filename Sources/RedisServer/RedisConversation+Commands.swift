import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// The general path: the session classifies a command, which then goes to a slot, the node or a job.
extension RedisConversation {
    func take(_ command: RESPCommand) -> ConversationStep {
        if session.queuedCommands > 0, ringQueries.holdsBack(command) { return .taken }
        if let pause = redis.pause, pause.holds(command, of: session) {
            schedule(HeldCommand { $0.take(command) })
            return .taken
        }
        if session.mustAwaitRing(command) {
            awaitRing { [unowned self] in _ = take(command) }
            return .taken
        }
        guard admits(command) else {
            schedule(DeferredCommand { _ = $0.take(command) })
            return .taken
        }
        if session.isShedding { retries.endSheddingOnNewInput() }
        defer { if session.readsCopies != (seen != nil) { followSession() } }
        let since: UInt64? = timer.start()
        if subscriber != nil { prepareSubscriber(for: command) }
        defer { observe(command, since: since) }
        session.isOfCluster = redis.redirects
        if let database = session.queueDatabase { session.memoryRefusal = clients.ring?.memoryRefusal(in: database) }
        var writer = RESPWriter(session.version)
        let step = session.take(command, at: clients.ring?.time ?? now, &writer)
        if step.isWork { hasSentWork = true }
        if case .script = step { command.withWord(1, retries.note(script:)) }
        if let tracker { track(step, of: command, for: tracker) }
        ahead.database = session.database
        redis.counters.take(session.lastCommand, isRejected: session.hasRejected)
        if let reason = redis.cutOffReason, let refusal = refusalWhileCutOff(of: step, reason) {
            refuse(refusal)
            return .taken
        }
        switch step {
        case .answered: say(reply: writer.output, command: session.hasRejected ? nil : session.lastCommand)
        case .closing:
            endTracking()
            say(writer.output)
            return .ends
        case .reset:
            if let connection = clients.connection(at: place) { clients.access.logOut(connection) }
            say(writer.output)
        case .denied(let denial, let context):
            clients.access.note(denial, in: context, at: place)
            say(reply: writer.output, command: nil)
        case .logIn(let call): logIn(call)
        case .data(let info, let slot): send(command, info, to: slot)
        case .crossSlot(let info, let slot): send(command, info, acrossSlotsFrom: slot)
        case .node(.publish(let kind)) where !mayPublish: awaitPublishing { [unowned self] in _ = take(.publish(kind), command) }
        case .procedure(let call) where call.transaction?.publishes == true && !maySend(publishing: call):
            awaitPublishing { [unowned self] in carryOut(call) }
        case .procedure(let call): carryOut(call)
        case .script(let info, let slot): carryOut(script: command, info, in: slot)
        case .watch(let keys): schedule(WatchJob(keys, in: session.database))
        case .wait(let replicas, let patience): schedule(WaitJob(replicas, patience))
        // Clients probe with CLUSTER once, and the reply depends on the ring's layout.
        case .node(.cluster) where !clients.access.isKnown: awaitRing { [unowned self] in _ = take(.cluster, command) }
        // The key counts include the writes before it in a pipeline.
        case .node(.info) where writesEnd > answers.oldest:
            schedule(ClosureJob { conversation in conversation.end { _ = conversation.take(.info, command) } })
        // NOLOOP would take an open write's log entry for the connection's alone.
        case .node(.client) where writesEnd > answers.oldest && command.slice(1).means("tracking"):
            schedule(ClosureJob { conversation in conversation.end { _ = conversation.take(.client, command) } })
        case .node(let kind): return take(kind, command)
        }
        return .taken
    }

    private func take(_ kind: NodeCommand, _ command: RESPCommand) -> ConversationStep {
        var ends = false
        var writer = RESPWriter(session.version)
        do throws(RedisFault) {
            switch try redis.take(kind, command, of: self, &writer) {
            case .answered:
                // A client that publishes to itself gets the reply first.
                if case .publish = kind {} else { catchUp() }
                say(writer.output)
            case .closing:
                say(writer.output)
                ends = true
            case .job(let job): schedule(job)
            case .ring(let query):
                ringQueries.ask(query)
                ends = query.isClosing
            }
        } catch {
            refuse(error)
        }
        return ends ? .ends : .taken
    }

    /// Runs a node command inside a transaction. Commands that query slots cannot be queued.
    func serve(_ command: RESPCommand, _ writer: inout RESPWriter) {
        guard case .node(let kind)? = CommandTable.find(command)?.kind else { return }
        do throws(RedisFault) {
            if case .publish = kind { redis.channels.router?.publishesAfterCommits = true }
            if kind == .waitForSync { return try redis.writeSyncState(command, of: self, &writer) }
            switch try redis.take(kind, command, of: self, &writer) {
            case .answered, .closing: break
            case .job(let job):
                guard let run = (job as? ClosureJob)?.inTransaction else {
                    throw RedisFault("ERR Command not allowed inside a transaction")
                }
                run(&writer)
            case .ring(let query): ringQueries.serve(query, &writer)
            }
        } catch {
            writer.refuse(error)
        }
    }

    /// Answers the latest command with an error.
    func refuse(_ fault: RedisFault) {
        guard !fault.isRetryable else { return retries.refuse(retryable: fault, command: session.lastCommand) }
        redis.counters.fail(Array("-".utf8) + fault.bytes, place: session.lastCommand)
        say { $0.refuse(fault) }
    }

    /// Answers the latest command with a reply that may be an error.
    private func say(reply: Output, command: Int?) {
        if let fault = RedisFault(retryableReply: reply.bytes) { return retries.refuse(retryable: fault, command: command) }
        noteError(reply, place: command)
        say(reply)
    }

    func noteError(_ output: Output, place: Int?) {
        var isFirst: Bool = true
        output.forEachPiece { piece in
            guard isFirst, !piece.isEmpty else { return }
            isFirst = false
            if piece[0] == UInt8(ascii: "-") { redis.counters.fail(piece, place: place) }
        }
    }

    func submit(
        _ operation: Operation, _ key: [UInt8], _ slot: Slot, _ level: Consistency, _ sequence: UInt64
    ) {
        if operation.isWrite { writesEnd = answers.tail }
        order.note(orderRequest(of: operation, in: slot), behind: min(answers.oldest, sequence)..<sequence)
        clients.submit(
            operation, key: key, slot: slot, consistency: level,
            token: ClientToken(place: place, sequence: sequence).rawValue)
    }

    private func prepareSubscriber(for command: RESPCommand) {
        catchUp()
        guard command.count == 1, command.slice(0).means("reset") else { return }
        endListening()
        awaitOtherNodes()
    }

    private func observe(_ command: RESPCommand, since: UInt64?) {
        guard !session.hasRejected else { return }
        if redis.diagnosis.isMonitored { redis.showToMonitors(command, of: self) }
        FlushWatch.observe(command, of: self)
        if let since { timer.didDispatch(command, since: since) }
    }
}

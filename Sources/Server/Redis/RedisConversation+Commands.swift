import TorcProtocol
import TorcRedis

/// Commands that are not plain: what a session makes of them, and what that asks of slots, of the node or of a job.
extension RedisConversation {
    func take(_ command: RESPCommand) -> ConversationStep {
        if let pause = clients.redis.pause, pause.holds(command, of: session) {
            schedule(HeldCommand(command))
            return .taken
        }
        defer { if session.readsCopies != (seen != nil) { followSession() } }
        let since = willTake(command)
        defer { didTake(command, since: since) }
        session.isOfCluster = clients.redis.redirects
        var writer = RESPWriter(session.version)
        let step = session.take(command, at: clients.redis.ring?.time ?? now, &writer)
        ahead.database = session.database
        clients.redis.counters.take(session.lastCommand, isRejected: session.hasRejected)
        switch step {
        case .answered:
            noteError(writer.output, place: session.hasRejected ? nil : session.lastCommand)
            say(writer.output)
        case .closing:
            say(writer.output)
            return .ends
        case .reset:
            if let connection = clients.connection(at: place) { clients.access.logOut(connection) }
            say(writer.output)
        case .denied(let denial, let context):
            clients.access.note(denial, in: context, at: place)
            noteError(writer.output, place: nil)
            say(writer.output)
        case .logIn(let call): logIn(call)
        case .call(let call): carryOut(call)
        case .transaction(let calls, let watched) where calls.asksForHolders:
            schedule(WaitJob(before: { [unowned self] in carryOut(calls.answeringWait(with: $0), watched) }))
        case .transaction(let calls, let watched) where calls.contains(where: \.publishes) && !mayPublish:
            awaitPublishing { [unowned self] in carryOut(calls, watched) }
        case .node(.publish(let kind)) where !mayPublish: awaitPublishing { [unowned self] in _ = take(.publish(kind), command) }
        case .transaction(let calls, let watched): carryOut(calls, watched)
        case .procedure(let call) where call.transaction?.contains(where: \.publishes) == true && !mayPublish:
            awaitPublishing { [unowned self] in carryOut(call) }
        case .procedure(let call): carryOut(call)
        case .collection(let info, let slot): carryOut(command, info, nil, in: slot)
        case .script(let info, let slot): carryOut(script: command, info, in: slot)
        case .relocation(let relocation): schedule(RelocationJob(relocation))
        case .watch(let keys): schedule(WatchJob(keys, in: session.database))
        case .wait(let replicas, let patience): schedule(WaitJob(replicas, patience))
        case .node(let kind): return take(kind, command)
        }
        return .taken
    }

    private func take(_ kind: NodeCommand, _ command: RESPCommand) -> ConversationStep {
        var ends = false
        showsData = true
        var writer = RESPWriter(session.version)
        do throws(RedisFault) {
            switch try clients.redis.take(kind, command, of: self, &writer) {
            case .answered:
                catchUp()
                say(writer.output)
            case .closing:
                say(writer.output)
                ends = true
            case .job(let job): schedule(job)
            }
        } catch {
            refuse(error)
        }
        return ends ? .ends : .taken
    }

    /// A command of the node in a transaction; those that take questions to slots are not queued.
    func serve(_ command: RESPCommand, _ writer: inout RESPWriter) {
        guard case .node(let kind)? = CommandTable.find(command.slice(0))?.kind else { return }
        do throws(RedisFault) {
            if case .job = try clients.redis.take(kind, command, of: self, &writer) {
                throw RedisFault("ERR Command not allowed inside a transaction")
            }
        } catch {
            writer.refuse(error)
        }
    }

    /// - Parameter transaction: all of it, where the call is the only one that needs a slot.
    private func carryOut(_ call: Call, in transaction: [Call]? = nil) {
        let parts: [Part]
        do throws(RedisFault) {
            parts = try call.parts()
            if clients.redis.redirects, let slot = parts.count == 1 ? parts[0].slot : call.slot {
                try clients.redis.redirect(slot, isRead: !call.isWrite, session)
            }
        } catch {
            return refuse(error)
        }
        let level = session.level(of: call)
        guard session.muting == .none else {
            for part in parts {
                submit(question(part, level), part.key, part.slot, level, answers.append(.muted(part.slot, nil)))
            }
            for case .constant(.command(let command)) in (transaction ?? []).map(\.reply) {
                var unheard = RESPWriter(session.version)
                serve(command, &unheard)
            }
            return
        }
        guard parts.count > 1 else {
            let sequence = answers.append(.call(call, parts[0].slot, session.version))
            return submit(question(parts[0], level), parts[0].key, parts[0].slot, level, sequence)
        }
        let gatherer = PartGatherer(call, parts, session.version, in: transaction)
        let sequences = parts.indices.map { answers.append(.part(gatherer, $0, parts[$0].slot)) }
        gatherer.last = sequences[sequences.count - 1]
        for (part, sequence) in zip(parts, sequences) {
            submit(question(part, level), part.key, part.slot, level, sequence)
        }
    }

    private func carryOut(_ calls: [Call], _ watched: [RedisSession.Watched]) {
        if watched.isEmpty, let only = calls.onlyLooseCall { return carryOut(only, in: calls) }
        do throws(RedisFault) {
            let transaction = try TransactionCall(calls, watched: watched)
            guard let slot = transaction.slot else {
                var writer = RESPWriter(session.version)
                transaction.write(.batch(version: .zero, timestamp: now, []), at: now, to: &writer, serve: serve)
                return say(writer.output)
            }
            try clients.redis.redirect(slot, isRead: false, session)
            let isMuted = session.muting != .none
            let sequence = answers.append(
                isMuted ? .muted(slot, transaction) : .transaction(transaction, session.version))
            submit(transaction.operation, [], slot, session.consistency, sequence)
        } catch {
            refuse(error)
        }
    }

    /// The latest command, for what its words say.
    func refuse(_ fault: RedisFault) {
        clients.redis.counters.fail(Array("-".utf8) + fault.bytes, place: session.lastCommand)
        say { $0.refuse(fault) }
    }

    func noteError(_ output: Output, place: Int?) {
        if output.bytes.first == UInt8(ascii: "-") { clients.redis.counters.fail(output.bytes, place: place) }
    }

    func submit(
        _ operation: Operation, _ key: [UInt8], _ slot: Slot, _ level: Consistency, _ sequence: UInt64
    ) {
        clients.submit(
            operation, key: key, slot: slot, consistency: level,
            token: ClientToken(place: place, sequence: sequence).rawValue)
    }
}

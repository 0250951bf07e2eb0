import TorcConnections
import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

extension RedisNode: CommandServer {
    package var requestCount: UInt64 { counters.total }
    package var errorCount: UInt64 { counters.errors.total }

    package func makeConversation(place: Int, firstSequence: UInt64) -> any Conversation {
        RedisConversation(self, place: place, firstSequence: firstSequence)
    }

    package func onAdmitted(_ connection: ClientConnection, asReplica: Bool) {
        if asReplica { (connection.conversation as? RedisConversation)?.session.isOfReplica = true }
        idleClients.onAdmitted(connection)
    }

    package func refusal(_ reason: String) -> [UInt8] { Refusal.tooManyClients }

    package func noteDuration(ofCommand command: Int, nanoseconds: UInt64) { counters.time(command, nanoseconds: nanoseconds) }

    package func willWriteReplies() { tracking.endTurn() }

    package func didWriteReplies() {
        clients.hasRedisWork = settleTimes() || tracking.hasWork
        channels.deliveries.endTurn()
    }

    package func close() {
        tracking.feed = nil
        channels.router = nil
        scriptLease.close()
        saves.close()
        idleClients.close()
    }

    package func submit(_ command: LoneCommand, consistency: Consistency, name: RequestName?, rights: Rights?, token: UInt64) {
        func finish(_ outcome: Outcome) { clients.complete(token, with: outcome, servedBy: node) }
        guard let slot = command.slot else {
            if command.info.publishes {
                let outcome: Outcome = publish(command)
                guard let router = channels.router else { return finish(outcome) }
                return router.whenDelivered { [clients, node] in clients.complete(token, with: outcome, servedBy: node) }
            }
            return run(function: command.words, .three) { outcome, _ in finish(outcome) }
        }
        func send(_ procedure: Procedure) {
            // Never at `one`: a procedure sees what is pending.
            clients.submit(
                .procedure(procedure), key: [], slot: slot, consistency: consistency == .all ? .all : .quorum, name: name,
                token: token)
        }
        /// An earlier attempt may have run the function.
        func fail(_ outcome: Outcome) {
            if name?.isRetry == true, case .unavailable(let reason) = outcome {
                finish(.unknown(reason))
            } else {
                finish(outcome)
            }
        }
        guard command.info.usesFunctions else { return send(command.procedure) }
        functions.read(orElse: fail) { [self] functions in
            do throws(RedisFault) {
                let call: ProcedureCall = try ProcedureCall(command.words, command.info, in: command.database)
                let prepared: PreparedProcedure = try PreparedProcedure(
                    call, .three, scripts: scripts, functions: functions, rights: rights)
                announceMessages(of: prepared)
                addOrphan(.procedure(prepared, slot, isMuted: true), token: token)
                send(prepared.procedure)
            } catch {
                finish(error.outcome)
            }
        }
    }

    private func publish(_ command: LoneCommand) -> Outcome {
        if let reason = cutOffReason { return .unavailable(reason) }
        var writer = RESPWriter(.three)
        do throws(RedisFault) {
            if case .node(.publish(let kind)) = command.info.kind { try publish(kind, command.words, &writer) }
        } catch {
            return error.outcome
        }
        return Outcome(reply: writer.output.bytes)
    }
}

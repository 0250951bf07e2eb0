import TorcModel
import TorcProcedures
import TorcProtocol
import TorcRedis

/// Commands of clients that speak JSON or HTTP.
extension Clients {
    /// The token is completed with the outcome of a procedure, perhaps at once.
    /// - Parameter rights: the caller's ACL, or nil if unrestricted.
    func submit(_ command: LoneCommand, consistency: Consistency, name: RequestName? = nil, rights: Rights?, token: UInt64) {
        func finish(_ outcome: Outcome) { complete(token, with: outcome, servedBy: node) }
        guard let slot = command.slot else {
            if command.info.publishes { return finish(publish(command)) }
            return redis.run(function: command.words, .three) { outcome, _ in finish(outcome) }
        }
        func send(_ procedure: Procedure) {
            // Never at `one`: a procedure sees what is pending.
            submit(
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
        redis.functions.read(orElse: fail) { [self] functions in
            do throws(RedisFault) {
                let call: ProcedureCall = try ProcedureCall(command.words, command.info, in: command.database)
                let prepared: PreparedProcedure = try PreparedProcedure(
                    call, .three, scripts: redis.scripts, functions: functions, rights: rights)
                redis.orphans[token] = .procedure(prepared, slot, isMuted: true)
                send(prepared.procedure)
            } catch {
                finish(error.outcome)
            }
        }
    }

    /// Clients of any protocol whose command waits.
    var waitingCount: Int {
        connections.count { connection in
            switch connection.conversation {
            case let redis as RedisConversation: redis.isWaiting
            case let json as JSONConversation: json.commandToken.flatMap { requests?.isWaiting($0) } == true
            case let http as HTTPConversation: http.commandToken.flatMap { requests?.isWaiting($0) } == true
            default: false
            }
        }
    }

    private func publish(_ command: LoneCommand) -> Outcome {
        if let reason = redis.cutOffReason { return .unavailable(reason) }
        var writer = RESPWriter(.three)
        do throws(RedisFault) {
            if case .node(.publish(let kind)) = command.info.kind { try redis.publish(kind, command.words, &writer) }
        } catch {
            return error.outcome
        }
        return Outcome(reply: writer.output.bytes)
    }
}

extension RedisFault {
    /// As if a procedure had said it.
    var outcome: Outcome {
        var writer = RESPWriter(.three)
        writer.error(bytes)
        return Outcome(reply: writer.output.bytes)
    }
}

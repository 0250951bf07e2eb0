import TorcProcedures
import TorcProtocol
import TorcRedis

/// Scripts, and transactions that are procedures.
extension RedisConversation {
    /// - Parameter hasAskedRing: for the scripts that this node does not know.
    func carryOut(_ call: ProcedureCall, hasAskedRing: Bool = false) {
        if let calls = call.transaction, calls.asksForHolders {
            var call = call
            return schedule(
                WaitJob(before: { [unowned self] in
                    call.transaction = calls.answeringWait(with: $0)
                    carryOut(call)
                }))
        }
        do throws(RedisFault) {
            let prepared = try PreparedProcedure(call, session.version, scripts: clients.redis.scripts, rights: session.rights)
            if !prepared.missing.isEmpty {
                guard hasAskedRing else {
                    return schedule(ScriptFetchJob(prepared.missing) { $0.carryOut(call, hasAskedRing: true) })
                }
                guard call.transaction != nil else { throw .noScript }
            }
            guard let slot = call.slot else { return schedule(ProbeJob(prepared)) }
            if clients.redis.redirects { try clients.redis.redirect(slot, isRead: false, session) }
            submit(prepared, to: slot)
        } catch {
            refuse(error)
        }
    }

    func submit(_ prepared: PreparedProcedure, to slot: Slot) {
        let sequence = answers.append(.procedure(prepared, slot, isMuted: session.muting != .none))
        submit(.procedure(prepared.procedure), [], slot, levelOfProcedures, sequence)
    }

    /// Never `one`: a procedure sees what is pending, and what it publishes cannot be taken back.
    var levelOfProcedures: Consistency { session.consistency == .all ? .all : .quorum }

    func reply(to prepared: PreparedProcedure, _ outcome: Outcome) -> Output {
        prepared.note(outcome)
        noteDenials(in: outcome, of: prepared.procedure)
        var writer = RESPWriter(prepared.procedure.version)
        prepared.call.write(outcome, at: now, to: &writer, serve: serve)
        noteError(writer.output, place: nil)
        return writer.output
    }
}

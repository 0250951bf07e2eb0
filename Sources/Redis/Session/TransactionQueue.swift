import TorcProtocol

/// The commands between MULTI and EXEC.
package struct TransactionQueue: Equatable {
    var calls: [Call] = []
    /// Those of them that ask a slot.
    var procedure = ProcedureCall()
    /// Of the next one: a SELECT may be among them.
    var database: Database
    /// One of them was refused: EXEC will be.
    var isBroken = false
    /// Than when it began.
    var hasOtherRights = false
    /// What the words of all commands take, about.
    private var bytes = 0

    /// EXEC takes no more than `Limits.valueBytesMax` of them; what is queued until then is bounded too.
    private static let bytesMax = 2 * Limits.valueBytesMax
    private static let callBytes = 128

    init(in database: Database) { self.database = database }

    mutating func add(_ command: RESPCommand, _ info: CommandInfo) throws(RedisFault) {
        bytes += (0..<command.count).reduce(Self.callBytes) { $0 + command.slice($1).count }
        guard bytes <= Self.bytesMax else {
            calls = []
            procedure = ProcedureCall()
            throw RedisFault("ERR a transaction may hold \(Limits.valueBytesMax) bytes at most")
        }
        let call = try call(of: command, info)
        calls.append(call)
        if call.asksSlot { procedure.add(command, info, in: database, keys: info.keys(of: command)) }
    }

    /// Else it is a `Transaction`, which nodes of the first release know too.
    var isProcedure: Bool {
        procedure.database != .zero || calls.contains { $0.reply == .constant(.ofProcedure) }
    }

    /// - Throws: where it cannot be part of a transaction.
    private mutating func call(of command: RESPCommand, _ info: CommandInfo) throws(RedisFault) -> Call {
        switch info.kind {
        case .call(let make):
            do throws(RedisFault) {
                var call = try make(command)
                try call.place(in: database)
                return call
            } catch {
                // Redis finds out when it does it, and does the rest.
                return Call([], reply: .constant(.fault(error)))
            }
        case .session(.ping):
            guard command.count <= 2 else { throw .arity("ping") }
            return Call([], reply: .constant(command.count == 2 ? .bulk(command[1]) : .pong))
        case .session(.echo): return Call([], reply: .constant(.bulk(command[1])))
        case .session(.time): return Call([], reply: .constant(.time))
        case .session(.unwatch): return Call([], reply: .constant(.ok))
        case .session(.wait):
            do throws(RedisFault) {
                _ = try RedisSession.wait(command)
                return Call([], reply: .constant(.holders(nil)))
            } catch {
                return Call([], reply: .constant(.fault(error)))
            }
        case .session(.select):
            do throws(RedisFault) {
                database = try command.database(1)
                return Call([], reply: .constant(.ok))
            } catch {
                return Call([], reply: .constant(.fault(error)))
            }
        case .script, .collection: return Call([], reply: .constant(.ofProcedure))
        case .node(let kind) where kind.isOfDatabase && database != .zero: return Call([], reply: .constant(.ofProcedure))
        case .session(.command): return Call([], reply: .constant(.command(command)))
        case .node(let kind) where kind.isKnownAtOnce(command): return Call([], reply: .constant(.command(command)))
        case .session, .node: throw RedisFault("ERR Command not allowed inside a transaction")
        }
    }
}

extension RedisSession {
    mutating func takeMulti(_ writer: inout RESPWriter) {
        guard queue == nil else { return writer.error("ERR MULTI calls can not be nested") }
        queue = TransactionQueue(in: database)
        writer.ok()
    }

    mutating func takeDiscard(_ writer: inout RESPWriter) {
        guard queue != nil else { return writer.error("ERR DISCARD without MULTI") }
        endTransaction()
        writer.ok()
    }

    mutating func takeExec(_ writer: inout RESPWriter) throws(RedisFault) -> Step {
        guard let queue else { throw RedisFault("ERR EXEC without MULTI") }
        let watched = watched
        endTransaction()
        guard !queue.isBroken else {
            throw RedisFault("EXECABORT Transaction discarded because of previous errors.")
        }
        guard !queue.calls.isEmpty || !watched.isEmpty else {
            writer.array(0)
            return .answered
        }
        let step = try step(of: queue, watched)
        if queue.database != database {
            // Commands behind it are taken up before it is known whether it was done.
            guard watched.isEmpty else { throw RedisFault("ERR a transaction with WATCH cannot change the database") }
            if !queue.isProcedure, queue.calls.onlyLooseCall == nil { _ = try TransactionCall(queue.calls, watched: []) }
            try select(queue.database)
        }
        return step
    }

    private func step(of queue: TransactionQueue, _ watched: [Watched]) throws(RedisFault) -> Step {
        guard queue.isProcedure else { return .transaction(queue.calls, watched: watched) }
        var procedure = queue.procedure
        procedure.expect(watched)
        procedure.transaction = queue.calls
        if let fault = procedure.fault { throw fault }
        return .procedure(procedure)
    }

    mutating func endTransaction() {
        queue = nil
        watched = []
    }
}

/// What EXEC sends.
package struct TransactionCall: Equatable {
    package let calls: [Call]
    package let slot: Slot?
    package let operation: Operation

    /// - Throws: where its keys are of several slots, or there are too many.
    package init(_ calls: [Call], watched: [RedisSession.Watched]) throws(RedisFault) {
        self.calls = calls
        let slots =
            watched.map { $0.database.slot(of: $0.key) }
            + calls.flatMap { call in call.steps.map { call.database.slot(of: $0.key) } }
        slot = slots.first
        guard slots.allSatisfy({ $0 == slots.first }) else {
            throw watched.allSatisfy { $0.database == .zero } && calls.allSatisfy { $0.database == .zero }
                ? .crossSlot : .otherDatabase
        }
        let expectations = watched.map(\.expectation)
        let transaction = Transaction(
            expectations: expectations,
            batches: calls.filter { !$0.steps.isEmpty }.map { $0.steps.map(\.keyedWrite) })
        guard transaction.writes <= Limits.batchWritesMax,
            calls.reduce(0, { $0 + $1.steps.reduce(0) { $0 + $1.size } }) <= Limits.valueBytesMax
        else {
            throw RedisFault(
                "ERR a transaction may name \(Limits.batchWritesMax) keys with \(Limits.valueBytesMax) bytes at most")
        }
        operation = .transaction(transaction)
    }

    /// - Parameters:
    ///   - now: the time of day.
    ///   - serve: writes the reply of a command of the node.
    package func write(
        _ outcome: Outcome, at now: Timestamp, to writer: inout RESPWriter,
        serve: (RESPCommand, inout RESPWriter) -> Void
    ) {
        switch outcome {
        case .aborted: writer.nullArray()
        case .batch(_, _, let answers):
            var rest = answers[...]
            calls.write(at: now, to: &writer, serve: serve) { call in
                rest.popFirst().map { StepResult.of($0, to: call.steps[...]) } ?? []
            }
        case .refused(let fault): writer.refuse(RedisFault(fault))
        default: writer.refuse(RedisFault(outcome))
        }
    }
}

extension [Call] {
    /// Of a transaction without watched keys: its only call that names keys, where these are of several slots and the
    /// call needs no more than each slot's in one step. The transaction is then what that command is by itself.
    package var onlyLooseCall: Call? {
        let calls = filter { !$0.steps.isEmpty }
        guard calls.count == 1, calls[0].unity == .loose, calls[0].slot == nil else { return nil }
        return calls[0]
    }

    /// Whether a WAIT is among them, which waits for nothing here: it says how many members have the last write before them.
    package var asksForHolders: Bool { contains { $0.reply == .constant(.holders(nil)) } }

    package func answeringWait(with holders: Int64) -> [Call] {
        map { $0.reply == .constant(.holders(nil)) ? Call([], reply: .constant(.holders(holders))) : $0 }
    }

    /// The reply to EXEC.
    /// - Parameters:
    ///   - serve: writes the reply of a command of the node.
    ///   - results: of the next call that has steps.
    package func write(
        at now: Timestamp, to writer: inout RESPWriter, serve: (RESPCommand, inout RESPWriter) -> Void,
        results: (Call) -> [StepResult]
    ) {
        writer.array(count)
        for call in self {
            call.write(call.steps.isEmpty ? [] : results(call), at: now, to: &writer, serve: serve)
        }
    }
}

extension Call {
    /// Its part of the reply to EXEC.
    func write(
        _ results: [StepResult], at now: Timestamp, to writer: inout RESPWriter, serve: (RESPCommand, inout RESPWriter) -> Void
    ) {
        guard case .constant(.command(let command)) = reply else { return reply.write(results[...], at: now, to: &writer) }
        if !CommandCommand.answer(command, to: &writer) { serve(command, &writer) }
    }
}

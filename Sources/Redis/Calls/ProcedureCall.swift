import TorcProtocol

/// Commands that are to be one procedure, and how its outcome makes the client's reply.
package struct ProcedureCall: Equatable, Sendable {
    package private(set) var commands: [RESPCommand] = []
    /// Of each of them: how it runs a script, if it does.
    package private(set) var scripts: [ScriptCommand?] = []
    package private(set) var database = Database.zero
    /// Nil: no key has been named.
    package private(set) var slot: Slot?
    /// Whether one of them writes that is no script.
    package private(set) var isWrite = false
    package private(set) var addsData = false
    package private(set) var expectations: [KeyedWrite] = []
    package private(set) var watchedAt: [Version] = []
    /// All that was queued, also what asks no key; nil: it is no transaction.
    package var transaction: [Call]?
    /// Why they cannot be one step.
    private(set) var fault: RedisFault?

    init() {}

    /// - Parameter command: its keys are of one slot.
    package init(_ command: RESPCommand, _ info: CommandInfo, in database: Database) {
        add(command, info, in: database, keys: info.keys(of: command))
    }

    /// - Parameter keys: those that it names; they count in database 0 only.
    mutating func add(_ command: RESPCommand, _ info: CommandInfo, in database: Database, keys: @autoclosure () -> [[UInt8]]) {
        note(database, keys())
        commands.append(command)
        if case .script(let kind) = info.kind { scripts.append(kind) } else { scripts.append(nil) }
        isWrite = isWrite || info.isWrite
        addsData = addsData || info.addsData
    }

    mutating func expect(_ watched: [RedisSession.Watched]) {
        for item in watched { note(item.database, [item.key]) }
        expectations = watched.map(\.expectation)
        watchedAt = watched.map(\.position)
    }

    private mutating func note(_ database: Database, _ keys: @autoclosure () -> [[UInt8]]) {
        if commands.isEmpty { self.database = database }
        guard database == self.database else { return fault = .otherDatabase }
        guard database == .zero else { return slot = database.slot }
        for key in keys() {
            let slot = Slot(key: key)
            if self.slot ?? slot != slot { fault = .crossSlot }
            self.slot = slot
        }
    }

    var mayWrite: Bool { isWrite || scripts.contains { $0?.isReadOnly == false } }

    /// - Parameter serve: writes the reply of a command of the node; it is also given what scripts publish.
    package func write(
        _ outcome: Outcome, at now: Timestamp, to writer: inout RESPWriter, serve: (RESPCommand, inout RESPWriter) -> Void
    ) {
        if case .aborted = outcome { return writer.nullArray() }
        guard var reply = outcome.procedureReply else { return writer.refuse(RedisFault(ofProcedure: outcome)) }
        guard let transaction else { return Self.writeNext(of: &reply, to: &writer, serve) }
        writer.array(transaction.count)
        for call in transaction {
            if call.asksSlot {
                Self.writeNext(of: &reply, to: &writer, serve)
            } else {
                call.write([], at: now, to: &writer, serve: serve)
            }
        }
    }

    private static func writeNext(
        of reply: inout ProcedureReply, to writer: inout RESPWriter, _ serve: (RESPCommand, inout RESPWriter) -> Void
    ) {
        let bytes = reply.next { command in
            var unheard = RESPWriter(.two)
            serve(command, &unheard)
        }
        if let bytes { writer.output.bytes += bytes } else { writer.refuse(.unexpected) }
    }
}

extension RedisFault {
    /// Why it has no reply.
    package init(ofProcedure outcome: Outcome) {
        switch outcome {
        case .written: self = .notKept
        case .refused(let fault): self.init(fault)
        default: self.init(outcome)
        }
    }
}

extension Call {
    var asksSlot: Bool { !steps.isEmpty || reply == .constant(.ofProcedure) }
}

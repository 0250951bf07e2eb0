import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests

/// Commands that are to be one procedure, and how its outcome makes the client's reply.
package struct ProcedureCall: Equatable, Sendable {
    package private(set) var commands: [RESPCommand] = []
    /// Of each of them: how it runs a script, if it does.
    package private(set) var scripts: [ScriptCommand?] = []
    package private(set) var database = Database.zero
    /// Of its first key. Nil: no key has been named.
    package private(set) var slot: Slot?
    /// Whether it names keys of several slots, or uses several databases.
    package private(set) var spansSlots: Bool = false
    /// Whether one of its commands is `CommandInfo.handsOver`.
    package private(set) var handsOver: Bool = false
    /// Whether one of them may use keys that it does not name, as SORT and KEYS do.
    package private(set) var hasHiddenKeys: Bool = false
    /// Whether one of them writes that is no script.
    package private(set) var isWrite = false
    package private(set) var addsData = false
    package private(set) var expectations: [KeyedWrite] = []
    package private(set) var watchedAt: [Version] = []
    /// Whether all its commands are `isOnStrings`.
    package private(set) var usesOnlyStrings: Bool = true
    /// Nil: it is no transaction.
    package var transaction: QueuedTransaction?

    /// The indices of the SELECTs that were added where the database changes. The client gets no reply of theirs.
    private var selections: [Int] = []
    /// The database after the last command.
    private var selected: Database?

    package func uses(_ source: ScriptCommand.Source) -> Bool { scripts.contains { $0?.source == source } }

    package init(_ command: RESPCommand, _ info: CommandInfo, in database: Database) throws(RedisFault) {
        try add(command, info, in: database)
    }

    /// - Throws: if the watched keys are in several databases. Without `maySelect`, if any keys are.
    init(_ transaction: QueuedTransaction, watched: [RedisSession.Watched], maySelect: Bool = false) throws(RedisFault) {
        self.transaction = transaction
        if maySelect, let first = watched.first { (database, selected) = (first.database, first.database) }
        commands.reserveCapacity(transaction.items.count)
        scripts.reserveCapacity(transaction.items.count)
        for item in transaction.items where item.runsInSlot {
            if maySelect { select(item.database) } else if case .node(.flushAll) = item.info.kind { throw .crossSlot }
            try add(item.command, item.info, in: item.database)
        }
        guard let first = watched.first else { return }
        if commands.isEmpty {
            // A procedure without commands would be an inquiry.
            (commands, scripts, database) = ([RESPCommand([Array("ping".utf8)])], [nil], first.database)
        }
        for item in watched { try use(item.database.slot(of: item.key), in: item.database) }
        expectations = watched.map(\.expectation)
        watchedAt = watched.map(\.position)
    }

    private mutating func add(_ command: RESPCommand, _ info: CommandInfo, in database: Database) throws(RedisFault) {
        if selected == nil { (self.database, selected) = (database, database) }
        // A command with half a pair fails by itself, wherever it runs.
        let hasKeys: Bool = (try? info.checkPairs(of: command)) != nil
        let reach: CommandInfo.Reach? = hasKeys ? try info.reach(of: command, in: database) : nil
        if database == self.database || selections.isEmpty { try use(reach?.slot ?? database.slot, in: database) }
        if reach?.spansSlots == true || !selections.isEmpty || info.relocation(of: command, in: database) != nil {
            spansSlots = true
        }
        if case .node(.flushAll) = info.kind, transaction != nil { spansSlots = true }
        if info.handsOver { handsOver = true }
        if info.hasHiddenKeys { hasHiddenKeys = true }
        if case .node = info.kind { hasHiddenKeys = true }
        commands.append(command)
        if case .script(let kind) = info.kind { scripts.append(kind) } else { scripts.append(nil) }
        isWrite = isWrite || info.isWrite
        addsData = addsData || info.addsData
        usesOnlyStrings = usesOnlyStrings && info.isOnStrings
    }

    private mutating func select(_ database: Database) {
        guard let current = selected, current != database else { return }
        selections.append(commands.count)
        commands.append(RESPCommand([Array("select".utf8), Array(String(database.number).utf8)]))
        scripts.append(nil)
        selected = database
    }

    private mutating func use(_ slot: Slot?, in database: Database) throws(RedisFault) {
        guard database == self.database else { throw .otherDatabase }
        guard let slot else { return }
        if self.slot == nil { self.slot = slot } else if self.slot != slot { spansSlots = true }
    }

    /// - Parameter serve: writes the reply of a command of the node; it is also given what scripts publish.
    package func write(
        _ outcome: Outcome, at now: Timestamp, to writer: inout RESPWriter, serve: (RESPCommand, inout RESPWriter) -> Void
    ) {
        if case .aborted = outcome { return writer.nullArray() }
        guard var reply = outcome.procedureReply else {
            return writer.refuse(transaction == nil ? RedisFault(ofProcedure: outcome) : RedisFault(ofTransaction: outcome))
        }
        writer.output.bytes.reserveCapacity(writer.output.bytes.count + min(reply.bytes.count, Limits.largeValueBytes) + 8)
        guard let transaction else { return Self.writeNext(of: &reply, to: &writer, serve) }
        var (index, hidden): (Int, ArraySlice<Int>) = (0, selections[...])
        transaction.write(at: now, to: &writer, serve: serve) { writer in
            if hidden.first == index {
                _ = reply.next { _ in }
                (index, hidden) = (index + 1, hidden.dropFirst())
            }
            Self.writeNext(of: &reply, to: &writer, serve)
            index += 1
        }
    }

    private static func writeNext(
        of reply: inout ProcedureReply, to writer: inout RESPWriter, _ serve: (RESPCommand, inout RESPWriter) -> Void
    ) {
        let bytes = reply.next { command in
            var unheard = RESPWriter(.two)
            serve(command, &unheard)
        }
        if let bytes { writer.output.append(slice: bytes) } else { writer.refuse(.unexpected) }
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

    /// The same for an EXEC.
    package init(ofTransaction outcome: Outcome) {
        if case .full = outcome { self = .execAborted(by: RedisFault(outcome).bytes) } else { self.init(ofProcedure: outcome) }
    }
}

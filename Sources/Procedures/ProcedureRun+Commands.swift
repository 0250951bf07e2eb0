import TorcCollections
import TorcProtocol
import TorcRedis

/// Commands on a view. They are read and answered by the code that does so for clients: SET in a script is the same SET.
extension ProcedureRun {
    /// By the place of their commands.
    private static let handlers = CommandTable.pages.map { Handlers.all[$0.name] }

    func carryOut(_ words: Words, _ info: CommandInfo) throws(RedisFault) {
        context.words = words
        if case .collection = info.kind {
            try handle(info)
        } else if view == nil || !hasRoom || !context.takeShortcut(at: info.place) {
            try carryOut(RESPCommand(words), info, &context.reply)
        }
        guard !context.isTooLarge else { throw RedisFault(.procedureTooLarge) }
    }

    private func handle(_ info: CommandInfo) throws(RedisFault) {
        guard view != nil else { return neededSlot = try info.slot(of: context.command, in: database) ?? Slot(key: []) }
        guard let handler = Self.handlers[info.place] else { throw CommandTable.unknown(context.command) }
        if !hasRoom, info.addsData, let reason = view?.shortage(for: Write(.set([]), for: .forever)) {
            throw RedisFault(.full(reason))
        }
        if info.mayWait { context.waiters = view?.waiters }
        try handler(context)
    }

    private func entry(_ name: [UInt8]) -> Entry? { draft.copy(of: draft.entry(name)) }

    private func carryOut(_ command: RESPCommand, _ info: CommandInfo, _ writer: inout RESPWriter) throws(RedisFault) {
        switch info.kind {
        case .call(let make):
            var call = try make(command)
            try call.place(in: database)
            try carryOut(call, &writer)
        case .node(let kind) where kind.isOfDatabase: try carryOut(kind, command, &writer)
        case .session(.ping) where command.count > 2: throw .arity("ping")
        case .session(.ping) where command.count == 1: writer.simple("PONG")
        case .session(.ping), .session(.echo): writer.bulk(command.slice(1))
        case .session(.time): Reply.constant(.time).write([], at: now, to: &writer)
        case .session(.select):
            guard try command.database(1) == database else { throw .otherDatabase }
            writer.ok()
        default: throw .notForScripts
        }
    }

    private func carryOut(_ call: Call, _ writer: inout RESPWriter) throws(RedisFault) {
        guard !call.steps.isEmpty else { return call.reply.write([], at: now, to: &writer) }
        guard let slot = call.slot else { throw .crossSlot }
        guard let view else { return neededSlot = slot }
        guard slot == draft.slot else { throw .crossSlot }
        for case .write(let item) in call.steps {
            if let reason = view.shortage(for: item.write) { throw RedisFault(.full(reason)) }
        }
        guard call.steps.count == 1 else { return call.reply.write(try results(of: call, on: view)[...], at: now, to: &writer) }
        switch call.steps[0] {
        case .read(let name): call.reply.write(only: .entry(entry(name)), at: now, to: &writer)
        case .write(let item):
            let answer = view.run(item)
            if case .refused(.batchTooLarge) = answer { throw RedisFault(.batchTooLarge) }
            call.reply.write(only: .answer(answer), at: now, to: &writer)
        }
    }

    private func results(of call: Call, on view: any SlotView) throws(RedisFault) -> [StepResult] {
        guard !call.isWrite else { return StepResult.of(view.run(call.steps.map(\.keyedWrite)), to: call.steps[...]) }
        var bytes = 0
        return try call.steps.map { step throws(RedisFault) in
            let entry = entry(step.key)
            bytes += entry?.value.count ?? 0
            guard bytes <= Limits.batchBytesMax else { throw RedisFault(.batchTooLarge) }
            return .entry(entry)
        }
    }

    // MARK: All keys of a database

    private func carryOut(_ kind: NodeCommand, _ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        guard let view, database != .zero else {
            throw RedisFault(
                "CROSSSLOT The keys of database 0 are in all slots, and a script sees one: use one of the databases 1 to 255")
        }
        switch kind {
        case .databaseSize: writer.integer(view.keyCount())
        case .randomKey: writer.bulk(view.randomName().map(database.key))
        case .keys:
            let pattern = command[1]
            writer.bulks(try names(near: pattern, on: view).map(database.key).filter { Glob.matches(pattern, $0) })
        case .scan:
            // All in one page: nothing changes between two of them anyway.
            let request = try ScanRequest(command)
            let keys = try names(near: request.pattern ?? [], on: view).filter {
                request.type == nil || request.type == draft.entry($0).head?.typeName ?? "string"
            }.map(database.key).filter(request.matches)
            writer.array(2)
            writer.bulk("0")
            writer.bulks(keys)
        default:
            guard NodeCommand.isFlush(command) else { throw .syntax }
            let items = try names(near: [], on: view).map { KeyedWrite(key: $0, write: Write(.delete, for: .forever)) }
            guard case .batch = view.run(items) else { throw RedisFault(.batchTooLarge) }
            writer.ok()
        }
    }

    /// Those that begin as the pattern does.
    private func names(near pattern: [UInt8], on view: any SlotView) throws(RedisFault) -> [[UInt8]] {
        let prefix = Array(pattern.prefix(Limits.keyBytesMax).prefix { !"*?[\\".utf8.contains($0) })
        guard let names = view.names(withPrefix: database.name(of: prefix)) else {
            throw RedisFault(
                "ERR a command in a script or transaction looks at \(Limits.procedureNamesMax) keys at most: send it by itself")
        }
        return names
    }
}

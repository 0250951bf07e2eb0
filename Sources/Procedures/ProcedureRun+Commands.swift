import TorcCommands
import TorcModel
import TorcRedis
import TorcRequests

/// Runs one command on a view, whether it came from a client, a transaction or a script.
extension ProcedureRun {
    /// By the place of their commands.
    private static let handlers: [Handler?] = CommandTable.pages.map { Handlers.all[$0.name] }

    func carryOut(_ words: Words, _ info: CommandInfo) throws(RedisFault) {
        context.words = words
        if let awaitedKeys, !info.kind.isData || info.replacesDatabases { try giveWayInDatabases(to: awaitedKeys, info) }
        switch info.kind {
        case .data: try handle(info)
        case .node(let kind) where kind.isOfDatabase: try carryOut(onKeyspace: kind, RESPCommand(words))
        case .node(.flushAll): try flushAll(RESPCommand(words))
        case .session(.ping) where words.count > 2: throw .arity("ping")
        case .session(.ping) where words.count == 1: context.reply.simple("PONG")
        case .session(.ping), .session(.echo): context.reply.bulk(words[1])
        case .session(.time): context.reply.time(now)
        case .session(.select):
            if case let other = try context.command.database(1), other.number != database.number {
                guard view != nil else { return neededSlot = database.slot(of: []) }
                context.database = try context.enter(other)
            }
            context.reply.ok()
        case .session(.command): try CommandCommand.write(context.command, to: &context.reply)
        case .session(.wait):
            _ = try RedisSession.wait(context.command)
            // No replica has the writes of a script that is still running.
            context.reply.integer(0)
        case .node(let kind):
            guard let report = runner.report(kind, context.command, context.reply.version) else { throw .notForScripts }
            context.reply.output.bytes += report
        case .session, .script: throw .notForScripts
        }
        guard !context.isTooLarge else { throw RedisFault(.procedureTooLarge) }
    }

    private func handle(_ info: CommandInfo) throws(RedisFault) {
        guard view != nil else { return neededSlot = try info.reach(of: context.command, in: database)?.slot ?? Slot(key: []) }
        guard let handler = Self.handlers[info.place] else { throw CommandTable.unknown(context.command) }
        if !context.hasRoom, info.addsData, let reason = view?.shortage(for: Write(.set([]), for: .forever)) {
            throw RedisFault(.full(reason))
        }
        if !context.hasRoom { try checkMaxmemory(for: info) }
        if let awaitedKeys { try giveWay(to: awaitedKeys, info) }
        if info.mayWait { context.waiters = view?.waiters }
        do { try handler(context) } catch {
            if error == RedisFault(.damaged) { view?.verifyReadEntries() }
            throw error
        }
    }
}

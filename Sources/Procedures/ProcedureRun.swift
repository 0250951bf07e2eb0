import TorcProtocol
import TorcRedis

/// One procedure while it runs.
///
/// Invariant: a script that does not come to its end has written nothing and published nothing. Other commands of its transaction stay,
/// as they do where any command fails.
final class ProcedureRun {
    private static let commandsBetweenLooks = 8

    private let runner: CommandRunner
    let database: Database
    /// Nil: it is only to be found out which slot it needs.
    let view: (any SlotView)?
    let now: Timestamp
    private var seed: UInt64
    private var reply = ProcedureReply()
    /// Of the script that runs.
    private var mayWrite = false
    /// Where there is no view: that of the first key.
    var neededSlot: Slot?

    init(of runner: CommandRunner, in database: Database, on view: (any SlotView)?, at now: Timestamp, seed: UInt64) {
        self.runner = runner
        self.database = database
        self.view = view
        self.now = now
        self.seed = seed
    }

    /// - Returns: nil: it took too long.
    func run(_ procedure: Procedure) -> [UInt8]? {
        // To ask for the time takes a system call: not for one command, and seldom between quick ones.
        let deadline = procedure.commands.count > 1 ? runner.processorTime() + UInt64(Limits.procedureMillisecondsMax) : .max
        var untilLook = Self.commandsBetweenLooks
        var scripts = procedure.scripts.makeIterator()
        // With too long a reply nothing of it will count.
        for command in procedure.commands where neededSlot == nil && reply.bytes.count <= Limits.valueBytesMax {
            if untilLook == 0 {
                guard runner.processorTime() < deadline else { return nil }
                untilLook = Self.commandsBetweenLooks
            }
            var writer = RESPWriter(procedure.version)
            do throws(RedisFault) {
                let info = try info(of: command)
                if case .call = info.kind { untilLook -= 1 } else { untilLook = 0 }
                if case .script(let kind) = info.kind {
                    try run(scripts.next() ?? nil, command, kind, procedure.version)
                    continue
                }
                try carryOut(command, info, &writer)
            } catch {
                writer.refuse(error)
            }
            writer.output.withWhole { reply.append(reply: $0) }
        }
        return reply.bytes
    }

    /// What a client sent has been checked before.
    private func info(of command: RESPCommand) throws(RedisFault) -> CommandInfo {
        guard let info = CommandTable.find(command.slice(0)) else { throw CommandTable.unknownInScript(command) }
        guard
            let fits = info.isContainer
                ? info.page(of: command)?.accepts(count: command.count) : info.accepts(count: command.count)
        else { throw CommandTable.unknownInScript(command) }
        guard fits else { throw RedisFault("ERR Wrong number of args calling Redis command from script") }
        return info
    }

    private func run(_ known: Script?, _ command: RESPCommand, _ kind: ScriptCommand, _ version: RESPVersion) throws(RedisFault) {
        let keyCount = try kind.keyCount(of: command)
        guard known != nil || !kind.isBySHA else { throw .noScript }
        // A text that came without its script does not compile, and this says why.
        let script = if let known { known } else { try runner.lua.compile(command[1], sha: Lua.sha(of: command.slice(1))) }
        if kind.isReadOnly, !script.isReadOnly, script.text.starts(with: "#!".utf8) {
            throw RedisFault("ERR Can not execute a script with write flag using *_ro command.")
        }
        mayWrite = !kind.isReadOnly && !script.isReadOnly
        seed &+= 1
        let start = (reply: reply.bytes.count, view: view?.mark)
        let end = try runner.lua.run(script, command, keyCount: keyCount, version, seed: seed, for: self)
        if !end.hasReturned {
            reply.truncate(to: start.reply)
            if let mark = start.view { view?.undo(to: mark) }
        }
        reply.append(reply: end.reply)
    }
}

extension ProcedureRun: Lua.Host {
    func call(_ command: RESPCommand, _ writer: inout RESPWriter) -> Bool {
        do throws(RedisFault) {
            let info = try info(of: command)
            guard info.isForScripts else { throw .notForScripts }
            guard mayWrite || !info.isWrite && !info.publishes else {
                throw RedisFault("ERR Write commands are not allowed from read-only scripts.")
            }
            if info.publishes {
                guard reply.bytes.count + command.size <= Limits.valueBytesMax else { throw RedisFault(.procedureTooLarge) }
                reply.append(publication: command)
                writer.integer(runner.subscriberCount(command[1], info.name == "spublish"))
            } else {
                try carryOut(command, info, &writer)
            }
        } catch {
            writer.refuse(error)
        }
        return neededSlot == nil
    }

    func log(_ line: String, level: Int) { runner.log(line, level) }
}

extension RedisFault {
    static let notForScripts = RedisFault("ERR This Redis command is not allowed from script")
}

import TorcBase
import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

extension ProcedureRun {
    func run(_ known: Script?, _ words: Words, _ kind: ScriptCommand, from start: Draft.Mark) throws(RedisFault) {
        let keyCount = try kind.keyCount(words[2].integer, scriptBytes: words[1].count, wordCount: words.count)
        guard known != nil || kind.source == .text else { throw kind.isFunction ? .noFunction : .noScript }
        // A text that came without its script does not compile, and this says why.
        let text = if let known { known } else { try runner.lua.compile(Array(words[1]), sha: Lua.sha(of: ArraySlice(words[1]))) }
        if kind.isReadOnly || rights?.isReadOnly == true, !text.isReadOnly, text.text.starts(with: "#!".utf8) {
            guard rights?.isReadOnly != true else { throw Denial(.readOnly).fault }
            throw RedisFault("ERR Can not execute a script with write flag using *_ro command.")
        }
        // Lua copies its arguments.
        if words.reduce(0, { $0 + $1.count }) > Context.bytesAtOnceMax, leaveLoop() { throw RedisFault(.procedureTooSlow) }
        if !context.hasRoom { try checkMaxmemory(for: text, isFunction: kind.isFunction) }
        let library: LibraryInterpreters.Interpreter? = kind.isFunction ? try takeInterpreter(of: text) : nil
        defer { library?.handBack() }
        reportedKeys?.formUnion(words.dropFirst(ScriptCommand.firstKey).prefix(keyCount).lazy.map { Array($0) })
        // Variables that cannot be restored must not see a guess. So a spare copy of the library first finds the keys that are needed.
        if library?.mayNotSaveVariables == true, view == nil || view is CrossSlotView {
            let (published, denied, reported): (Int, Int, Set<[UInt8]>?) = (reply.bytes.count, denials.count, reportedKeys)
            try run(text, words, kind, keyCount: keyCount, in: nil, from: start)
            guard !draft.isGuess, !share.isUsedUp, neededSlot == nil else { return }
            reply.truncate(to: published)
            reportedKeys = reported
            denials.removeSubrange(denied...)
            draft.undo(to: start)
        }
        try run(text, words, kind, keyCount: keyCount, in: library, from: start)
    }

    private func run(
        _ text: Script, _ words: Words, _ kind: ScriptCommand, keyCount: Int, in library: LibraryInterpreters.Interpreter?,
        from start: Draft.Mark
    ) throws(RedisFault) {
        script = (start, !kind.isReadOnly && !text.isReadOnly, hasMetLimit: false, library?.lua)
        // A SELECT in a script ends with it.
        let database: Database = context.database
        defer { (script, context.database) = (nil, database) }
        (context.attempt, context.pieces.bytesMax) = (.only, .max)
        let (version, published) = (context.reply.version, reply.bytes.count)
        // A call on the loop may have to start again. One that could not be undone becomes a long command before it begins.
        let mustSave: Bool = library != nil && runner.clock != nil
        let end = try (library?.lua ?? runner.lua).run(
            text, isFunction: kind.isFunction, followsOwnCall: library?.beginCall(in: draft) ?? false,
            mustSaveVariables: mustSave, words, keyCount: keyCount,
            version, seed: UInt64(context.draw(below: .max)), for: self)
        if end.hasExceeded || mustSave && library?.lua.savesVariables == false { leaveLoop() }
        // As in Redis, a script that raises an error keeps its writes. It loses them if Redis would have let it go on.
        let isUndone: Bool =
            !end.hasReturned && (end.hasExceeded || share.isUsedUp || neededSlot != nil || script?.hasMetLimit == true)
        library?.endCall(in: draft, isUndone: isUndone || share.isUsedUp || draft.isVoid || draft.isGuess)
        if isUndone {
            reply.truncate(to: published)
            reportedKeys?.removeAll()
            view?.undo(to: start)
        }
        beginReply(version)
        context.reply.output.append(end.reply)
    }

    /// - Returns: nil for a run that waits for locks. Their holder might be waiting for the interpreter.
    private func takeInterpreter(of function: Script) throws(RedisFault) -> LibraryInterpreters.Interpreter? {
        if runner.gate != nil, (view as? CrossSlotView)?.mayWaitForLocks == true { return nil }
        if let interpreter = runner.libraries.take(for: function, behind: runner.gate) { return interpreter }
        leaveLoop()
        throw RedisFault(.procedureTooSlow)
    }

    /// `redis.call`.
    /// - Returns: the reply, valid until the next command; nil: the script is to end here.
    func call(_ words: Words, _ version: RESPVersion) -> Bytes? {
        guard let script else { return nil }
        beginReply(version)
        let start = draft.mark()
        do throws(RedisFault) {
            // A script may name one long string thousands of times.
            let bytes: Int = words.reduce(0) { $0 + $1.count }
            guard !words.isEmpty, bytes <= Limits.valueBytesMax || Self.areWithinLimits(words, bytes: bytes) else {
                throw .tooLong
            }
            let info = try info(of: words)
            guard info.isForScripts || info.usesOtherDatabases else { throw .notForScripts }
            if let rights { try check(words, by: rights) }
            guard script.mayWrite || !info.isWrite && !info.publishes else {
                throw RedisFault("ERR Write commands are not allowed from read-only scripts.")
            }
            if reportedKeys != nil, !info.isWrite { report(readOf: info.keys(of: RESPCommand(words))) }
            if info.publishes { try publish(RESPCommand(words), info) } else { try carryOut(words, info) }
            if info.replacesDatabases {
                reply.append(ScriptFlush(time: now, command: RESPCommand(words), database: database.number))
            }
            draft.forget(start, within: script.start)
        } catch {
            refuse(error, from: start)
            if error.isLimitOfTorc { self.script?.hasMetLimit = true }
            // The error may come of a page that has not been fetched. It would end the script before it has shown what else it needs.
            if draft.isGuess {
                beginReply(version)
                context.reply.null()
            }
        }
        // A variable must not keep a false value. To a long command that has been abandoned, every key is missing.
        if let library = script.library,
            runner.gate?.isAbandoned == true || (draft.isGuess || draft.isVoid) && !library.savesVariables
        {
            context.yield()
        }
        if context.reply.output.hasShared { context.reply.output = Output(context.reply.output.whole) }
        return neededSlot == nil && !share.isUsedUp ? context.reply.output.bytes.withUnsafeBytes { $0 } : nil
    }

    private func report(readOf keys: [[UInt8]]) {
        for key in keys where reportedKeys?.insert(key).inserted == true { reply.append(readKey: key) }
    }

    private static func areWithinLimits(_ words: Words, bytes: Int) -> Bool {
        bytes <= Limits.procedureBytesMax && words.allSatisfy { $0.count <= Limits.valueBytesMax }
    }

    private func publish(_ command: RESPCommand, _ info: CommandInfo) throws(RedisFault) {
        guard reply.bytes.count + command.size <= Limits.replyBytesMax else { throw RedisFault(.procedureTooLarge) }
        reply.append(publication: command)
        context.reply.integer(runner.subscriberCount(command[1], info.name == "spublish"))
    }
}

import TorcBase
import TorcCommands
import TorcEngine
import TorcRedis
import TorcRequests

/// Runs commands straight from their buffer.
extension ProcedureRun {
    /// As `ProcedureRunner.run` of a `CommandView`.
    func run(_ command: CommandView, seed: UInt64) -> CommandResult? {
        begin(in: command.database, seed: seed, hasRoom: true)
        draft.settle()
        let start: Draft.Mark = draft.mark()
        guard command.isList ? runList(command, from: start) : runAlone(command, from: start) else {
            if share.isUsedUp, !hasLeftSlot, !hasYielded, !awaitsWaiters { view?.noteOverrun() }
            draft.undo(to: start)
            reply = ProcedureReply()
            return nil
        }
        awaitedKeys?.endCommand()
        let resp: UnsafeRawBufferPointer = (command.isList ? joinedReplies : context.reply.output.bytes).withUnsafeBytes { $0 }
        var withMessages: [UInt8]?
        if !reply.bytes.isEmpty {
            reply.append(reply: resp)
            withMessages = exchange(&reply, with: ProcedureReply()).bytes
        }
        return CommandResult(
            reply: resp, withMessages: withMessages,
            lookups: (UInt16(clamping: context.lookups.all), UInt16(clamping: context.lookups.misses)))
    }

    @inline(__always)
    private func runAlone(_ command: CommandView, from start: Draft.Mark) -> Bool {
        (context.attempt, context.pieces.bytesMax) = (.first, command.isWrite ? .max : runner.pieceBytes)
        guard let end = command.withArguments({ run($0, of: command, from: start) }) ?? runLong(command, from: start),
            context.wait.take() == nil, context.pieces.rest == nil, !share.isUsedUp, end.fault?.limit == nil
        else { return false }
        if context.reply.output.hasShared { context.reply.output = Output(context.reply.output.whole) }
        if context.repliesWithOldString, command.script == nil { view?.allowUnloggedReply() }
        return true
    }

    /// Only a bundle has commands with more than `CommandView.argumentCountMax` arguments.
    @inline(never)
    private func runLong(_ command: CommandView, from start: Draft.Mark) -> End? {
        command.resp.withLongCommand(at: 0, bulkBytesMax: Limits.largeValueBytes) { arguments, _ in
            run(arguments, of: command, from: start)
        }
    }

    /// A transaction with long replies is left to a procedure.
    @inline(never)
    private func runList(_ list: CommandView, from start: Draft.Mark) -> Bool {
        guard !list.isPipeline else {
            return runPipeline(isWrite: list.isWrite) { step in
                _ = list.forEachCommand { arguments in step { run(arguments, of: list, from: $0) } }
            }
        }
        context.pieces.bytesMax = Limits.largeValueBytes
        joinedReplies.removeAll(keepingCapacity: true)
        return list.forEachCommand { arguments in
            let mark: Draft.Mark = draft.mark()
            let fault: RedisFault? = run(arguments, of: list, from: mark).fault
            if fault == nil { draft.forget(mark, within: start) }
            guard fault?.limit == nil, !isLate(after: Self.stepsPerCommand), context.pieces.rest == nil,
                joinedReplies.count + context.reply.output.count <= Limits.largeValueBytes
            else { return false }
            context.reply.output.withWhole { joinedReplies.append(contentsOf: $0) }
            return true
        }
    }

    @inline(__always)
    private func run(_ arguments: Words, of command: CommandView, from start: Draft.Mark) -> End {
        run(arguments, command.version, script: { beginScript(of: command) }, from: start)
    }

    private func beginScript(of command: CommandView) -> Script? {
        reportedKeys = command.flags.contains(.reportsReads) ? [] : nil
        return command.script?.takeUnretainedValue()
    }
}

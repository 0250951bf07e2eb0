import TorcBase
import TorcCommands
import TorcEngine
import TorcRedis
import TorcRequests

extension ProcedureRun {
    /// As `ProcedureRunner.run` of a `CommandView`.
    func run(_ command: CommandView, seed: UInt64) -> CommandResult? {
        begin(in: command.database, seed: seed, hasRoom: true)
        (context.attempt, context.pieces.bytesMax) = (.first, command.isWrite ? .max : runner.pieceBytes)
        draft.settle()
        let start: Draft.Mark = draft.mark()
        let script: Script? = command.script?.takeUnretainedValue()
        guard
            let end = command.withArguments({ run($0, command.version, script: { script }, from: start) })
                ?? runLong(command, from: start)
        else { return nil }
        if share.isUsedUp, !hasLeftSlot, !hasYielded, !awaitsWaiters { view?.noteOverrun() }
        guard context.wait.take() == nil, context.pieces.rest == nil, !share.isUsedUp, end.fault?.limit == nil else {
            draft.undo(to: start)
            reply = ProcedureReply()
            return nil
        }
        awaitedKeys?.endCommand()
        if context.reply.output.hasShared { context.reply.output = Output(context.reply.output.whole) }
        var withMessages: [UInt8]?
        if !reply.bytes.isEmpty {
            appendReply()
            withMessages = exchange(&reply, with: ProcedureReply()).bytes
        }
        if context.repliesWithOldString, script == nil { view?.allowUnloggedReply() }
        return CommandResult(
            reply: context.reply.output.bytes.withUnsafeBytes { $0 }, withMessages: withMessages,
            lookups: (UInt16(clamping: context.lookups.all), UInt16(clamping: context.lookups.misses)))
    }

    /// The same for a transaction, which has no script. One with long replies is left to a procedure.
    @inline(never)
    func run(transaction: CommandView, seed: UInt64) -> CommandResult? {
        begin(in: transaction.database, seed: seed, hasRoom: true)
        context.pieces.bytesMax = Limits.largeValueBytes
        joinedReplies.removeAll(keepingCapacity: true)
        draft.settle()
        let start: Draft.Mark = draft.mark()
        let isDone: Bool = transaction.forEachCommand { arguments in
            let mark: Draft.Mark = draft.mark()
            let fault: RedisFault? = run(arguments, transaction.version, script: { nil }, from: mark).fault
            if fault == nil { draft.forget(mark, within: start) }
            guard fault?.limit == nil, !isLate(after: Self.stepsPerCommand), reply.bytes.isEmpty, context.pieces.rest == nil,
                joinedReplies.count + context.reply.output.count <= Limits.largeValueBytes
            else { return false }
            context.reply.output.withWhole { joinedReplies.append(contentsOf: $0) }
            return true
        }
        guard isDone else {
            if share.isUsedUp, !hasLeftSlot, !hasYielded, !awaitsWaiters { view?.noteOverrun() }
            draft.undo(to: start)
            reply = ProcedureReply()
            return nil
        }
        awaitedKeys?.endCommand()
        return CommandResult(
            reply: joinedReplies.withUnsafeBytes { $0 }, withMessages: nil,
            lookups: (UInt16(clamping: context.lookups.all), UInt16(clamping: context.lookups.misses)))
    }

    /// Only a bundle has commands with more than `CommandView.argumentCountMax` arguments.
    @inline(never)
    private func runLong(_ command: CommandView, from start: Draft.Mark) -> (isQuick: Bool, fault: RedisFault?)? {
        command.resp.withLongCommand(at: 0, bulkBytesMax: Limits.largeValueBytes) { arguments, _ in
            run(arguments, command.version, script: { command.script?.takeUnretainedValue() }, from: start)
        }
    }
}

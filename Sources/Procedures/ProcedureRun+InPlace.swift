import TorcCollections
import TorcProtocol
import TorcRedis

/// Commands that stand alone, given one by one from where they lie: at a node that is alone no `Procedure` has to be made of them.
extension ProcedureRun {
    /// Whether another may follow in the same write.
    package var takesMore: Bool { draft.changedBytes < Self.seriesBytesMax && deadline == nil && reply.bytes.isEmpty }

    /// - Parameter output: gets its reply.
    /// - Returns: false: it waits, or its reply is long, and nothing was done.
    package func run(
        _ words: UnsafeBufferPointer<Bytes>, _ info: CommandInfo, _ script: Script?, _ version: RESPVersion,
        to output: inout Output
    ) -> Bool {
        (context.attempt, context.pieces.bytesMax) = (.first, runner.pieceBytes)
        draft.settle()
        let (start, isFirst) = (draft.mark(), draft.changedBytes == 0)
        beginReply(version)
        do throws(RedisFault) {
            if case .collection = info.kind {} else { view?.beginBatch() }
            if case .script(let kind) = info.kind { try run(script, words, kind, from: start) } else { try carryOut(words, info) }
        } catch {
            refuse(error, from: start)
            // By itself it has all the room that there is.
            guard isFirst else { return false }
        }
        guard context.wait.take() == nil, context.pieces.rest == nil, !context.isTooLarge,
            context.reply.output.count <= Limits.valueBytesMax / 2
        else {
            draft.undo(to: start)
            reply = ProcedureReply()
            return false
        }
        context.reply.output.withWhole { output.append($0) }
        return true
    }

    /// They have taken effect.
    package func end(publish: (RESPCommand) -> Void) {
        beginReply(.two)
        guard !reply.bytes.isEmpty else { return }
        var published = exchange(&reply, with: ProcedureReply())
        _ = published.next(publish: publish)
    }
}

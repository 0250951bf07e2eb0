import TorcBase
import TorcCommands
import TorcEngine
import TorcRedis
import TorcRequests

/// Runs a pipeline, borrowed or owned.
///
/// Invariant: the commands that the `PipelineReply` counts have taken effect as they would have alone, and the others not at all.
extension ProcedureRun {
    /// Runs a command from a savepoint.
    typealias PipelinedCommand = (Draft.Mark) -> End

    /// No further command begins after this many looks at the clock, or bytes of replies or changes.
    private static let looksMax: Int = 32
    private static let bytesMax: Int = 256 << 10
    /// The replies of a pipeline that writes are logged, so a read with a longer one is left out.
    private static let loggedReadBytesMax: Int = 16 << 10

    /// Leaves the `PipelineReply` in `joinedReplies`.
    /// - Parameter forEachCommand: passes the commands to `step`, for as long as that returns true.
    /// - Returns: false if the whole run is void, because a command needs a database that a long command holds.
    @inline(__always)
    func runPipeline(isWrite: Bool, _ forEachCommand: (_ step: (PipelinedCommand) -> Bool) -> Void) -> Bool {
        (context.attempt, context.pieces.bytesMax) = (.first, runner.pieceBytes)
        joinedReplies.removeAll(keepingCapacity: true)
        var count: Int = 0
        let (first, changedMax): (Draft.Mark, Int) = (draft.mark(), draft.changedBytes + Self.bytesMax)
        forEachCommand { command in
            let (start, piecesEnd): (Draft.Mark, Int) = (draft.mark(), reply.bytes.count)
            share = TimeShare()
            let end: End = command(start)
            guard mayStand(end, isFirst: count == 0, isLogged: isWrite) else {
                draft.undo(to: start)
                reply.truncate(to: piecesEnd)
                return false
            }
            if end.fault == nil { draft.forget(start, within: first) }
            context.reply.output.withWhole { joinedReplies.append(contentsOf: $0) }
            awaitedKeys?.endCommand()
            count += 1
            return count < PipelineReply.commandsMax && joinedReplies.count + reply.bytes.count < Self.bytesMax
                && draft.changedBytes < changedMax && !share.wasTested && looks < Self.looksMax
                && (end.isQuick || view?.isTurnLong != true)
        }
        joinedReplies.append(UInt8(count))
        return !hasYielded
    }

    /// False if the command has to run by itself, where it may wait, run long, leave its slot or reply in pieces.
    private func mayStand(_ end: End, isFirst: Bool, isLogged: Bool) -> Bool {
        // A run that has missed a cold key goes on, to find the others.
        if context.reply.output.bytes.first == UInt8(ascii: "-"), !draft.isGuess, !isFirst || end.fault?.limit != nil {
            return false
        }
        let replyBytesMax: Int = isLogged && !end.mayWrite ? Self.loggedReadBytesMax : Limits.largeValueBytes
        return context.wait.take() == nil && context.pieces.rest == nil && !share.isUsedUp
            && context.reply.output.count <= replyBytesMax && draft.changedBytes <= Limits.piecePayloadMax
    }
}

import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

extension WaitingWrite {
    var outcome: Outcome {
        if answer.isNothing { return .written(version: version, timestamp: timestamp, result: .none) }
        return Outcome(answer.answer, version: version, timestamp: timestamp)
    }
}

extension ResponseRun {
    /// - Returns: false if its answer has no short form.
    mutating func append(_ write: WaitingWrite) -> Bool {
        if write.isOfCommandView, write.showReply({ append(.reply($0), to: write.number) }) { return true }
        guard let sum = write.answer.plain else { return false }
        append(write, sum: sum)
        return true
    }

    /// - Parameter sum: `BriefAnswer.plain` of its answer.
    mutating func append(_ write: WaitingWrite, sum: Int64) {
        if write.answer.isNothing {
            append(.written(write.version, write.timestamp), to: write.number)
        } else {
            append(write.version, write.timestamp, sum: sum, to: write.number)
        }
    }
}

extension WaitingWrite {
    /// Shows the answer of a bare SET, or the short reply of a command.
    /// - Returns: whether `see` was called.
    func showAnswer(_ see: (AnswerView) -> Void) -> Bool {
        guard !isOfCommandView else { return showReply { see(.reply($0)) } }
        see(.written(version, timestamp))
        return true
    }

    /// A long reply is not shown. It goes as an outcome, after which its coordinator deletes the entry that keeps it.
    func showReply(_ see: (ReplyView) -> Void) -> Bool {
        var isShown: Bool = false
        _ = answer.withReply { resp in
            isShown = ReplyPiece.headBytes + resp.count <= Limits.rememberedReplyBytesMax
            if isShown { see(ReplyView(resp, version: version)) }
        }
        return isShown
    }
}

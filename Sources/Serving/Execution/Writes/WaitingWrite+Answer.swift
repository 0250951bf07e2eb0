import TorcBase
import TorcModel
import TorcReplication
import TorcWire

extension WaitingWrite {
    var outcome: Outcome {
        if answer.isNothing { return .written(version: version, timestamp: timestamp, result: .none) }
        return Outcome(answer.answer, version: version, timestamp: timestamp)
    }
}

extension ResponseRun {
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
            isShown = ProcedureReply.headBytes + resp.count <= Limits.rememberedReplyBytesMax
            if isShown { see(ReplyView(resp, version: version)) }
        }
        return isShown
    }
}

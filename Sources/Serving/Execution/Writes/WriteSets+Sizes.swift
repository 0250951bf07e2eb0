import TorcBase
import TorcEngine
import TorcModel
import TorcWire

/// The leader's part in keeping large keys and values from nodes below `FeatureLevel.five`.
///
/// Invariant: while a member may be below that level, no log entry exceeds the former limits.
/// Commands check each key and value themselves (`Context+Sizes`), and so does the coordinator for other operations. What is left
/// for here is what only the finished draft shows.
extension WriteSets {
    /// Whether the draft may become a log entry with an answer of this size.
    @inline(__always)
    func mayLogDraft(answerBytes: Int) -> Bool {
        let changed: Int = view.draft.changedBytes
        return max(changed, answerBytes) <= Limits.formerValueBytesMax || mayLogLargeDraft(answerBytes: answerBytes)
    }

    private func mayLogLargeDraft(answerBytes: Int) -> Bool {
        var fits: Bool = answerBytes <= Limits.formerProcedureBytesMax && view.draft.changedBytes <= Limits.formerEntryBytesMax
        if fits { view.draft.forEachChanged { if $0.bytes.count > Limits.formerValueBytesMax { fits = false } } }
        return fits || service.obstacle(.five) == nil
    }
}

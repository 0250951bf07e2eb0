import TorcConnections
import TorcModel
import TorcProcedures
import TorcRedis

/// What `pipeline-order=per-key` keeps of the order between slots.
///
/// Invariant: a command that hands work to others takes effect no earlier than the writes that were sent before it.
final class PerKeyOrder {
    /// The owner.
    private unowned(unsafe) let conversation: RedisConversation
    /// No open write before this sequence is for another slot than this.
    private var checkedWrites: (end: UInt64, slot: Slot)?

    init(of conversation: RedisConversation) { self.conversation = conversation }

    /// Sends a command that hands work over or has hidden keys, if it has to wait for others.
    /// - Returns: false if it need not, and nothing was done.
    func sendInOrder(_ series: CommandSeries, _ info: CommandInfo) -> Bool {
        guard !conversation.redis.redirects, info.hasHiddenKeys || hasOpenWrites(outside: series.slot) else { return false }
        if info.hasHiddenKeys { conversation.seen?.seeUnknown() }
        // If each push of a pipeline waited for the record before it, there would be one round of syncs for each. So the rest of the
        // pipeline becomes one transaction.
        if info.handsOver, conversation.mayGather {
            series.procedure.spansSlots = true
            conversation.gather(into: series) { count, _ in count >= RedisConversation.seriesCountMin }
            series.procedure.spansSlots = series.procedure.commands.count > 1
        }
        conversation.schedule(series)
        return true
    }

    /// Whether a command that hands work over may be sent with the `earlier` ones, which have not been handed over yet.
    func isInOrder(_ request: RequestView, behind earlier: Slice<UnsafeMutableBufferPointer<RequestView>>) -> Bool {
        !hasOpenWrites(outside: request.slot) && !earlier.contains { $0.slot != request.slot && $0.isWrite }
    }

    func hasOpenWrites(outside slot: Slot) -> Bool {
        let (oldest, end): (UInt64, UInt64) = (conversation.answers.oldest, conversation.writesEnd)
        guard end > oldest else { return false }
        let start: UInt64 = checkedWrites.flatMap { $0.slot == slot ? max($0.end, oldest) : nil } ?? oldest
        for sequence in start..<max(start, end) where conversation.answers.waiting(sequence)?.mayWrite(outside: slot) == true {
            return true
        }
        checkedWrites = (end, slot)
        return false
    }
}

extension RedisConversation.Open {
    fileprivate func mayWrite(outside slot: Slot) -> Bool {
        switch self {
        case .plainGet, .get, .part, .question: false
        case .bundle: true
        case .plainSet(let own, _), .muted(let own): own != slot
        case .command(let own, let place, let isScript):
            own != slot && (isScript || CommandTable.pages[Int(place)].flags.contains("write"))
        case .procedure(let prepared, let own, _): own != slot && prepared.procedure.isWrite
        case .series(let series): series.slot != slot && series.procedure.isWrite
        }
    }
}

import TorcBase
import TorcModel
import TorcProcedures
import TorcRedis

/// Holds back the rest of a pipeline until all before it is answered.
final class Barrier: RedisJob {
    func begin(_ conversation: RedisConversation) { conversation.end {} }
}

/// The order of a pipeline in database 0 of a ring with several shards, where only commands of one slot keep their order by themselves.
///
/// Invariants:
/// - What is known to use several slots runs alone: after all that was sent before it, and before all that is sent after it.
/// - A command that hands work to others takes effect no earlier than the writes that were sent before it.
extension RedisConversation {
    /// An MSET or DEL goes whole, so that it is atomic. Reads go in parts, and so do writes that the ring cannot take whole, or that
    /// would hold their database for longer than clients wait.
    func sendAtomicallyIfWrite(_ split: SplitCommand) {
        if split.info.isWrite, sendPartsTogether(split) { return }
        let slot: Slot = split.parts[0].slot
        if !split.info.isWrite || split.keyCount > Limits.atomicKeysMax {
            send(split, in: nil)
        } else if split.spansSlots, redis.hasCrossSlotTransactions {
            send(split.command, split.info, acrossSlotsFrom: slot)
        } else if !split.spansSlots {
            send(split.command, split.info, to: slot)
        } else {
            send(split, in: nil)
        }
    }

    /// A lone node appends all parts of a small command in one batch, so they commit together.
    /// - Returns: false if nothing was sent.
    private func sendPartsTogether(_ split: SplitCommand) -> Bool {
        split.keyCount <= Limits.batchWritesMax && split.command.size < Limits.largeValueBytes
            && redis.submitTogether(split) { send(split, in: nil) }
    }

    func send(_ command: RESPCommand, _ info: CommandInfo, acrossSlotsFrom slot: Slot) {
        let series: CommandSeries = CommandSeries(command, info, nil, in: slot, of: self)
        series.procedure.spansSlots = true
        schedule(series)
    }

    func runAlone(_ send: @escaping (RedisConversation) -> Void) {
        guard answers.isEmpty else {
            return schedule(ClosureJob { conversation in conversation.end { conversation.runAlone(send) } })
        }
        seen?.seeUnknown()
        send(self)
        if !answers.isEmpty, job == nil, nextJob == nil { nextJob = Barrier() }
    }

    /// A script shows only by running whether it keeps to its slot. It is trusted to once it has done so, until it does not.
    func mustRunAlone(_ prepared: PreparedProcedure, in slot: Slot) -> Bool {
        guard prepared.procedure.database == .zero, !redis.redirects, !session.hasOneLog else { return false }
        return prepared.call.spansSlots || prepared.call.hasHiddenKeys || prepared.hasUntriedScript
            || prepared.procedure.scripts.contains(where: maySpanSlots) || prepared.call.handsOver && hasOpenWrites(outside: slot)
    }

    func maySpanSlots(_ script: Script?) -> Bool {
        !session.isInOneLog && script.map { redis.spanningScripts.contains($0.sha) } == true
    }

    /// Sends a command that hands work over or has hidden keys, if it has to wait for others.
    /// - Returns: false if it need not, and nothing was done.
    func sendInOrder(_ series: CommandSeries, _ info: CommandInfo) -> Bool {
        guard !redis.redirects, info.hasHiddenKeys || hasOpenWrites(outside: series.slot) else { return false }
        if info.hasHiddenKeys { seen?.seeUnknown() }
        // If each push of a pipeline waited for the record before it, there would be one round of syncs for each. So the rest of the
        // pipeline becomes one transaction.
        if info.handsOver, mayGather, redis.hasCrossSlotTransactions {
            series.procedure.spansSlots = true
            gather(into: series) { count, _ in count >= Self.seriesCountMin }
            series.procedure.spansSlots = series.procedure.commands.count > 1
        }
        schedule(series)
        return true
    }

    /// Whether a command that hands work over may be sent with the `earlier` ones, which have not been handed over yet.
    func isInOrder(_ request: RequestView, behind earlier: Slice<UnsafeMutableBufferPointer<RequestView>>) -> Bool {
        !hasOpenWrites(outside: request.slot) && !earlier.contains { $0.slot != request.slot && $0.isWrite }
    }

    /// Whether a command may go with the series before it, which does not wait for other slots.
    func mayJoin(_ info: CommandInfo, in slot: Slot) -> Bool {
        session.isInOneLog || !info.hasHiddenKeys && !(info.handsOver && hasOpenWrites(outside: slot))
    }

    private func hasOpenWrites(outside slot: Slot) -> Bool {
        guard writesEnd > answers.oldest else { return false }
        let start: UInt64 = checkedWrites.flatMap { $0.slot == slot ? max($0.end, answers.oldest) : nil } ?? answers.oldest
        for sequence in start..<max(start, writesEnd) where answers.waiting(sequence)?.mayWrite(outside: slot) == true {
            return true
        }
        checkedWrites = (writesEnd, slot)
        return false
    }
}

extension RedisConversation.Open {
    fileprivate func mayWrite(outside slot: Slot) -> Bool {
        switch self {
        case .plainGet, .get, .question: false
        case .plainSet(let own, _), .muted(let own): own != slot
        case .command(let own, let place, let isScript):
            own != slot && (isScript || CommandTable.pages[Int(place)].flags.contains("write"))
        case .part(let open, _): open.reply.split.info.isWrite
        case .procedure(let prepared, let own, _): own != slot && prepared.procedure.isWrite
        case .series(let series): series.slot != slot && series.procedure.isWrite
        }
    }
}

extension RedisNode {
    private static let spanningScriptsMax: Int = 4_096

    /// Whether a procedure that has reached beyond its slot goes on as a cross-slot transaction. Its scripts are remembered.
    package func mayEscalate(_ procedure: Procedure) -> Bool {
        guard !redirects else { return false }
        if spanningScripts.count >= Self.spanningScriptsMax { spanningScripts = [] }
        for case let script? in procedure.scripts { spanningScripts.insert(script.sha) }
        return true
    }
}

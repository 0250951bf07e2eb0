import TorcBase
import TorcModel
import TorcProcedures
import TorcRedis

/// Holds back the rest of a pipeline until all before it is answered.
final class Barrier: RedisJob {
    func begin(_ conversation: RedisConversation) { conversation.end {} }
}

/// Commands on several slots or databases.
///
/// Invariant: what is known to use several slots runs alone: after all that was sent before it, and before all that is sent after it.
extension RedisConversation {
    func send(_ command: RESPCommand, _ info: CommandInfo, acrossSlotsFrom slot: Slot) {
        if !isStrict, session.muting == .none, let read = SplitRead(command, info) { return send(read) }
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
        if reads.holds(.procedure(prepared.procedure), key: [], in: slot, behind: answers.sequences) { return true }
        // A transaction may SELECT another database.
        if isStrict, slot != order.openSlot || !prepared.procedure.scripts.isEmpty { return true }
        guard !redis.redirects, !session.hasOneLog else { return redis.redirects && prepared.call.spansSlots }
        if prepared.call.spansSlots || prepared.procedure.scripts.contains(where: maySpanSlots) { return true }
        guard prepared.procedure.database == .zero else { return false }
        return prepared.call.hasHiddenKeys || prepared.hasUntriedScript
            || prepared.call.handsOver && perKeyOrder.hasOpenWrites(outside: slot)
    }

    func maySpanSlots(_ script: Script?) -> Bool {
        !session.hasOneLog && script.map { redis.spanningScripts.contains($0.sha) } == true
    }

    /// Whether a command may go with the series before it, which does not wait for other slots.
    func mayJoin(_ info: CommandInfo, in slot: Slot) -> Bool {
        guard !session.isInOneLog else { return true }
        return isStrict
            ? info.keepsToItsSlot : !info.hasHiddenKeys && !(info.handsOver && perKeyOrder.hasOpenWrites(outside: slot))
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

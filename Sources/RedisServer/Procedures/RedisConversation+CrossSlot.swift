import TorcBase
import TorcModel
import TorcProcedures
import TorcRedis
import TorcRequests

/// Commands on several slots or databases.
///
/// Invariant: what is known to use several slots runs alone: after all that was sent before it, and before all that is sent after it.
extension RedisConversation {
    func send(_ command: RESPCommand, _ info: CommandInfo, acrossSlotsFrom slot: Slot) {
        if !isStrict, session.muting == .none, let read = SplitRead(command, info) { return send(read) }
        let sent: SentCommand = SentCommand(command, info, nil, in: slot, of: self)
        sent.procedure.spansSlots = true
        schedule(sent)
    }

    /// A cluster client's FLUSHDB or FLUSHALL.
    /// - Returns: nil if this node leads no slot.
    func flushOfOwnSlots(_ command: RESPCommand) throws(RedisFault) -> SentCommand? {
        guard session.consistency != .all else { throw RedisFault("ERR a flush in cluster mode cannot have the consistency all") }
        guard let slot = redis.ring?.slotOfEachShard.first(where: walksOver), let info = CommandTable.find(command) else {
            return nil
        }
        let sent: SentCommand = SentCommand(command, info, nil, in: slot, of: self)
        (sent.procedure.spansSlots, sent.procedure.flushesOwnShards) = (true, true)
        return sent
    }

    func maySpanSlots(_ script: Script?) -> Bool {
        !session.hasOneLog && script.map { redis.spanningScripts.contains($0.sha) } == true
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

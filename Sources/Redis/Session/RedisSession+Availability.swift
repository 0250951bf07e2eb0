import TorcModel
import TorcRequests

/// Commands that cannot be served for the moment. Only those that use keys are refused: a client that is refused SELECT or MULTI
/// would go on in the wrong database, or outside its transaction.
extension RedisSession {
    /// Whether `command` is to wait because the node is in no ring yet.
    package func mustAwaitRing(_ command: RESPCommand) -> Bool {
        guard let rights, rights.refusal == .tooEarly, let info = CommandTable.find(command), info.accepts(count: command.count),
            let place = info.place(of: command), rights.denial(of: command, at: place, in: database) != nil
        else { return false }
        switch info.kind {
        case .data, .script: return false
        case .session: return true
        case .node(let kind): return kind.isSetup
        }
    }

    func checkSelection(of database: Database) throws(RedisFault) {
        guard database == .zero || !isOfCluster else { throw RedisFault("ERR SELECT is not allowed in cluster mode") }
    }

    @inline(never)
    func shed(_ info: CommandInfo) throws(RedisFault) {
        switch info.kind {
        case .data, .script: break
        case .node(let kind) where kind.isOfDatabase || kind == .flushAll && hasOneLog: break
        case .node, .session: return
        }
        throw RedisFault(.unavailable("an earlier command of this pipeline timed out"))
    }
}

import TorcBase
import TorcModel
import TorcProcedures
import TorcRedis
import TorcWire

/// SCRIPT.
extension RedisNode {
    func takeScript(_ command: RESPCommand) throws(RedisFault) -> any RedisJob {
        switch command.slice(1).text.lowercased() {
        case "load": return ScriptLoadJob(try scripts.add(command.slice(2)).script)
        case "exists":
            guard command.count - 2 <= Limits.batchWritesMax else {
                throw RedisFault("ERR ask for \(Limits.batchWritesMax) scripts at most")
            }
            let shas = (2..<command.count).map { ScriptCache.normal(command.slice($0)) }
            return ScriptFetchJob(shas.filter { scripts.find(sha: $0[...]) == nil }) { [scripts] conversation in
                conversation.say { writer in
                    writer.array(shas.count)
                    for sha in shas { writer.integer(scripts.find(sha: sha[...]) == nil ? 0 : 1) }
                }
            }
        case "flush":
            guard NodeCommand.isFlush(command, from: 2) else {
                throw RedisFault("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
            }
            // The caches go last: until then a node could fill its own from the ring again.
            return FlushJob([.space(.scripts, Space.scriptSlot)]) { [self] conversation in
                scripts.removeAll()
                peers.ask(CommandQuestion(command)) { [weak conversation] _ in conversation?.finish { $0.ok() } }
            }
        default:
            return ClosureJob { [self] conversation in
                let killed: Int = killScripts()
                peers.ask(CommandQuestion(command)) { [weak conversation] rows in
                    conversation?.finish { writer in
                        guard killed > 0 || rows.sum() > 0 else {
                            return writer.refuse(RedisFault("NOTBUSY No scripts in execution right now."))
                        }
                        writer.ok()
                    }
                }
            }
        }
    }

    private func killScripts() -> Int { killLongScripts() + longProbes.all.count { $0.kill() } }

    /// SCRIPT as another node passes it on. FLUSH empties the cache; EXISTS gives a row with the text of each script that is in it;
    /// KILL a row with the number of scripts that it has ended.
    func scriptRows(for command: RESPCommand) -> [ReplyRow] {
        guard command.count >= 2 else { return [] }
        if command.slice(1).means("kill") { return [ReplyRow([Int64(killScripts())])] }
        if command.slice(1).means("flush") { scripts.removeAll() }
        guard command.slice(1).means("exists") else { return [] }
        return (2..<command.count).compactMap { scripts.find(sha: command.slice($0)) }.map { ReplyRow(bytes: $0.script.text) }
    }
}

import TorcBase
import TorcModel
import TorcProcedures
import TorcRedis
import TorcRequests
import TorcWire

/// SCRIPT.
extension RedisNode {
    func takeScript(_ command: RESPCommand) throws(RedisFault) -> any RedisJob {
        switch command.slice(1).text.lowercased() {
        case "load":
            let script: Script = try scripts.add(command.slice(2)).script
            return ScriptLoadJob(script)
        case "exists":
            guard command.count - 2 <= Limits.batchWritesMax else {
                throw RedisFault("ERR ask for \(Limits.batchWritesMax) scripts at most")
            }
            let shas = (2..<command.count).map { ScriptCache.normal(command.slice($0)) }
            return RedisConversation.renewingScriptLease(toFind: true) { [scripts] conversation in
                let fetch: ScriptFetchJob = ScriptFetchJob(shas.filter { scripts.find(sha: $0[...]) == nil }) { conversation in
                    conversation.say { writer in
                        writer.array(shas.count)
                        for sha in shas { writer.integer(scripts.find(sha: sha[...]) == nil ? 0 : 1) }
                    }
                }
                conversation.schedule(fetch)
            }
        case "flush":
            guard NodeCommand.isFlush(command, from: 2) else {
                throw RedisFault("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
            }
            return ScriptFlushJob()
        default:
            return ClosureJob { [self] conversation in killScriptsInRing { [weak conversation] in conversation?.finish(with: $0) }
            }
        }
    }

    /// A linearizable request of the node itself. Calls `take` once, possibly at once.
    func askScriptSlot(_ operation: Operation, _ name: [UInt8], _ take: @escaping (Outcome) -> Void) {
        guard let ring else { return take(.unavailable("this node stops")) }
        ring.ask(operation, of: name, in: Space.scriptSlot, take)
    }

    func killScriptsInRing(_ take: @escaping (Outcome) -> Void) {
        let killed: Int = killScripts()
        peers.ask(CommandQuestion(RESPCommand([Array("script".utf8), Array("kill".utf8)]))) { rows in
            let idle: RedisFault = RedisFault("NOTBUSY No scripts in execution right now.")
            take(killed > 0 || rows.sum() > 0 ? Outcome(reply: Array("+OK\r\n".utf8)) : idle.outcome)
        }
    }

    private func killScripts() -> Int { (ring?.killLongScripts() ?? 0) + longProbes.all.count { $0.kill() } }

    /// SCRIPT as another node passes it on. FLUSH empties the cache and gives a row with this node's name. EXISTS gives a row with the
    /// text and generation of each script in the cache, and KILL a row with the number of scripts that it has ended.
    func scriptRows(for command: RESPCommand) -> [ReplyRow] {
        guard command.count >= 2 else { return [] }
        if command.slice(1).means("kill") { return [ReplyRow([Int64(killScripts())])] }
        if command.slice(1).means("flush") {
            scriptLease.drop()
            return [ReplyRow(bytes: Array(node.text.utf8))]
        }
        guard command.slice(1).means("exists") else { return [] }
        return (2..<command.count).compactMap { scripts.find(sha: command.slice($0)) }.map {
            ReplyRow([scriptLease.generation], bytes: $0.script.text)
        }
    }
}

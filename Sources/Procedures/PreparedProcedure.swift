import TorcProtocol
import TorcRedis

/// A client's commands with the scripts that they name, as far as this node knows them.
package final class PreparedProcedure {
    package let call: ProcedureCall
    package private(set) var procedure: Procedure
    /// SHA-1s that the ring may know.
    package private(set) var missing: [[UInt8]] = []
    private var untried: [ScriptCache.Item] = []

    /// - Throws: where it is too large, or is one script that does not compile.
    package init(_ call: ProcedureCall, _ version: RESPVersion, scripts cache: ScriptCache, rights: Rights? = nil)
        throws(RedisFault)
    {
        self.call = call
        procedure = Procedure(call.commands, in: call.database, version, isWrite: call.isWrite)
        (procedure.expectations, procedure.watchedAt) = (call.expectations, call.watchedAt)
        if call.addsData { procedure.need = .room }
        for case (let command, let kind?) in zip(call.commands, call.scripts) {
            let word = command.slice(1)
            let item = kind.isBySHA ? cache.find(sha: word) : call.transaction == nil ? try cache.add(word) : try? cache.add(word)
            procedure.scripts.append(item?.script)
            guard let item else {
                if kind.isBySHA { missing.append(ScriptCache.normal(word)) }
                continue
            }
            if !kind.isReadOnly, !item.script.isReadOnly { procedure.isWrite = true }
            if !item.hasRun { untried.append(item) }
            // One that has often run is hardly why a node died, and libraries take an error of it badly: it gets a second primary.
            procedure.lossesMax = untried.isEmpty ? 2 : 1
        }
        if !procedure.scripts.isEmpty { procedure.rights = rights?.bytes }
        guard procedure.size <= Limits.procedureBytesMax else {
            throw RedisFault("ERR a script or transaction may have \(Limits.valueBytesMax) bytes of words at most")
        }
    }

    package func note(_ outcome: Outcome) {
        switch outcome {
        case .written, .answer: for item in untried { item.hasRun = true }
        default: break
        }
    }
}

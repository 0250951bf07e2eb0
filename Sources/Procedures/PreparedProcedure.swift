import TorcBase
import TorcRedis
import TorcRequests

/// A client's commands with the scripts that they name, as far as this node knows them.
package final class PreparedProcedure {
    package let call: ProcedureCall
    package private(set) var procedure: Procedure
    /// SHA-1s that the ring may know.
    package private(set) var missing: [[UInt8]] = []
    private var untried: [ScriptCache.Item] = []
    /// True if one of its scripts was sent before, and has not finished a run for this node yet.
    package private(set) var repeatsUntriedScript: Bool = false
    /// Is called once, by `note`.
    package var onOutcome: ((Outcome) -> Void)?

    package var hasUntriedScript: Bool { !untried.isEmpty }

    /// - Throws: where it is too large, or is one script that does not compile, or one function that is not there.
    package init(
        _ call: ProcedureCall, _ version: RESPVersion, scripts cache: ScriptCache, functions: FunctionSet? = nil,
        rights: Rights? = nil
    )
        throws(RedisFault)
    {
        self.call = call
        procedure = Procedure(call.commands, in: call.database, version, isWrite: call.isWrite)
        (procedure.expectations, procedure.watchedAt) = (call.expectations, call.watchedAt)
        procedure.spansSlots = call.spansSlots
        if call.addsData { procedure.need = .room }
        for case (let index, let kind?) in call.scripts.enumerated() {
            let command: RESPCommand = call.commands[index]
            let word = command.slice(1)
            let item: ScriptCache.Item?
            switch kind.source {
            case .text: item = call.transaction == nil ? try cache.add(word) : try? cache.add(word)
            case .sha: item = cache.find(sha: word)
            case .function:
                item = functions?.find(word)
                if item == nil, call.transaction == nil { throw .noFunction }
            }
            procedure.scripts.append(item?.script)
            guard let item else {
                if kind.isBySHA { missing.append(ScriptCache.normal(word)) }
                continue
            }
            if kind.source == .text, call.transaction != nil {
                procedure.commands[index] = Self.bySHA(command, kind, item.script)
            }
            if !kind.isReadOnly, !item.script.isReadOnly { procedure.isWrite = true }
            if !item.hasRun {
                untried.append(item)
                if exchange(&item.wasSent, with: true) { repeatsUntriedScript = true }
            }
            procedure.lossesMax = untried.isEmpty ? Procedure.lossesOfProvenScriptMax : 1
        }
        if !procedure.scripts.isEmpty { procedure.rights = rights?.bytesWithUser }
        guard procedure.size <= Limits.procedureBytesMax else {
            throw RedisFault("ERR a script or transaction may have \(Limits.procedureBytesMax) bytes of words at most")
        }
    }

    /// EVAL as EVALSHA: the text already travels with the procedure.
    private static func bySHA(_ command: RESPCommand, _ kind: ScriptCommand, _ script: Script) -> RESPCommand {
        RESPCommand(
            [Array((kind.isReadOnly ? "evalsha_ro" : "evalsha").utf8), script.sha] + (2..<command.count).map { command[$0] })
    }

    package func note(_ outcome: Outcome) {
        onOutcome.take()?(outcome)
        switch outcome {
        case .written, .answer: for item in untried { item.hasRun = true }
        default: break
        }
    }
}
